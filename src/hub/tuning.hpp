// The limits of a hub that an operator may want to change.
#pragma once

#include <cstddef>

#include "base/executor.hpp"

namespace syncline::hub::tuning {

/// Open WebSockets. Past it: 503 before the upgrade. A client costs some KiB and a descriptor.
inline constexpr std::size_t kConnectionsMax = 20'000;

/// One message of a Yjs client, which cannot cut what it sends: a whole document, or what somebody
/// pasted. As much as y-websocket's and Hocuspocus' own servers take. Past it: 1009.
inline constexpr std::size_t kYjsMessageBytesMax = std::size_t{100} << 20;

/// Requests below /api/v1 that are carried out at once, each a session of its own. Past it: the
/// next wait.
inline constexpr std::size_t kErrandsMax = 1000;
/// Of these, for one identity, or for all who give none: so that nobody takes the others' places.
/// Past it: their next wait.
inline constexpr std::size_t kErrandsOfOneMax = 100;
/// Of one identity's requests that wait or are coming, the bodies, and kWaitingBytes for all else
/// of each: some thousands of small ones. Past it: 503.
inline constexpr std::size_t kWaitingBytesOfOneMax = std::size_t{128} << 20;
inline constexpr std::size_t kWaitingBytes = std::size_t{16} << 10;
/// Of the answers to one identity, what is not read yet. Past it: their next request waits.
inline constexpr std::size_t kUnreadBytesOfOneMax = std::size_t{64} << 20;
/// Uploads and downloads of one identity, each of which holds about two parts in memory. They last
/// as long as their clients like, so they take no place of another request. Past it: 503.
inline constexpr std::size_t kTransfersOfOneMax = 500;
/// Values in the JSON of one body: each takes much more memory than its few bytes. Past it: 413.
inline constexpr std::size_t kJsonValuesMax = 1'000'000;
/// How long one may wait, and then take: longer than whoever is asked to execute something has.
/// Past it: 503, or 504.
inline constexpr Duration kErrandTimeout = std::chrono::seconds(60);

/// The bytes of a PATCH's pointer, times its operations. Past it: 413.
inline constexpr std::size_t kPatchPointerBytes = std::size_t{16} << 20;

}  // namespace syncline::hub::tuning

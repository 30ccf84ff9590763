// Limits of the bus.
#pragma once

#include <cstddef>
#include <cstdint>

namespace syncline::bus {

/// Elements of one list in a message (parts, entries, operations, features). An element costs about
/// 50 bytes of memory for as little as one byte of frame. Past it: the frame is malformed.
inline constexpr std::uint64_t kListElementsMax = 100'000;

/// JSON values in one message other than a reply to a read. A value costs 40 bytes of memory for as
/// little as one byte of frame. Past it: kTooLarge.
inline constexpr std::uint64_t kValuesMax = 4'000'000;

/// Bytes of an object's URL or an identity in canonical form. Past it: malformed.
inline constexpr std::size_t kUrlBytesMax = 4096;

/// Bytes of a plain Yjs room's name (before percent-encoding), as `/y/ROOM` allows. Past it:
/// malformed.
inline constexpr std::size_t kRoomNameBytesMax = 1024;

/// Longer frames of the sync-api are sent in pieces of this size to peers that can reassemble them.
/// On a slow link each piece is a sign of life: 2 kB/s carry one in 8 s.
inline constexpr std::size_t kFramePieceBytes = 16 * 1024;

}  // namespace syncline::bus

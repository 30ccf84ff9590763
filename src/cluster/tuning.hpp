// Limits and intervals of a cluster.
#pragma once

#include <chrono>
#include <cstddef>

#include "base/executor.hpp"

namespace syncline::cluster {

/// The period of all timeouts below, and the longest delay of a link's confirmation.
inline constexpr Duration kTick = std::chrono::milliseconds(250);

// ---- membership

inline constexpr Duration kRenewEvery = std::chrono::seconds(1);
/// A hub that has not renewed its lease for this long stops serving its objects, and the others may
/// evict it. A JetStream election takes up to 9 s.
inline constexpr Duration kLease = std::chrono::seconds(10);
/// How long such a hub keeps its rooms and queues their messages. Past it: 503.
inline constexpr Duration kLeaseGrace = std::chrono::seconds(10);
/// A hub evicts others only after its own renewals have worked for this long. After an outage of
/// NATS, all hubs thus get time to renew.
inline constexpr Duration kHealthyBeforeEvicting = std::chrono::seconds(3);
/// How long NATS keeps a hub's last record, and hubs remember one that is gone.
inline constexpr Duration kHubRecordAge = std::chrono::minutes(2);

// ---- streams

/// The content of one NATS message. With its headers it stays below the default limit of 1 MiB.
inline constexpr std::size_t kChunkBytes = std::size_t{512} << 10;
/// How long a JetStream request is retried: longer than an election, and shorter than a client's
/// request timeout. Past it: 503.
inline constexpr Duration kPatience = std::chrono::seconds(14);
inline constexpr Duration kRetryDelay = std::chrono::milliseconds(100);
/// Requests in flight for each thread. Past it: they wait. NATS drops API requests above 10,000,
/// and disconnects a client that is 64 MB behind.
inline constexpr std::size_t kAppendsInFlight = 256;
inline constexpr std::size_t kLookupsInFlight = 64;
inline constexpr std::size_t kReadsInFlight = 8;
/// A hub forgets the owner of an object that it has not used for this long.
inline constexpr Duration kRouteIdle = std::chrono::seconds(30);

// ---- links

/// Bytes that a link sends ahead of the receiver's confirmation.
inline constexpr std::size_t kLinkWindowBytes = std::size_t{4} << 20;
/// Without a confirmation for this long, the unconfirmed frames are sent again.
inline constexpr Duration kLinkResend = std::chrono::seconds(1);
/// A hub that leaves a frame unconfirmed for this long is evicted, which bounds the sender's queue.
inline constexpr Duration kLinkStalled = std::chrono::seconds(60);
/// How long a stopping hub waits for its last messages to be confirmed.
inline constexpr Duration kDrainTimeout = std::chrono::seconds(2);

}  // namespace syncline::cluster

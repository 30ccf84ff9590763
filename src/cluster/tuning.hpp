// Limits and intervals of a cluster.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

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

/// How often each stream is checked. One that fails for kLease makes the hub unready.
inline constexpr Duration kStreamCheckEvery = std::chrono::seconds(2);

// ---- the reserve

/// The part of a limit that content may not use, within the bounds. The lower bound holds one chunk
/// of each of two threads, and is lowered to a quarter of a smaller limit.
inline constexpr std::uint64_t kReserveShare = 20;
inline constexpr std::uint64_t kReserveBytesMin = 2 * kChunkBytes;
inline constexpr std::uint64_t kReserveBytesMax = std::uint64_t{1} << 30;
/// NATS servers tell each other their usage every 10 s.
inline constexpr Duration kStatisticsAge = std::chrono::seconds(12);
/// How often the free space is measured. Near the limit, that is once in kStatisticsAge.
inline constexpr Duration kMeasureEvery = std::chrono::minutes(30);

// ---- sizes

/// An object's index entry is written again when its size has changed by this share, and by at
/// least so many bytes.
inline constexpr std::uint64_t kIndexedSizeShare = 16;
inline constexpr std::uint64_t kIndexedSizeStep = 4096;

// ---- erased files

/// The journal keeps at least so many. A catalog that has missed as many reads the whole index
/// again.
inline constexpr std::size_t kErasuresKept = 1000;

// ---- the cache of queries

/// A notice that a hub has lost is younger than this when the others learn that it is gone: it
/// exceeds kLinkStalled, kLease and kLeaseGrace together.
inline constexpr Duration kChangesHorizon = std::chrono::minutes(2);
/// What a hub reads of the logs after that, and what one entry counts beside its bytes. Past it: it
/// empties its cache.
inline constexpr std::size_t kChangesBytesMax = std::size_t{256} << 20;
inline constexpr std::size_t kChangeEntryBytes = 1024;

// ---- moves

/// How long after joining a hub takes objects from the others.
inline constexpr Duration kNewHubTime = std::chrono::minutes(2);
/// The time between two batches, in which the hubs learn each other's new loads.
inline constexpr Duration kMoveEvery = std::chrono::seconds(2);
/// A new hub gets its share in about so many batches, of at least kMoveBatchMin objects each.
inline constexpr std::size_t kMoveBatches = 15;
inline constexpr std::size_t kMoveBatchMin = 2;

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

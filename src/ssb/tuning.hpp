// The limits and timings of the Scuttlebutt layer.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "base/executor.hpp"

namespace syncline::ssb::tuning {

// Connections.

/// The time to connect and finish the handshake. A slower attempt is dropped.
inline constexpr Duration kHandshakeTimeout = std::chrono::seconds(10);
/// Unfinished incoming handshakes. Past it the oldest is dropped, so idle sockets block no peer.
inline constexpr std::size_t kHandshakesMax = 128;
/// Connections of a node. Past it, peers that the node does not dial are rejected.
inline constexpr std::size_t kConnectionsMax = 512;
/// Guests of a node. Past it the oldest is dropped.
inline constexpr std::size_t kGuestsMax = 32;
/// A guest is dropped if it sends less than kGuestBytesMin in this time.
inline constexpr Duration kGuestPeriod = std::chrono::seconds(15);
inline constexpr std::size_t kGuestBytesMin = 16'384;
/// The delay before redialing doubles from the first to the second value. It starts over after a
/// connection that lasted kRedialMax.
inline constexpr Duration kRedialMin = std::chrono::milliseconds(100);
inline constexpr Duration kRedialMax = std::chrono::seconds(5);
/// Two peers that dial each other within this time keep the connection of the lower key. After it,
/// a new connection replaces the old one, because the peer has evidently lost that.
inline constexpr Duration kCrossedDialWindow = std::chrono::seconds(2);
/// A connection that was silent in either direction for this long is pinged.
inline constexpr Duration kPingInterval = std::chrono::seconds(10);
/// A connection is closed after this many intervals in which nothing arrived.
inline constexpr int kSilentIntervalsMax = 3;
/// The time that a closed connection has to send its queue before the socket is dropped.
inline constexpr Duration kLinger = std::chrono::seconds(2);

// muxrpc.

/// The default limit of a binary frame. A larger frame closes the connection.
inline constexpr std::size_t kFrameBytesMax = std::size_t{64} << 20;
/// The limit of a JSON or text frame: the notes of about 60,000 classic feeds. A larger frame
/// closes the connection.
inline constexpr std::size_t kJsonBytesMax = std::size_t{4} << 20;
/// With this much queued, a connection is congested and bulk senders wait.
inline constexpr std::size_t kCongestedBytes = std::size_t{256} << 10;
/// A peer that leaves this much unread, beyond one frame, is disconnected.
inline constexpr std::size_t kUnreadBytesMax = std::size_t{32} << 20;
/// Open calls and streams of one peer. Old peers open a stream per feed. More are rejected.
inline constexpr std::size_t kRequestsMax = 4096;
/// The part of a peer's error message that is kept.
inline constexpr std::size_t kErrorBytesMax = 300;

// Epidemic broadcast trees.

/// A longer log id is malformed.
inline constexpr std::size_t kLogIdBytesMax = 128;
/// The logs that one peer may name and we do not hold. Notes for further ones are ignored.
inline constexpr std::size_t kUnknownLogsMax = 200'000;
/// The notes or entries in one binary frame. A frame with more is rejected.
inline constexpr std::size_t kItemsPerFrameMax = 4096;
/// A batch of entries is sent once it has this size, so other logs get their turn.
inline constexpr std::size_t kBatchBytes = std::size_t{64} << 10;
/// The bytes that a frame adds to a single entry, at most.
inline constexpr std::size_t kBatchHeaderBytesMax = kLogIdBytesMax + 32;
/// Notes that only repeat a log's progress wait this long, so that one note covers many entries.
inline constexpr Duration kNoteDelay = std::chrono::milliseconds(100);
/// The period of the check for stalled logs. The next three limits count these periods.
inline constexpr Duration kStallPeriod = std::chrono::milliseconds(250);
/// A source is replaced if a neighbour has entries that the source has not even announced,
inline constexpr int kBehindPeriodsMax = 3;
/// or if it has announced them and sends nothing at all,
inline constexpr int kSilentPeriodsMax = 12;
/// or if it sends only other logs.
inline constexpr int kBusyPeriodsMax = 120;
/// A bucket of a summary with at most this many logs is listed instead of being split.
inline constexpr std::size_t kListedLogsMax = 16;
/// Buckets at this depth are always listed. There are 16^depth, at most kItemsPerFrameMax.
inline constexpr unsigned kSummaryDepthMax = 3;

// Classic feeds and blobs.

/// The protocol's limit of a message, in UTF-16 code units of indented JSON.
inline constexpr std::size_t kMessageUnitsMax = 8192;
/// A message in any JSON layout. A larger one is rejected without being parsed.
inline constexpr std::size_t kMessageBytesMax = 8 * kMessageUnitsMax;
/// The messages of followed feeds are held in memory. Past this total, more are rejected.
inline constexpr std::size_t kFeedBytesMax = std::size_t{512} << 20;
/// With this much waiting for the disk, the sender of further messages is paused.
inline constexpr std::size_t kUnstoredBytesMax = std::size_t{4} << 20;
/// After a failed write, no messages are fetched for this long.
inline constexpr Duration kStorageRest = std::chrono::seconds(5);
/// A listener waits this long for the dialer to start classic replication, then starts it itself.
inline constexpr Duration kClassicStartDelay = std::chrono::seconds(1);
/// The largest blob that stock peers fetch. A larger one is rejected.
inline constexpr std::size_t kBlobBytesMax = (std::size_t{5} << 20) - 1;
/// The size of the frames in which a blob is sent, as by stock peers.
inline constexpr std::size_t kBlobFrameBytes = std::size_t{64} << 10;
/// The blobs in transfer per peer and direction. Further ones wait.
inline constexpr std::size_t kBlobTransfersMax = 4;
/// A download without progress for this long is given up, and another peer is asked.
inline constexpr Duration kBlobTimeout = std::chrono::seconds(30);
/// The wants that are remembered per peer. Further ones are answered only if the blob is here.
inline constexpr std::size_t kBlobWantsMax = 10'000;
/// The time for a pub to redeem an invite.
inline constexpr Duration kInviteTimeout = std::chrono::seconds(20);

// Local network.

/// ssb-lan's port for encrypted announcements, and its interval.
inline constexpr std::uint16_t kLanPort = 26830;
inline constexpr Duration kAnnounceInterval = std::chrono::seconds(2);
/// A peer that has not announced itself for this long is no longer dialed.
inline constexpr Duration kNeighbourTimeout = std::chrono::seconds(10);
/// Announcements of further peers are ignored.
inline constexpr std::size_t kNeighboursMax = 256;
/// A larger announcement is malformed.
inline constexpr std::size_t kAnnouncementBytesMax = 1472;

/// A larger `secret` file is malformed.
inline constexpr std::size_t kSecretBytesMax = std::size_t{64} << 10;

}  // namespace syncline::ssb::tuning

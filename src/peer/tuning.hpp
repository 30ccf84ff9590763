// The limits and timings of peers.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "base/executor.hpp"

namespace syncline::peer::tuning {

// Entries.

/// A larger entry is rejected. It has to fit into one muxrpc frame.
inline constexpr std::size_t kEntryBytesMax = std::size_t{32} << 20;
/// The largest update of a local client, which leaves room for the header. Past it: 413.
inline constexpr std::size_t kUpdateBytesMax = std::size_t{30} << 20;
/// Updates that wait for the same commit are merged into entries of about this size.
inline constexpr std::size_t kMergeBytes = std::size_t{1} << 20;
/// An entry that names more entries is rejected.
inline constexpr std::size_t kParentsMax = 16'384;
/// The members of an object. Each new key is sealed to all of them. Past it: 413.
inline constexpr std::size_t kMembersMax = 1000;
/// The forked logs of an object. Further proofs are rejected.
inline constexpr std::size_t kForksMax = 1000;
/// The control entries of an object whose signer has lost its grant. Further ones are rejected.
inline constexpr std::size_t kVoidEntriesMax = 1000;

// Storage.

/// The owner makes a checkpoint when this many entries or bytes are outside of the last one, and
/// they are larger than it. The cost of checkpoints is thus in proportion to what is written.
inline constexpr std::size_t kCheckpointEntries = 2048;
inline constexpr std::size_t kCheckpointBytes = std::size_t{4} << 20;
/// A co-owner waits this much longer, so that it makes no checkpoint while the founder does.
inline constexpr std::size_t kCoOwnerPercent = 125;
/// A checkpoint keeps one earlier fingerprint for this many bytes of its state. Past it, it forgets
/// them, and a peer that was away sends the older checkpoint along with its edits.
inline constexpr std::size_t kStateBytesPerFingerprint = 32;
/// The outdated checkpoints of an object that are remembered. Further ones are fetched again.
inline constexpr std::size_t kIgnoredCheckpointsMax = 16;
/// After an object has been unused for this long, its payloads are left to the store.
inline constexpr Duration kEvictAfter = std::chrono::seconds(60);
/// A payload of at most this size is no larger than its header, and stays in memory.
inline constexpr std::size_t kResidentPayloadBytes = 256;
/// With this much of an object waiting for the disk, the peer that sends it is paused.
inline constexpr std::size_t kUnstoredBytesMax = std::size_t{8} << 20;
/// Rejected edits are counted again when the object has grown by its size divided by this.
inline constexpr std::size_t kRecountShare = 16;
/// The pause between a failed write and reading the object from the store again.
inline constexpr Duration kReloadDelay = std::chrono::seconds(1);
/// The default for the bytes that a relay stores per owner. Past it, entries are rejected. Entries
/// that change members or allow pruning may use as much again.
inline constexpr std::size_t kQuotaBytes = std::size_t{256} << 20;

/// Files leave this part of a quota for edits.
inline constexpr std::size_t kQuotaShareForEdits = 16;
/// While a relay is full, an owner looks this long after a change whether a checkpoint frees space.
inline constexpr Duration kShrinkPause = std::chrono::seconds(1);
inline constexpr Duration kShrinkPausePerMib = std::chrono::milliseconds(100);
/// It makes one that frees at least this part of the object, and these bytes.
inline constexpr std::size_t kShrinkShare = 10;
inline constexpr std::size_t kShrinkBytes = 1024;

// Files.

/// An entry for a larger file, or with a larger secret, is malformed.
inline constexpr std::uint64_t kFileBytesMax = std::uint64_t{1} << 40;
inline constexpr std::size_t kFileSecretBytesMax = 512;
/// The files that are downloaded at once. Those that clients wait for may double that.
inline constexpr std::size_t kFileDownloadsMax = 4;
/// The parts of one download that are requested and not durable yet. They bound its memory.
inline constexpr std::uint64_t kFilePartsInFlight = 4;
/// The open requests of one neighbour for parts. Further ones are ignored.
inline constexpr std::size_t kWantedPartsMax = 256;
/// The files in one message about changes.
inline constexpr std::size_t kFileNewsMax = 256;

// Lost edits.

/// For this long after another peer's entry, an own entry is checked as if it were concurrent.
inline constexpr Duration kRoomLag = std::chrono::seconds(1);
/// The JSON of an object's lost edits. Past it, the oldest are dropped; the last one always stays.
inline constexpr std::size_t kLossBytesMax = std::size_t{1} << 20;
/// Lost content that is nested deeper is listed as null, which bounds the stack.
inline constexpr int kLossDepthMax = 32;
/// A loss is logged only after this long without one, so a game that removes entities logs once.
inline constexpr Duration kLossSilence = std::chrono::minutes(10);

// Gossip.

/// The period in which missing entries are looked for.
inline constexpr Duration kSearchPeriod = std::chrono::milliseconds(500);
/// While other entries arrive, the search waits for up to this many periods.
inline constexpr int kBusyPeriodsMax = 8;
/// The time that a neighbour has to send an entry before another one is asked.
inline constexpr Duration kWantTimeout = std::chrono::seconds(2);
/// The longest pause between requests for an entry that no neighbour has announced.
inline constexpr Duration kSearchPauseMax = std::chrono::seconds(16);
/// An object's newest entries are announced after it has not changed for this long.
inline constexpr Duration kQuietPeriod = std::chrono::seconds(2);
/// The newest entries in one announcement, and the missing ones in one request. The rest waits.
inline constexpr std::size_t kTipsMax = 1024;
/// The hashes or objects in one message. A message with more is rejected.
inline constexpr std::size_t kItemsMax = 200'000;
/// The hashes that are remembered per object as announced, and per neighbour as requested. Further
/// ones are ignored.
inline constexpr std::size_t kPendingHashesMax = 200'000;
/// The predecessors that are sent along with a requested entry of a revoked or forked log.
inline constexpr std::size_t kPredecessorsMax = 256;
/// An answer is sent once it has this size.
inline constexpr std::size_t kAnswerBytes = std::size_t{1} << 20;
/// A larger entry travels in parts of kPartBytes, so that its download can resume.
inline constexpr std::size_t kWholeEntryBytesMax = std::size_t{256} << 10;
inline constexpr std::size_t kPartBytes = std::size_t{32} << 10;
/// The entries that are partly here, and their full size. Further downloads wait.
inline constexpr std::size_t kDownloadBytesMax = std::size_t{128} << 20;
/// The downloads that are open or waiting. Further offers are ignored.
inline constexpr std::size_t kDownloadsMax = 4096;
/// Another neighbour may take over a download that has made no progress for this long.
inline constexpr Duration kPartTimeout = std::chrono::seconds(20);
/// The period of log lines about a download, and of signs of life to clients that wait.
inline constexpr Duration kProgressPeriod = std::chrono::seconds(5);
/// The least time between two requests for a receipt, unless a program waits for one.
inline constexpr Duration kClaimPeriod = std::chrono::milliseconds(200);
/// The default time that a program waits for a receipt.
inline constexpr Duration kReceiptTimeout = std::chrono::seconds(30);
/// Receipts are stored after this time. A crash makes the peer ask for them again.
inline constexpr Duration kReceiptSaveDelay = std::chrono::seconds(1);

// Presence and events through relays.

/// Presence is repeated with this period, and ends after three periods of silence.
inline constexpr Duration kPresencePeriod = std::chrono::seconds(10);
/// A message whose time differs more from this peer's clock counts as replayed.
inline constexpr Duration kSealedAgeMax = std::chrono::minutes(10);
/// The messages that a relay remembers, so that relays which mirror each other pass each on once.
inline constexpr std::size_t kForwardedMax = 4096;

// Connections.

/// An unknown peer that had none of this peer's objects is rejected for this long.
inline constexpr Duration kStrangerPause = std::chrono::minutes(10);
/// After a hello without a version, the time for a visit to begin. Past it, the peer is outdated.
inline constexpr Duration kVisitWait = std::chrono::seconds(2);
/// The keys that are remembered as strangers, or with their instances. Past it, some are forgotten.
inline constexpr std::size_t kRememberedKeysMax = 4096;
/// The addresses of other members that are remembered, and that are dialed for one object.
inline constexpr std::size_t kContactsMax = 256;
inline constexpr std::size_t kContactsDialedMax = 8;
/// The time between a change of the connections and dialing other members.
inline constexpr Duration kContactDelay = std::chrono::seconds(1);
/// The warnings in `syncline peers`. Further ones are only logged.
inline constexpr std::size_t kWarningsMax = 100;

// Fetching and joining.

/// A request for an object that no neighbour offers fails after this time,
inline constexpr Duration kFetchTimeout = std::chrono::seconds(5);
/// or after this time if the object may still come through a pub.
inline constexpr Duration kPubFetchTimeout = std::chrono::seconds(12);
/// A fetch is complete if nothing was announced and nothing has arrived for this long,
inline constexpr Duration kFetchQuiet = std::chrono::seconds(2);
/// and has failed if less than kFetchProgressBytes of announced entries arrive in this time.
inline constexpr Duration kFetchStall = std::chrono::seconds(20);
/// Pings alone stay below this.
inline constexpr std::size_t kFetchProgressBytes = 1024;
/// A fetch that takes longer is recorded, so that a restart does not show the object half empty.
inline constexpr Duration kFetchRecordDelay = std::chrono::milliseconds(500);
/// The requests that wait for fetches. Past it: 503 "busy".
inline constexpr std::size_t kHeldRequestsMax = 10'000;
/// The life of a ticket whose issuer names none. Past it, the ticket admits no peer.
inline constexpr std::chrono::milliseconds kTicketLifetime = std::chrono::days(7);
/// The time that a new ticket waits for a relay that is connecting. Past it, the relay is left out.
inline constexpr Duration kRelayPatience = std::chrono::seconds(5);
/// The time that a kick waits for the neighbours' entries. Past it, it goes on and warns.
inline constexpr Duration kKickPatience = std::chrono::seconds(5);
/// The time for the owner to redeem a ticket.
inline constexpr Duration kJoinTimeout = std::chrono::seconds(10);
/// The requests to join that a relay passes on at once. Past it: 503 "busy".
inline constexpr std::size_t kForwardedJoinsMax = 256;
/// The tickets that an owner remembers. Past it, the oldest spent one is forgotten, or else 413.
inline constexpr std::size_t kTicketsMax = 10'000;
/// The invitations that no client has answered. Further ones are not announced.
inline constexpr std::size_t kInvitationsMax = 10'000;
/// A ticket with more text or addresses is malformed.
inline constexpr std::size_t kTicketBytesMax = 16'384;
inline constexpr std::size_t kTicketAddressesMax = 16;

// Classic feeds.

/// The least time between two messages about one object.
inline constexpr Duration kPublishInterval = std::chrono::seconds(5);
/// A writer also publishes other members' entries that no feed has carried for this long.
inline constexpr Duration kRepublishAfter = std::chrono::seconds(15);
/// The time for a pub that does not serve createHistoryStream to send newer messages of the own
/// feed.
inline constexpr Duration kOwnFeedQuiet = std::chrono::seconds(2);
/// After the start, nothing is appended for this long while one of the pubs has not answered.
inline constexpr Duration kPubPatience = std::chrono::seconds(15);
/// A pub is asked whether it has the newest messages after this time, which doubles up to the
/// second.
inline constexpr Duration kPubCheckFirst = std::chrono::milliseconds(500);
inline constexpr Duration kPubCheckMost = std::chrono::seconds(30);
/// Entries up to this size travel in the message itself, more in blobs of kBlobBytes.
inline constexpr std::size_t kInlineBytesMax = 5400;
inline constexpr std::size_t kBlobBytes = std::size_t{4} << 20;
/// A message with more blobs is rejected. They hold two entries of the largest size.
inline constexpr std::size_t kBlobsMax = 17;
/// The entries of an object that wait for a grant or a successor. Past it, the oldest are dropped.
inline constexpr std::size_t kPostponedBytesMax = std::size_t{64} << 20;
/// The messages in one answer to `feed read`.
inline constexpr std::size_t kFeedPage = 200;

}  // namespace syncline::peer::tuning

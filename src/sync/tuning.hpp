// The limits of sync: unit in the name, the reason, and what happens past each.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/executor.hpp"
#include "transport/tuning.hpp"

namespace syncline::sync::tuning {

using std::chrono::milliseconds;
using std::chrono::seconds;

// ---- the client's side: the syncer ----

/// From sending a request to its answer (past it: kTimeout), or to a connection (kUnavailable).
inline constexpr Duration kRequestTimeout = seconds(15);
/// The same once the host said that it is worked on: whoever is asked has 30 s
/// (room/tuning.hpp, kAskedFor), so that the room's word comes first.
inline constexpr Duration kProlongedTimeout = seconds(40);
/// Requests that a syncer has on their way at a time: half of a host's limit, since it stops
/// waiting for some that the host still works on. More wait for their turn.
inline constexpr std::size_t kRequestsAtOnce = 512;
/// From an open connection to the host's welcome. Past it: the connection is given up.
inline constexpr Duration kWelcomeTimeout = seconds(10);

/// From a request for a token to the token. Past it: a new connection is given up, and reconnect()
/// on a live one fails.
inline constexpr Duration kTokenTimeout = seconds(30);
/// A new token is shown this long before the old one ends, or at half of its time, if that is
/// later: enough for a slow network.
inline constexpr milliseconds kTokenAhead = seconds(30);
/// A token that lasts longer is renewed after this; no timer runs for ever.
inline constexpr milliseconds kTokenLook = std::chrono::hours(24);

/// Waiting before the next attempt to connect: doubled each time, with jitter, so that a hub's
/// restart is not followed by everyone at once.
inline constexpr Duration kReconnectFirst = milliseconds(100);
inline constexpr Duration kReconnectMost = seconds(10);
/// Waiting before the next attempt at what a room refused for now (storage, too fast).
inline constexpr Duration kRetryFirst = milliseconds(200);
inline constexpr Duration kRetryMost = seconds(10);

/// A little longer than a hub caches a denial of its authorization backend. reconnect() asks about
/// lost grants once more after it.
inline constexpr Duration kCachedDenial = milliseconds(3500);
/// Between two counts for the listeners of the sync status, since each visits all replicas.
inline constexpr Duration kStatusPause = milliseconds(50);
/// The same on a peer, whose receipts arrive without a message to the syncer.
inline constexpr Duration kHostWorkPause = milliseconds(500);

/// A connection that was silent for this long is asked (ping), and asked again after as much.
/// WebSockets have pings of their own; this one also crosses transports that have none, and finds a
/// host that hangs.
inline constexpr Duration kQuiet = seconds(10);
/// Pings in a row without a word in between. Past it: the connection is given up.
inline constexpr int kPingsMax = 2;
/// Silence after the ping of reconnect() has left, even on a slow line. Past it: the connection is
/// replaced, unless a request waits on it that cannot be repeated.
inline constexpr int kProbeSeconds = 5;
/// Updates sent and none acknowledged for this long, though the host is alive: something was lost.
/// Past it, after twice as long at the latest: the connection is given up, and everything is sent
/// again on the next.
inline constexpr Duration kAckTimeout = seconds(30);

/// Unacknowledged updates of one object, in bytes: what an offline replica may write. Past it:
/// writes throw kTooLarge.
inline constexpr std::size_t kOutboxBytesMax = 64 * 1024 * 1024;
/// Updates that wait to be sent before they are merged into one. An offline typist makes one for
/// each keystroke.
inline constexpr std::size_t kMergeUpdates = 64;
/// One value: what hosts take in one message, less what goes with it. Past it: the write throws
/// kTooLarge.
inline constexpr std::size_t kUpdateBytesMax = transport::tuning::kMessageBytesMax - 64 * 1024;
/// An `update` or `create` that is larger than one message is uploaded in pieces of this size.
inline constexpr std::size_t kUploadPieceBytes = 256 * 1024;
/// Merged updates stay below this, far from the frame limit. Past it: the next one begins.
inline constexpr std::size_t kMergeBytesMax = 1024 * 1024;
/// From this size of the queue on, merged updates drop the values that they overwrite themselves.
/// A writer that overwrites the same keys offline then stays near it.
inline constexpr std::size_t kSquashFromBytes = 256 * 1024;
/// Updates that the confirmed state keeps after its snapshot, or twice the snapshot if that is
/// more. Past it: the document is encoded as a new snapshot.
inline constexpr std::size_t kConfirmedTailBytes = 256 * 1024;
/// Bytes queued on the syncer's connection before it stops sending updates until they left.
inline constexpr std::size_t kSendAheadBytes = 4 * 1024 * 1024;
/// With `merge_when_slow`, the age of an object's oldest unacknowledged update; longer than the
/// round trip of a healthy link. Past it: later updates wait, and are merged.
inline constexpr Duration kSlowAck = seconds(1);
/// Paths in the message about a rejection, which should fit a log line. Past it: "...".
inline constexpr std::size_t kListedPaths = 16;

// ---- the data file of a syncer ----

/// Bytes of journal before an object is folded: about 1 ms of loading. A large object waits longer
/// (docs/internals/formats.md). Past it: one snapshot takes the journal's place.
inline constexpr std::size_t kJournalFoldBytes = 64 * 1024;
/// Bytes that a closed copy may take beyond its folded document's plain size. Past it: it is
/// folded.
inline constexpr std::size_t kJournalRestBytes = 8 * 1024;
/// Objects asked for at once when a data file is opened.
inline constexpr std::size_t kStoredListed = 256;
/// A create waits for the answer of a host that seems to be there. Past it: the object begins as a
/// local one, and the answer comes when it comes.
inline constexpr Duration kCreateOnline = seconds(2);
/// A sign-out waits for an attempt to connect. Past it: the syncer counts as offline.
inline constexpr Duration kSignOutConnect = seconds(3);
/// How often a sign-out counts the copies that it waits for. Each count visits all of them.
inline constexpr Duration kSignOutPoll = std::chrono::milliseconds(10);
/// The closed copies that a sign-out has in memory at a time. The others wait.
inline constexpr std::size_t kSignOutCopies = 8;

/// A first state of this size is loaded without the syncer's lock. A smaller one takes less than a
/// millisecond.
inline constexpr std::size_t kUnlockedLoadBytes = std::size_t{64} << 10;

/// A reading of the host's clock is renewed after this time, in which two clocks may drift apart by
/// one part in kClockDriftDivisor.
inline constexpr Duration kClockReadingAge = std::chrono::minutes(1);
inline constexpr std::int64_t kClockDriftDivisor = 10'000;

/// After a conflict, update() waits a random time up to a limit, which doubles between these two.
/// The last one lets about a hundred clients take turns at one value.
inline constexpr Duration kUpdatePauseFirst = std::chrono::milliseconds(10);
inline constexpr Duration kUpdatePauseMost = std::chrono::milliseconds(500);

/// The most entries of a list that is no query, which every host with live lists supports.
inline constexpr std::uint64_t kPlainListEntries = 1000;
/// Until a live list that the host has ended, or has not taken again, is asked for once more.
inline constexpr Duration kListRetryPause = std::chrono::seconds(1);

/// The entries that share one hash sum when a list is opened again. One change resends as many.
inline constexpr std::size_t kEntriesPerBucket = 4;
/// After an acknowledgement, the hub's lists are expected to show the edit within this time.
inline constexpr Duration kListGrace = std::chrono::seconds(2);
/// The most kept lists in a data file, and the most others. Past it: the oldest is deleted.
inline constexpr std::size_t kStoredListsMax = 32;
/// The copies that a list fetches, or reads from the data file, at a time.
inline constexpr std::size_t kCopiesAtOnce = 64;
/// A copy that lists fetch twice within this time stays subscribed until it was quiet for as long.
/// A fetch that has failed is repeated after it.
inline constexpr Duration kQuietCopy = std::chrono::seconds(10);
/// The most copies that stay subscribed in that way. The others are fetched at each change.
inline constexpr std::size_t kLingeringMax = 64;
/// The most data that a row has whole. Past it: the row has only the paths that lists have named.
inline constexpr std::size_t kRowBytesMax = std::size_t{16} << 10;
/// The page behind a full one begins after this many of its entries, so that both overlap while
/// objects are added.
inline constexpr std::size_t kPageStep = 9000;
/// A list that waits for its first page tests the connection at this interval.
inline constexpr Duration kListProbe = milliseconds(500);
/// A table's log is replaced when it is twice the size of its rows, plus this. Each of its records
/// counts as the second number more, since reading one takes a seek.
inline constexpr std::size_t kTableSlackBytes = std::size_t{16} << 10;
inline constexpr std::size_t kTableRecordBytes = 512;

/// The stored requests that are on their way. Each upload has one part in memory.
inline constexpr std::size_t kStoredUploadsAtOnce = 3;
inline constexpr std::size_t kStoredDeletionsAtOnce = 16;
/// The pause after one of them has failed for now doubles between these two.
inline constexpr Duration kRequestRetryFirst = std::chrono::seconds(1);
inline constexpr Duration kRequestRetryMost = std::chrono::seconds(30);
/// The parts of an attached file that are in memory, and share one write to the data file.
inline constexpr std::size_t kStoredPartsAtOnce = 16;

/// Transfers of more than a part that are in progress. Uploads are fewer, since the hub ends one
/// that pauses too long. More wait for their turn.
inline constexpr std::size_t kUploadsAtOnce = 2;
inline constexpr std::size_t kDownloadsAtOnce = 6;
/// A request for a small file counts as at least this, so that 16 to 48 are on their way.
inline constexpr std::size_t kFileRequestBytes = std::size_t{16} << 10;
/// Edits and a token's renewal wait behind the parts on the connection. So several are on their way
/// only while they are answered within this time. Past it: one at a time.
inline constexpr Duration kQuickPart = std::chrono::seconds(1);
inline constexpr std::size_t kFilePartsAtOnce = 3;

}  // namespace syncline::sync::tuning

// The limits of sync: unit in the name, the reason, and what happens past each.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/executor.hpp"
#include "transport/tuning.hpp"

namespace syncline::sync::tuning {

using std::chrono::milliseconds;
using std::chrono::seconds;

// ---- the host's side: sessions ----

/// From an open connection to its hello, or to a Hocuspocus client's first token. Past it: closed
/// with 4408. The hub's configuration may say otherwise.
inline constexpr Duration kHelloTimeout = seconds(10);

/// The end of a session's token is looked at after this at the latest: the system's clock may have
/// been set meanwhile.
inline constexpr std::int64_t kExpiryLookMs = std::int64_t{60} * 60 * 1000;

/// Bytes queued on a connection before its session counts as congested: some round trips' worth of
/// updates for a fast reader. Past it: rooms stop queueing for it and send one merged tail when it
/// drained.
inline constexpr std::size_t kCongestedBytes = 1024 * 1024;
/// Bytes queued on a connection at all: congested, and still asking for whole objects. One that is
/// larger than half of this may be queued twice. Past it: closed with 1013.
inline constexpr std::size_t kQueuedBytesMax = 64 * 1024 * 1024;
/// Frames from this size on are kept once for all congested connections that wait for the same
/// bytes: a large object goes in pieces that are larger. Below it they are not compared.
inline constexpr std::size_t kSharedBytes = 16 * 1024;
/// How long a congested session may take less than kStalledBytes. Past it: closed with 1013.
inline constexpr Duration kStalledTimeout = seconds(60);
inline constexpr std::int64_t kStalledBytes = 64 * 1024;
/// Longer frames of the sync-api go in pieces of this size to whoever puts them together again: on
/// a slow line each is a sign of life, and 2 kB/s carry one in 8 s.
inline constexpr std::size_t kFramePieceBytes = 16 * 1024;
/// Whoever sends a message that takes longer hears a ping this often while it comes.
inline constexpr Duration kComing = seconds(5);

/// What a connection may write while the disk's backlog is full: some keystrokes, so that typists
/// are not paused for another connection's flood. Past it: reading pauses until the backlog drains.
inline constexpr std::size_t kBacklogAllowanceBytes = 16 * 1024;

/// The unfinished uploads of all sessions together. Past it: the session is closed with 1013.
inline constexpr std::size_t kUploadsBytesMax = std::size_t{1} << 30;
/// One upload may be this multiple of the object limit, since an update spells out ids and keys.
/// Past it: closed with 1009.
inline constexpr std::size_t kUploadPerObjectByte = 2;
/// Between two pieces of an upload. Past it: closed with 1013.
inline constexpr Duration kUploadPause = seconds(120);

/// Requests of one session without an answer. Past it: 429 "too_fast".
inline constexpr std::size_t kRequestsMax = 1024;
/// Requests that a syncer has on their way at a time: half of that, since it stops waiting for some
/// that the host still works on. More wait for their turn.
inline constexpr std::size_t kRequestsAtOnce = 512;
/// Objects one session may follow at once. Past it: 429 "too_fast".
inline constexpr std::size_t kChannelsMax = 100'000;

/// y-websocket clients drop a server that says nothing for 30 s: an empty awareness update goes out
/// after half of that.
inline constexpr Duration kYKeepAlive = seconds(15);
/// A state up to this size goes to a Yjs client in one message, without a probe: the slowest
/// supported link carries it before the client gives up. Past it: see y_transfer.hpp.
inline constexpr std::size_t kYWholeBytes = 30 * std::size_t{transport::tuning::kSlowestBytes};
/// The probe is the state's size divided by this, sent as messages of kYPaddingBytes.
inline constexpr std::size_t kYProbeShare = 16;
inline constexpr std::size_t kYPaddingBytes = 16 * 1024;
/// How long the probe may take. Past it: the state goes in as many pieces as allowed.
inline constexpr Duration kYProbeTimeout = seconds(4);
/// A state that the link carries in this time goes in one message. Past it: in pieces that take
/// kYPieceTime each, well within the 30 s after which clients give up.
inline constexpr Duration kYWholeTime = seconds(20);
inline constexpr Duration kYPieceTime = seconds(8);
/// The smallest piece and the most pieces: a client's work grows with the square of their number.
inline constexpr std::size_t kYPieceBytes = 128 * 1024;
inline constexpr std::size_t kYPiecesMax = 64;
/// The `ws` package accepts messages of 100 MiB. Past it: pieces, however fast the link is.
inline constexpr std::size_t kYMessageBytesMax = std::size_t{96} << 20;
/// How long we wait for a Yjs client's step 1, which all providers send at once. Past it: the
/// client gets the whole state.
inline constexpr Duration kYFirstStep = seconds(1);

/// What a Yjs client may send before its room is open. Past it: reading pauses until then.
inline constexpr std::size_t kYEarlyBytesMax = 256 * 1024;

/// Connections of one Yjs client that are rejected at once within kBrakePeriod. Past it: the close
/// is delayed by kBrakeDelay, which is y-websocket's own longest back-off.
inline constexpr int kBrakeAfter = 3;
inline constexpr Duration kBrakePeriod = seconds(30);
inline constexpr Duration kBrakeDelay = milliseconds(2500);

/// What a Hocuspocus connection may send for documents whose token has not come yet. Past it:
/// updates are answered with SyncStatus 0, and come again in the provider's step 2.
inline constexpr std::size_t kBeforeTokenBytesMax = 1024 * 1024;
/// A Hocuspocus client that goes on writing to a closed document is told why again after this.
inline constexpr Duration kRepeatNotice = seconds(1);

/// Documents on one connection of a Hocuspocus client. Past it: PermissionDenied.
inline constexpr std::size_t kDocumentsMax = 1000;
/// How long somebody who was denied may try again before anybody is let in on such a connection.
/// Past it: closed with 4408.
inline constexpr Duration kFirstDocument = seconds(60);

/// From the word to shut down to the last connection's end. Past it: the rest is dropped.
inline constexpr Duration kShutdownTimeout = seconds(8);

// ---- awareness ----

/// Without news of a client for so long, it counts as gone; the own state is renewed after half of
/// that. Both as in y-protocols.
inline constexpr Duration kAwarenessTimeout = seconds(30);
/// How often that is looked at.
inline constexpr Duration kAwarenessCheck = seconds(3);

// ---- the client's side: the syncer ----

/// From sending a request to its answer (past it: kTimeout), or to a connection (kUnavailable).
inline constexpr Duration kRequestTimeout = seconds(15);
/// The same once the host said that it is worked on: whoever is asked has 30 s
/// (room/tuning.hpp, kAskedFor), so that the room's word comes first.
inline constexpr Duration kProlongedTimeout = seconds(40);
/// From an open connection to the host's welcome. Past it: the connection is given up.
inline constexpr Duration kWelcomeTimeout = seconds(10);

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

/// A connection that was silent for this long is asked (ping), and asked again after as much.
/// WebSockets have pings of their own; this one also crosses transports that have none, and finds a
/// host that hangs.
inline constexpr Duration kQuiet = seconds(10);
/// Pings in a row without a word in between. Past it: the connection is given up.
inline constexpr int kPingsMax = 2;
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
/// Bytes queued on the syncer's connection before it stops sending updates until they left.
inline constexpr std::size_t kSendAheadBytes = 4 * 1024 * 1024;

// ---- the data file of a syncer ----

/// Bytes of journal before an object is folded, if its snapshot is not larger than half of that:
/// about 1 ms of loading. Past it: one snapshot takes the journal's place.
inline constexpr std::size_t kJournalFoldBytes = 64 * 1024;
/// Objects asked for at once when a data file is opened.
inline constexpr std::size_t kStoredListed = 256;
/// A create waits for the answer of a host that seems to be there. Past it: the object begins as a
/// local one, and the answer comes when it comes.
inline constexpr Duration kCreateOnline = seconds(2);

}  // namespace syncline::sync::tuning

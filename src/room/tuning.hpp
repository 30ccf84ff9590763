// Limits of rooms. Sizes are bytes; times are Durations.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "base/executor.hpp"

namespace syncline::room {

// ---- resuming

/// An encoded state of at least this size is kept for the next joiner. Smaller ones are encoded
/// again, so that small objects take no extra memory.
inline constexpr std::size_t kKeptStateBytesMin = std::size_t{16} << 10;
/// How long it is kept after its last use.
inline constexpr Duration kKeptStateFor = std::chrono::minutes(1);
/// Units in one chunk of a kept state. An edit makes the next joiner encode one chunk again.
inline constexpr std::uint64_t kStateChunkUnits = 2048;
/// A kept state may have this fraction more structs than its document. Past it: it is encoded
/// again.
inline constexpr std::size_t kStateSlackShare = 32;

// ---- workers

/// Documents and updates of this size take milliseconds to decode or encode. From here on a worker
/// does that, so that other objects do not wait.
inline constexpr std::size_t kOffloadBytes = std::size_t{256} << 10;
/// What one struct of a document counts towards that size.
inline constexpr std::size_t kStructBytes = 16;

// ---- fan-out

/// A Yjs client whose own updates in a batch are at most this size gets them back with the others,
/// so that all clients share one frame. Past it: it gets a frame of its own.
inline constexpr std::size_t kEchoBytes = std::size_t{4} << 10;
/// From this many members on, a fan-out costs about as much as a commit. If more updates of the
/// object are on their way to the disk, it waits for one more commit and takes them along.
inline constexpr std::size_t kLingerMembers = 8;
/// While updates keep coming, it waits for further commits, up to about the time that sending to
/// its members takes. Past either: the batch leaves with the next commit.
inline constexpr Duration kLingerPerMember = std::chrono::microseconds(8);
inline constexpr Duration kLingerMax = std::chrono::milliseconds(10);
/// Awareness changes that are relayed in one message. Past either: the batch is sent at once.
inline constexpr std::size_t kPresenceBatchStates = 1000;
inline constexpr std::size_t kPresenceBatchBytes = std::size_t{256} << 10;

// ---- folding

/// An object with this many client ids no longer rewrites its head for a new one, but logs a holder
/// record.
inline constexpr std::size_t kHeadHolders = 16;

// ---- history

/// At a fold, the recent changes become a segment of the archive if they are this many versions or
/// kFoldBytes. A read replays one segment, so this bounds its time.
inline constexpr std::uint64_t kSegmentVersions = 500;
/// A burst of writes can outrun the folds. A segment of this many versions that is also as large as
/// the snapshot is split later, once fewer than kSegmentVersions were added within kSplitQuiet.
inline constexpr std::uint64_t kSplitVersions = 3000;
inline constexpr Duration kSplitQuiet = std::chrono::milliseconds(200);
/// Versions in one answer: by default, and at most.
inline constexpr std::uint64_t kVersionsListed = 1000;
inline constexpr std::uint64_t kVersionsListedMax = 10'000;
/// Named versions of one object; each takes a snapshot. Past it: 413.
inline constexpr std::size_t kNamedVersions = 1000;
/// Past it: 400.
inline constexpr std::size_t kVersionNameBytes = 200;

/// A tenant at its limits may still set a schema or rules that take this much memory, which is
/// about 50 rules.
inline constexpr std::uint64_t kSmallSettingMemory = std::uint64_t{64} << 10;

// ---- waiting

/// How often a room looks whether its tenant has space for the updates that it has left out.
inline constexpr Duration kTenantSpacePoll = std::chrono::seconds(1);
/// From a write in a full tenant to the snapshot that frees what it has deleted.
inline constexpr Duration kFullTenantFoldDelay = std::chrono::seconds(3);

/// What a session may have waiting for structs that did not come yet. Past any: 409 "gap".
inline constexpr std::size_t kParkedBytes = std::size_t{1} << 20;
inline constexpr std::size_t kParkedUpdates = 100;
/// An update that waits is judged again when what it lacked first came; so many times in vain.
inline constexpr std::size_t kParkedTries = 20;
/// The same while parts of it go ahead, in bytes: two people who took turns wait for each other as
/// often, and what they wrote is small.
inline constexpr std::size_t kParkedJudgedBytes = std::size_t{32} << 20;
inline constexpr Duration kParkedFor = std::chrono::seconds(5);
/// The same for an edit of a Yjs client, which is closed then: it cannot send the edit again.
inline constexpr Duration kParkedEditFor = std::chrono::seconds(10);
/// Messages that wait for one object to be loaded. Past it: 503 "busy".
inline constexpr std::size_t kWaitingMessages = 1000;

// ---- back-pressure

/// Bytes that may wait for the disk, of all rooms together: enough to fill each commit. Past it:
/// sessions stop reading from connections that write, until half of it is stored.
inline constexpr std::size_t kBacklogBytes = std::size_t{8} << 20;
/// The memory that one append takes beyond its content.
inline constexpr std::size_t kAppendOverheadBytes = 512;

// ---- size

/// The most that any object may take in memory (crdt::Doc::bytes). Its snapshot stays below the
/// 10^9 bytes that SQLite stores in one value, also where the same text stands in it twice and
/// nothing of it can be compressed.
inline constexpr std::size_t kObjectBytesMost = std::size_t{384} << 20;
/// The memory that one read or write of JSON or of an editor's document may take, by the estimate
/// of content::Budget. It leaves a hub with 1 GiB enough for the object itself. Past it: 413.
inline constexpr std::uint64_t kConversionBytes = std::uint64_t{512} << 20;
/// A read that takes more memory than this is a job for a worker, however small its object is.
inline constexpr std::uint64_t kQuickReadBytes = std::uint64_t{16} << 20;
/// An update of this size is first read without being kept. If that is enough to reject it, it
/// takes no memory beyond its bytes.
inline constexpr std::size_t kOutlineBytes = std::size_t{1} << 20;
/// A new object may pass the limit by this fraction: sizes are estimated, and the export of a full
/// object has to fit.
inline constexpr std::size_t kImportSlackShare = 8;
/// Values in one edit, members and elements at every depth: each becomes a struct, and everybody
/// else waits meanwhile. Past it: 413.
inline constexpr std::size_t kEditValues = 1'000'000;

// ---- compaction

/// From this share of the size limit on, an object is reported in the log and the metrics.
inline constexpr std::size_t kNearlyFullPercent = 80;
/// Automatic compaction waits for tombstones that take this much memory, or an eighth of the size
/// limit. The most hot keys of one writer stay below it, so they never cause a compaction.
inline constexpr std::size_t kAutoCompactBytes = std::size_t{4} << 20;
/// A client ID without content counts as so many bytes of tombstones, because Yjs clients pay for
/// each ID at every keystroke.
inline constexpr std::size_t kDeadClientBytes = 4096;

// ---- nesting

/// Steps from the top of an object to a shared type in it. Past it: 400. As many as there may be to
/// a value that a tree sets, and far fewer than overflow the stack of a Yjs client.
inline constexpr std::size_t kTypeSteps = 1000;

/// From origin to origin, steps to find out whether two units can have been neighbours: those of an
/// update, and one more for each struct there is.
inline constexpr std::size_t kOriginSteps = 200'000;
/// Items that have been passed one by one in an object to find places, from which on nothing may
/// stand between units that never were neighbours: about three seconds whenever it is loaded.
inline constexpr std::uint64_t kSearched = 50'000'000;

// ---- subdocuments

/// In one update. Each gets a room at once.
inline constexpr std::size_t kSubdocumentsAtOnce = 10'000;

// ---- refusals

/// Places that the answer to a refused update names.
inline constexpr std::size_t kRefusedPaths = 20;
/// Ranges of refused ids that an object's head remembers; each takes a few bytes of every head that
/// is written. Past it an update is taken as a whole or not at all: of what is refused whole
/// nothing is kept, so nothing has to be remembered.
inline constexpr std::size_t kRefusedRanges = 2000;
/// Of them, those from one identity, so that nobody uses them up for all.
inline constexpr std::size_t kRefusedRangesOfOne = 500;

// ---- requests

/// Operations of one edit. Past it: 413.
inline constexpr std::size_t kEditOps = 10'000;
/// What one edit reads, and what it copies, may each take this share of the memory for a
/// conversion: by default about a million values, and 200,000. Past it: 413.
inline constexpr std::uint64_t kEditExpansionShare = 4;
/// Entries of one list answer; asking for more gets this many.
inline constexpr std::uint64_t kListEntries = 1000;
/// Sessions in one list of subscribers. The others are only counted.
inline constexpr std::size_t kInspectSubscribers = 1000;
/// Bytes of a string, and groups or roles, in an access check, which runs on the room's thread.
/// Past it: 400.
inline constexpr std::size_t kInspectTextBytes = 4096;
inline constexpr std::size_t kInspectNames = 100;
/// Bytes of a create's nonce. Past it: 400.
inline constexpr std::size_t kNonceBytes = 256;
/// Invitations, offers and noes that somebody hears of from one identity when they say hello. More
/// are told once these are answered.
inline constexpr std::size_t kNoticesOfOne = 100;

/// Identities that an object keeps out. Past it: 413.
inline constexpr std::size_t kKicked = 10'000;
/// Groups among the members of an object. Past it: 413.
inline constexpr std::size_t kMemberGroups = 100;
/// Noes that whoever asked has not heard of. Past it: the oldest is forgotten.
inline constexpr std::size_t kDeclined = 100;
/// Bytes of the reason that somebody gives for a kick or a no. Past it: 413.
inline constexpr std::size_t kReasonBytes = 1000;
/// Actions that one session handles for an object. Past it: 413.
inline constexpr std::size_t kHandled = 1000;
/// What somebody has to answer a question. Past it: whoever waits for it gets 408.
inline constexpr Duration kAskedFor = std::chrono::seconds(30);
/// An offer of ownership that nobody answered ends after this.
inline constexpr std::int64_t kOfferedForMs = std::int64_t{24} * 60 * 60 * 1000;

// ---- presence

/// Bytes of all states' JSON: whoever subscribes gets them in one message, far below the limit of
/// those. Past it: what would make it more is dropped.
inline constexpr std::size_t kPresenceBytes = std::size_t{4} << 20;
/// What one session may hold of both: its own state, and those of others that it speaks for. Past
/// it: dropped, so that nobody fills a room.
inline constexpr std::size_t kPresenceStatesOfSession = 100;
inline constexpr std::size_t kPresenceBytesOfSession = std::size_t{256} << 10;
/// Clients renew a state after half of this, and drop what was not renewed (y-protocols). Past it:
/// whoever comes is not told of it.
inline constexpr Duration kPresenceFor = std::chrono::seconds(30);
/// The room raises no clock past this: yrs reads clocks of 32 bits.
inline constexpr std::uint64_t kRaisedClockMax = 0xffff'ffff;

/// Types and keys of which a room remembers whether all partial subscribers get them. Past it, they
/// are found again.
inline constexpr std::size_t kOpenSpots = 10'000;
/// Changes, and their bytes, that wait for a change which a partial subscriber sees. Past either:
/// it gets their IDs at once, so that the tail need not keep them.
inline constexpr std::size_t kWithheldUpdates = 256;
inline constexpr std::size_t kWithheldBytes = std::size_t{1} << 20;

// ---- live lists

/// The encoded value of one entry. The hub keeps each list in memory. Past it: the entry has an
/// error instead.
inline constexpr std::size_t kListValueBytes = std::size_t{16} << 10;
/// Queries keep the small fields of an object up to this encoded size. Past it: each new attribute
/// reads the object.
inline constexpr std::size_t kSmallQueriedBytes = std::size_t{32} << 10;
/// One such field, all of them, and those with the names of the other fields.
inline constexpr std::size_t kSmallFieldBytes = 256;
inline constexpr std::size_t kSmallFieldsBytes = 1024;
inline constexpr std::size_t kFieldsWithNamesBytes = 4096;

// ---- files

/// The defaults of the settings. Past them: 413.
struct FileLimits {
  std::uint64_t file_bytes = std::uint64_t{4} << 30;
  /// Of all files of one object.
  std::uint64_t object_bytes = std::uint64_t{32} << 30;

  friend bool operator==(const FileLimits&, const FileLimits&) = default;
};
/// Their records are in the room's memory. Past it: 413.
inline constexpr std::size_t kFilesPerObject = 100'000;
/// File IDs in one search of a history. Past it: 400.
inline constexpr std::size_t kFilesSearched = 10'000;
/// Uploads in progress. Past it: 429.
inline constexpr std::size_t kUploadsPerObject = 1000;
/// How long an upload waits for its next part. Past it: the upload is erased.
inline constexpr Duration kUploadPause = std::chrono::minutes(2);
/// An upload that does not fit waits in rounds: this pause, and a trip through the storage's queue.
inline constexpr Duration kSpaceRoundPause = std::chrono::milliseconds(40);
/// Rounds in which no space is freed; an erasure needs a few to begin. Past it: 500 "storage".
inline constexpr int kSpaceRoundsWithoutGrowth = 12;

/// Attempts of a revert to pair values with those of the same creator. Each copies the object. Past
/// it, a list that still has a wrong pair is rewritten whole.
inline constexpr std::size_t kRevertRounds = 4;

// ---- memory

/// How often a job that waits for memory asks again.
inline constexpr Duration kMemoryRetry = std::chrono::milliseconds(10);
/// The pause after an automatic compaction that did not get its memory.
inline constexpr Duration kCompactionRetry = std::chrono::seconds(10);
/// How often a job asks whether the idle rooms are unloaded.
inline constexpr Duration kEvictionPoll = std::chrono::milliseconds(1);
/// What writing an editor's document usually takes for each byte of Markdown or XML, and of JSON.
inline constexpr std::uint64_t kTextConversionFactor = 256;
inline constexpr std::uint64_t kJsonConversionFactor = 16;

}  // namespace syncline::room

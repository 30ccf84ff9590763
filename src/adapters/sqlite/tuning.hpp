// The limits of the SQLite store: unit, reason, and what happens past each.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace syncline::adapters {

/// Bytes of records in one commit. A batch is whatever arrived during the last fsync; a larger one
/// is split into several commits, so that the first of it need not wait for the last.
inline constexpr std::size_t kCommitBytesMax = 8u << 20;

/// From the start of one commit to the next while they are paced. An append waits half of it on
/// average, less the time of the commit.
inline constexpr std::chrono::microseconds kCommitInterval{3400};
/// A wait was useless if even the last append of its batch waited longer than this.
inline constexpr std::chrono::microseconds kUsefulWaitMax{2000};
/// Useless waits in a row that suspend pacing. Each further one doubles the time.
inline constexpr int kUselessWaitsMax = 3;
inline constexpr std::chrono::milliseconds kPacingSuspensionMin{25};
inline constexpr std::chrono::milliseconds kPacingSuspensionMax{800};

/// How long the writer may run its callers' tasks after a paced commit. Past it: it wakes their
/// threads instead, for kDispatchRestFactor times the overrun.
inline constexpr std::chrono::microseconds kDispatchTimeMax{1000};
inline constexpr int kDispatchRestFactor = 100;

/// Log rows and heads that the index in the file does not cover yet. Past it the next commit
/// indexes them all at once: that costs about 1 µs a row and some 30 ms for this many, where
/// indexing every row at once costs 4-6 µs each.
inline constexpr std::size_t kFreshRowsMax = 8192;
/// The same for the bytes of those heads. Until then, each version of a head takes space.
inline constexpr std::size_t kFreshHeadBytesMax = std::size_t{16} << 20;
/// The rows when a file is opened or closed with `starts_quickly`. Each may cost a start one page.
inline constexpr std::size_t kFreshRowsAtRest = 8;

/// Pages (of 4 KiB) in the write-ahead log. Past it the writer copies them back into the database
/// between two commits (10 ms or so); only a reader that stays in an old state makes the file grow
/// beyond.
inline constexpr int kWalPagesMax = 1000;
/// The same while a file is erased. A checkpoint then also truncates the database by what those
/// pages have released, and other writers wait about a millisecond for each MiB of that.
inline constexpr int kWalPagesWhileErasing = 20;
/// A commit of this size, such as the part of a file, is copied back at once. Other writers then
/// wait briefly for each, instead of long for many.
inline constexpr std::size_t kLargeCommitBytes = std::size_t{256} << 10;

/// Names (object URLs, authors) whose row id is remembered. Past it all are forgotten and looked up
/// again.
inline constexpr std::size_t kNamesCachedMax = 100'000;

/// How long one list is worked at before waiting loads, and then other lists, have their turn: a
/// list may look at every object there is. Each turn costs some 0.1 ms.
inline constexpr std::chrono::milliseconds kListTurn{5};
/// Objects that a list finds by name in one transaction. A commit waits for these look-ups.
inline constexpr std::size_t kLookUpsAtOnce = 16;
/// The writer remembers the last change of so many groups of objects. A query's row is not stored
/// if its group has changed since it was read.
inline constexpr std::size_t kChangeSlots = 4096;
/// Such rows wait for more up to these limits, since a commit costs as much as a hundred of them.
inline constexpr std::size_t kQueryRowsBytes = std::size_t{128} << 10;
inline constexpr std::chrono::milliseconds kQueryRowsPause{200};

/// Milliseconds that a connection waits for a lock held by a foreign process that looks into the
/// file (sqlite3).
inline constexpr int kBusyMilliseconds = 10'000;

/// Between two scrubs. Each empties the write-ahead log, which slows the next commits a little.
inline constexpr std::chrono::seconds kScrubInterval{10};

// ---- returning disk space

/// Time without a write after which the writer counts as idle and shrinks the files.
inline constexpr std::chrono::seconds kIdleAfter{1};

/// Bytes of the write-ahead log file that a busy and an idle writer keep, because overwriting a
/// file syncs faster than extending it. A larger file is truncated.
inline constexpr std::uintmax_t kBusyWalBytesMax = 8U << 20;
inline constexpr std::uintmax_t kIdleWalBytesMax = 2U << 20;

/// Free pages that an idle writer leaves in the file. From this many on, it releases them.
inline constexpr std::int64_t kFreePagesKept = 64;
/// Pages released in one transaction. Writes wait for at most one such step.
inline constexpr std::int64_t kReleaseStepPages = 1024;
/// Free pages that the erasure of a file leaves until the writer is idle. SQLite searches all of
/// them for each page that it releases. With fewer, it moves the data behind the file more often.
inline constexpr std::int64_t kFreePagesWhileErasing = 1024;
/// Pages released for each erased key: a little more than a file's part has.
inline constexpr std::int64_t kReleasedPagesPerKey = 68;
/// Time spent releasing pages while opening or closing. The rest is released when idle.
inline constexpr std::chrono::seconds kReleaseTimeMax{5};

/// A file without auto-vacuum must be rewritten once, which blocks writes. With up to this many
/// bytes in use that happens when idle, once 1/kSomeFreeShare of it is free. A larger file is
/// rewritten while opening, once 1/kMuchFreeShare is free.
inline constexpr std::int64_t kConvertOnlineBytesMax = std::int64_t{128} << 20;
inline constexpr std::int64_t kSomeFreeShare = 10;
inline constexpr std::int64_t kMuchFreeShare = 4;

// ---- a hub's disk

inline constexpr std::int64_t kDatabasePageBytes = 4096;
/// What a row needs beside its bytes, with its index entries.
inline constexpr std::size_t kRowBytes = 128;
/// With fewer bytes available, the hub holds a reserve file and checks that each write fits.
inline constexpr std::int64_t kLowDiskBytes = std::int64_t{2} << 30;
/// How often an idle hub checks that.
inline constexpr std::chrono::seconds kDiskCheckInterval{5};
/// The reserve file has this part of the volume, within the bounds. It must hold a checkpoint and a
/// deletion.
inline constexpr std::int64_t kReserveFileShare = 32;
inline constexpr std::int64_t kReserveFileBytesMin = std::int64_t{512} << 10;
inline constexpr std::int64_t kReserveFileBytesMax = std::int64_t{4} << 20;

// ---- failures

/// Time between trial writes after a write has failed.
inline constexpr std::chrono::milliseconds kProbeInterval{500};
/// Bounds of a trial write, which is a little larger than the write that failed.
inline constexpr std::size_t kProbeBytesMin = std::size_t{64} << 10;
inline constexpr std::size_t kProbeBytesMax = kCommitBytesMax;
/// With fewer bytes available the disk counts as full, even before a write fails.
inline constexpr std::uintmax_t kDiskFullBytes = 256U << 10;

/// Automatic repairs per process. Each keeps a copy of the file, and a disk that needs more is
/// failing. Past it, the next write that meets a damaged page stops all writes.
inline constexpr int kRepairsMax = 3;

}  // namespace syncline::adapters

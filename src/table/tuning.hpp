// Limits of room tables, lists and maintenance. Sizes are bytes; times are Durations.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "base/executor.hpp"

namespace syncline::table {

// ---- loading

/// A room without members stays in memory this long.
inline constexpr Duration kIdleBeforeUnload = std::chrono::seconds(30);
/// Between two lines about objects that cannot be stored: on a full disk every write would be one.
inline constexpr Duration kFailureTold = std::chrono::minutes(1);
/// From the use of a room to the next measurement of the process.
inline constexpr Duration kMemoryCheckPause = std::chrono::seconds(1);
/// What a task takes for each byte that it has loaded, if it rewrites the object.
inline constexpr std::uint64_t kRewriteCopies = 7;

// ---- restoring

/// A restore checks this often, and this many times, whether the erasure of the deleted files has
/// ended. Past it: 503 "busy".
inline constexpr Duration kErasurePoll = std::chrono::milliseconds(100);
inline constexpr int kErasurePolls = 300;

// ---- lists

/// Bytes of a list's glob: it is held against the URL of every object. Past it: 413.
inline constexpr std::size_t kGlobBytes = 1024;
/// Objects of which a list reads the heads at once, at least.
inline constexpr std::size_t kListPage = 100;
/// Candidates that a list takes from the index at once, at most. It begins with one page, and
/// doubles that while its glob or the rules reject them.
inline constexpr std::size_t kListCandidates = 4000;

// ---- live lists

/// Live lists of one connection. Past it: 429.
inline constexpr std::size_t kListsPerSession = 100;
/// The encoded entries of all lists of one connection. Past it: an entry has an error instead.
inline constexpr std::size_t kListBytesPerSession = std::size_t{32} << 20;
/// Rooms that one list reads at once, so that it leaves the disk to others. Past it: they wait.
inline constexpr std::size_t kEntryReadsPerList = 16;
/// Changed objects that one list remembers for its next round. Past it: it reads its page anew.
inline constexpr std::size_t kTouchedPerList = 10'000;
/// Between two rounds of one list, which gathers the changes of a typist.
inline constexpr Duration kListRoundPause = std::chrono::milliseconds(50);
/// The same after a round that could not read everything.
inline constexpr Duration kListRetryPause = std::chrono::seconds(1);
/// Changes of one list's limit that wait for its next round. Past it: 429.
inline constexpr std::size_t kResizesPerList = 1000;
/// All lists take at most this part of the hub's memory. Past it: 503.
inline constexpr std::uint64_t kListsMemoryShare = 2;
/// The least step in which lists and their cache claim memory, since each claim measures the
/// process.
inline constexpr std::uint64_t kListClaimBytes = std::uint64_t{256} << 10;
/// The step in which one list counts its ranking, and the objects that it has yet to read.
inline constexpr std::uint64_t kListStepBytes = 2048;
/// What a list counts beside those and its options, and an entry or a URL beside its bytes.
inline constexpr std::uint64_t kListBytes = 2048;
inline constexpr std::uint64_t kListNodeBytes = 128;

// ---- queries

/// Matches that a query knows behind its window. When they are used up, it scans again.
inline constexpr std::size_t kSpareRanks = 100;
/// The sort keys and counted objects of all queries of one connection. Past it: 429.
inline constexpr std::size_t kRankingBytesPerSession = std::size_t{64} << 20;
/// Between two rounds of a query that follows every edit: a search, or one with versions.
inline constexpr Duration kSlowRoundPause = std::chrono::seconds(1);
/// Rounds of a query that may fail in a row with 503 or 408. Past it: the query fails.
inline constexpr int kQueryRetries = 3;
/// Candidates that a scan takes at once. It may have to decode their heads in one turn.
inline constexpr std::size_t kScanPage = 1000;
/// How many rows ahead it prefetches cells.
inline constexpr std::size_t kScanLookahead = 4;
/// A scan lets others run after this time, or after reading this many rooms.
inline constexpr Duration kScanSlice = std::chrono::milliseconds(5);
inline constexpr std::size_t kScanSliceReads = 192;
/// A tenant's new queries get 429 while it has less than this part of `scan_ms` left.
inline constexpr int kScanMarginShare = 100;
/// A round of a query that takes longer is logged.
inline constexpr Duration kSlowQuery = std::chrono::seconds(1);
/// Columns that one identity keeps cached. Past it: its oldest unused one ends, or else 429.
inline constexpr std::size_t kColumnsPerIdentity = 256;
/// How long an unused column stays cached; while the cache is full, until the next sweep.
inline constexpr Duration kColumnLife = std::chrono::hours(1);
inline constexpr Duration kCacheSweepPause = std::chrono::minutes(1);
/// The cache's part of the hub's memory, and its size where that is not limited. Past it: a value
/// is used once, unless a tenant with a larger part can give way.
inline constexpr std::uint64_t kCacheMemoryShare = 4;
inline constexpr std::uint64_t kCacheBytesDefault = std::uint64_t{256} << 20;
/// That tenant then loses this part of its rows.
inline constexpr std::uint64_t kCacheEvictionShare = 8;
/// After a refused claim, it does not ask again for this long.
inline constexpr Duration kCacheClaimPause = std::chrono::seconds(1);

// ---- tenants

/// The pause between two counts, as a multiple of the last one's duration and within these bounds.
/// Counting thus takes about 3 % of a core.
inline constexpr int kTenantPauseFactor = 30;
inline constexpr Duration kTenantPauseMin = std::chrono::seconds(2);
inline constexpr Duration kTenantPauseMax = std::chrono::minutes(5);
/// The same factor after a tenant at its limit has freed space, and how often the census looks for
/// one.
inline constexpr int kFreedPauseFactor = 3;
inline constexpr Duration kFreedPoll = std::chrono::milliseconds(500);
/// An operator's request starts a count. After one of so many objects, requests reuse it for a
/// multiple of its duration, unless space was freed.
inline constexpr std::uint64_t kLargeTenantCount = 10'000;
inline constexpr int kTenantReuseFactor = 10;

// ---- files

/// How long a count of all files is reused, for each full page of kListEntries records. Counting
/// thus takes about 1 % of a core, however often the metrics are read.
inline constexpr Duration kCensusPausePerPage = std::chrono::milliseconds(500);
/// How long the metrics wait for that count. Past it: they show the previous one.
inline constexpr Duration kCensusWait = std::chrono::milliseconds(250);
/// Between two sweeps, which repeat the erasures that have failed. Each reads all file records.
inline constexpr Duration kFileSweepPause = std::chrono::minutes(15);

}  // namespace syncline::table

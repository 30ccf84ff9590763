// Limits of an object's stored form. Sizes are bytes; times are Durations.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "base/executor.hpp"

namespace syncline::stored {

// ---- resuming

/// Updates kept in memory and in the log past a fold, so that a client that was away resumes by
/// position. Older: it gets a state-vector difference.
inline constexpr std::size_t kTailUpdates = 1000;
/// These updates take no more bytes than their object, since a difference then costs less. The
/// limit is at least the first of these, and at most the second.
inline constexpr std::size_t kTailBytesMin = std::size_t{64} << 10;
inline constexpr std::size_t kTailBytes = std::size_t{8} << 20;

/// The first update after a load skips up to this many numbers. Two that were given out on both
/// sides of a backup are the same with a chance of one in this, for each update that the backup
/// lacks; and 2^53 numbers last for 60 million loads.
inline constexpr std::uint64_t kSeqLeap = std::uint64_t{1} << 28;

// ---- folding

/// A fold is due when this much was logged since the last one: it bounds the time of a load.
inline constexpr std::size_t kFoldUpdates = 1000;
inline constexpr std::size_t kFoldBytes = std::size_t{256} << 10;
/// A fold costs as much as the whole object, so a large object also waits until its log reaches
/// this part of its snapshot, and so many bytes for each of its structs. The cost of folding is
/// then in proportion to what was written. Structs count because a million tombstones can compress
/// to a hundred bytes.
inline constexpr std::size_t kFoldSnapshotShare = 8;
inline constexpr std::size_t kFoldBytesPerStruct = 4;
/// What an update counts for in that comparison beyond its bytes: it has a record to be read.
inline constexpr std::size_t kFoldBytesPerUpdate = 16;
/// One is due anyway once the head holds this many client ids that the snapshot lacks: it is
/// written with each new one.
inline constexpr std::size_t kFoldHolders = 500;

// ---- history

/// Each segment has a checkpoint, so it must also reach this part of the snapshot's size. The
/// archive then grows in proportion to what was written.
inline constexpr std::size_t kSegmentSnapshotShare = 4;

// ---- size

/// Bytes of updates and edits after which an object's size is measured again: this part of what an
/// object may take.
inline constexpr std::size_t kWeighShare = 64;

// ---- compaction

/// The most client IDs of a page's template. Past it: the page's state counts as a cache.
inline constexpr std::size_t kTemplateClients = 8;
/// Those that an object remembers. Past it: the one that was seen longest ago is forgotten.
inline constexpr std::size_t kTemplateClientsKept = 16;
/// Deleted structs that a compaction keeps for templates. Past it: those IDs change like all
/// others.
inline constexpr std::size_t kTemplateTombstones = 2000;
/// The same as a share of the object limit, in bytes per struct: kept tombstones must stay too few
/// to cause the next compaction.
inline constexpr std::size_t kLimitPerTemplateTombstone = 1024;
/// The ID maps that an object keeps, and their bytes; the newest is always kept. Past either: the
/// offline edits of clients that old become rejected edits.
inline constexpr std::size_t kIdMaps = 256;
inline constexpr std::size_t kIdMapsBytes = std::size_t{256} << 10;
/// Runs of client IDs from before compactions, about 4 bytes each. Past it: the next compaction
/// forgets all but its own, and the content of a Yjs client that old is accepted as new.
inline constexpr std::size_t kRetiredRuns = 100'000;

// ---- deleted objects

/// Clients of deleted objects whose clocks the head of a new one at the same URL remembers, a few
/// bytes each. Past it: the IDs of hot keys are forgotten first; a copy that has them also has
/// their writer's main ID. A copy with none of the remembered IDs is accepted.
inline constexpr std::size_t kBuriedClients = 2000;

/// Earlier objects at a URL whose create is known when it is repeated; every head carries them.
/// Past it: the oldest one's is taken for a new request.
inline constexpr std::size_t kBuriedNonces = 16;

// ---- members

/// Identities on an object's list of invited, and what they take: the list is part of each head
/// that is written, and the hub knows all who have not answered. Past either: 413.
inline constexpr std::size_t kInvited = 10'000;
inline constexpr std::size_t kInvitedBytes = std::size_t{4} << 20;

// ---- webhook events

/// The authors that one webhook event names. Past it: further authors are left out.
inline constexpr std::size_t kEventAuthors = 100;
/// Undelivered events of one URL for one receiver. Only deleting and creating an object again and
/// again makes more than four. Past it: the oldest is dropped.
inline constexpr std::size_t kEventsPerReceiver = 16;

// ---- files

/// How long a restore may take for one file. Past it: a sweep erases the parts, and the restore
/// fails.
inline constexpr std::int64_t kRestoredPartsWaitMs = std::int64_t{24} * 60 * 60 * 1000;
/// Parts that one commit erases. Other writers wait while the storage returns their space.
inline constexpr std::size_t kErasedPartsAtOnce = 2;
/// Failures in a row that an erasure retries. Past it: the next sweep continues it.
inline constexpr int kErasureRetries = 3;

// ---- memory

/// Kept free for the program, connections and requests, but at most a quarter of the limit. Loads
/// may use half of it, and small objects three quarters. Past that: 503 "memory".
inline constexpr std::uint64_t kMemoryReserveBytes = std::uint64_t{128} << 20;
/// A document below this size is small. The process is measured again after as much growth.
inline constexpr std::uint64_t kSmallObjectBytes = std::uint64_t{1} << 20;
/// What a room takes without content, and the least growth after which it is measured again.
inline constexpr std::uint64_t kRoomBytes = 4096;
/// What a tenant is charged for each value of a schema, and for each byte of an encoded head.
inline constexpr std::uint64_t kSettingBytesPerValue = 140;
inline constexpr std::uint64_t kHeadCopies = 4;
/// An update is held about this many times on its way from the connection to the disk.
inline constexpr std::uint64_t kUpdateCopies = 6;
/// A snapshot or update below this size is read without asking the budget.
inline constexpr std::uint64_t kUncheckedBytes = std::uint64_t{64} << 10;
/// The heap is trimmed once about this much has been freed, which takes a few milliseconds.
inline constexpr std::uint64_t kTrimBytes = std::uint64_t{4} << 20;

}  // namespace syncline::stored

// The limits and thresholds of the document engine.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace syncline::crdt::tuning {

/// Structs in one update. More is kTooLarge: nobody's document needs them, an attacker's does.
inline constexpr std::size_t kStructsMax = std::size_t{1} << 24;
/// Bytes that one update may take once decoded: its structs, their contents, and what shared types
/// become in a document. More is kTooLarge.
inline constexpr std::uint64_t kDecodedBytesMax = std::uint64_t{1} << 30;
/// A long update may take this multiple of its own size instead. The v1 state of a real document
/// stays below it, so a large object can be decoded while a few hostile bytes cannot fill memory.
inline constexpr std::uint64_t kDecodedBytesPerByte = 36;
/// The upper bound of that allowance: kStructsMax structs and their contents.
inline constexpr std::uint64_t kDecodedObjectBytesMax = std::uint64_t{3} << 30;
/// What is kept of text, or of deleted units, between others of a list where a whole state is
/// loaded. kStructsMax of them are kDecodedBytesMax; other structs count for what they are.
inline constexpr std::uint64_t kBesideBytes = 64;
/// What a shared type takes in a document.
inline constexpr std::uint64_t kTypeBytes = 256;
/// How deep shared types are followed into a JSON form; what is nested deeper reads as null. The
/// same depth as that of `any` values and JSON texts. Deep observers do not hear of deeper changes.
inline constexpr int kJsonDepthMax = 1000;

/// Line ends with which a text is filled up where formatting ends past its end. More is kTooLarge:
/// one request must not make a text of any size.
inline constexpr std::uint64_t kPaddingMax = std::uint64_t{1} << 24;
/// Items on each side of a replaced element that are searched for a rival. Past it: both
/// replacements stay.
inline constexpr std::size_t kRivalSearchItems = 1000;
/// Items of a list from which on a position index is kept; shorter lists are walked.
inline constexpr std::size_t kIndexFrom = 48;
/// Deleted items in a row that are passed to find a visible one, before the position index is
/// asked.
inline constexpr std::size_t kPassedDeleted = 8;
/// Structs of a transaction past which a list's delta is found by walking the whole list instead of
/// looking each of them up.
inline constexpr std::size_t kRegionsFrom = 64;
/// Items that an update passes one by one to find its places, before the lists get an index for it.
inline constexpr std::uint64_t kPassedMost = 100'000;
/// Items that are passed to find one place, before such an index is asked: short lists need none.
inline constexpr std::size_t kPassedWithoutIndex = 64;
/// Structs of a state from which on they are more than a processor's caches hold, so that loading
/// fetches ahead.
inline constexpr std::size_t kFetchAheadFrom = std::size_t{1} << 17;
/// Structs in one block of a client's list: a split moves at most this many entries.
inline constexpr std::uint32_t kStructBlock = 256;
/// Unused bytes in a client's content arena below which it is never compacted; above it, once they
/// are half of the arena and so many for each struct that the client has room for: all are visited.
inline constexpr std::size_t kArenaWaste = 16384;
/// The same threshold for an arena of values. It is lower because a document may have one client
/// for each key that is overwritten.
inline constexpr std::size_t kValuesWaste = 128;
inline constexpr std::size_t kWastePerStruct = 8;

/// A key is hot after this many overwrites in a row under the document's main client ID.
inline constexpr std::size_t kHotOverwrites = 3;
/// How many of a key's last items are searched for its client ID.
inline constexpr std::size_t kHotSearchItems = 8;
/// Client IDs for hot keys in one document. Past it: further keys are written under the main ID.
inline constexpr std::size_t kHotKeysMax = 16'384;
/// With more client IDs of other writers than this, a writer takes no ID for a hot key until it has
/// kHotStructsMin structs under its main ID.
inline constexpr std::size_t kHotOtherIdsMax = 16;
inline constexpr std::size_t kHotStructsMin = 4096;
/// The fewest requests for such an ID between two searches for unused ones.
inline constexpr std::size_t kHotSweepPauseMin = 16;

/// Without news of a client for so long, it counts as gone; the own state is renewed after half of
/// that. Both as in y-protocols.
inline constexpr std::chrono::nanoseconds kAwarenessTimeout = std::chrono::seconds(30);
/// How often that is looked at.
inline constexpr std::chrono::nanoseconds kAwarenessCheck = std::chrono::seconds(3);

/// Looking up one key in a FormatIndex costs about as much as walking past so many items.
inline constexpr std::size_t kItemsPerFormatKey = 8;
/// A longer retain in a delta is looked up in the indexes instead of walked.
inline constexpr std::size_t kRetainWalkedMax = 64;

/// Types of one document that have a memo, which may outlive its type. Past it: all are dropped.
inline constexpr std::size_t kMemosMax = 64;

/// From this many wasted bytes on, an arena is rewritten when they are an eighth of it, not half.
inline constexpr std::size_t kLargeWaste = std::size_t{8} << 20;

}  // namespace syncline::crdt::tuning

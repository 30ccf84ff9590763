// The limits of object.
#pragma once

#include <cstddef>

namespace syncline::object {

/// Batches that observers may cause in one delivery before a log line says so: past it they most
/// likely answer each other's changes for ever. Delivery goes on.
inline constexpr std::size_t kBatchesBeforeWarning = 1000;

/// Room for so many records is kept for the next batch; more is given back.
inline constexpr std::size_t kRecordsKept = 16;

/// Parts of remote batches whose authors are remembered while something of them waits for missing
/// updates. Past it the oldest is forgotten: its changes are reported with `by` unknown.
inline constexpr std::size_t kWaitingPartsMax = 4096;

/// Bytes of updates that an object with a schema keeps beside an encoded state, for the way back
/// from a change that the schema forbids; or as many as that state has, if it is larger. Past it
/// the state is encoded anew.
inline constexpr std::size_t kGuardBytes = std::size_t{64} << 10;

/// Copies of views that an object remembers. Past it, the older half is forgotten, and assigning
/// one of those compares it with the current value.
inline constexpr std::size_t kCopiesMax = 4096;
/// The same for one path. Past it, the oldest is forgotten.
inline constexpr std::size_t kCopiesPerPlaceMax = 8;

/// A new Node has room for so many further steps, so that `a["b"]["c"]` allocates once.
inline constexpr std::size_t kPathRoom = 4;

/// The OrderedLists and Trees of one object whose order is remembered. Past it: the next call on
/// the list that was used longest ago reads all its positions.
inline constexpr std::size_t kOrdersMax = 32;
/// The changed entries that such an order notes, beyond its own size. Past it: it is dropped.
inline constexpr std::size_t kStaleEntriesMin = 64;

/// The digits of a position that may begin a run. Each run inside another adds about seven, so
/// longer positions are only bisected.
inline constexpr std::size_t kRunPrefixDigitsMax = 64;

/// The runs of positions that an object remembers. Past it, it forgets them and begins new ones.
inline constexpr std::size_t kPositionRunsMax = 4096;

}  // namespace syncline::object

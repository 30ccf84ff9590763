// ConfirmedState: the hub's state of one object in encoded form, so that a rebuild fetches only the
// rest of the log. The replica's document cannot stand in for it, because a document forgets the
// values that queued edits have overwritten.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sync/queue/kept.hpp"

namespace syncline::sync {

/// Thread: its syncer's executor.
class ConfirmedState {
 public:
  /// Starts again from the hub's whole state; null for an empty one.
  void reset(SharedBytes state);
  /// Starts again from the `folded` and `base` of a data file.
  void restore(const Kept& kept);
  /// Adds an update that the hub has.
  void add(ByteView update);
  /// Keeps the size in proportion to the object. `doc` is this state with the local changes up to
  /// number `made`, and the hub has accepted those up to `settled`.
  void shorten(const crdt::Doc& doc, std::uint64_t made, std::uint64_t settled);

  /// Returns the state as the `folded` and `base` of a data file.
  Kept kept() const;

 private:
  /// Replaces the state once the hub has accepted the local changes up to number `made`.
  struct Snapshot {
    SharedBytes state;
    std::uint64_t made = 0;
    /// The part of `tail_` that `state` includes.
    std::size_t tail_bytes = 0;
  };

  SharedBytes folded_;
  std::vector<SharedBytes> base_;
  std::size_t base_bytes_ = 0;
  /// The later updates, each after its length. Most are smaller than the cost of an allocation.
  Bytes tail_;
  std::optional<Snapshot> snapshot_;
};

}  // namespace syncline::sync

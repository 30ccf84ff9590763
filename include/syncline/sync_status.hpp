// One status for all of a syncer's objects, open or not.
#pragma once

#include <cstddef>

namespace syncline {

/// All work is saved at the hub if both are 0.
struct SyncStatus {
  /// The number of objects with work that the hub lacks.
  std::size_t unsent = 0;
  /// The size of Syncer::rejected().
  std::size_t rejected = 0;

  friend bool operator==(const SyncStatus&, const SyncStatus&) = default;
};

}  // namespace syncline

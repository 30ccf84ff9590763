// Replays a segment of a history: to rebuild the document of one version, or to split the segment.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "stored/object_state.hpp"

namespace syncline::stored {

/// Value type; copies share their bytes. Thread: any.
struct PastVersion {
  std::uint64_t version = 0;
  /// A room snapshot of version `base`; null if `changes` do not build on one.
  SharedBytes checkpoint = {};
  std::uint64_t base = 0;
  /// The changes after `base` (history_changes.hpp); null if `version` is `base`.
  SharedBytes changes = {};
  /// Null if memory is not limited.
  MemoryBudget* memory = nullptr;

  /// Whether `changes` up to `version` build on a checkpoint.
  bool needs_checkpoint() const;
  /// The document has only the content of that version, without what was deleted before it. Errors:
  /// kMalformed if the bytes are damaged; no_memory().
  Result<PastState> rebuild() const;
};

class FileSearch;
/// Searches `first`, and the later versions in its `changes`. Error: kMalformed.
Result<void> search_versions(const PastVersion& first, FileSearch& search);

/// Whether changes of this size are worth a checkpoint of `snapshot_bytes`.
bool pays_for_checkpoint(std::uint64_t versions, std::size_t bytes, std::size_t snapshot_bytes);

struct SegmentPiece {
  std::uint64_t last = 0;
  std::int64_t first_time_ms = 0;
  Bytes changes;
  /// The snapshot of version `last`; empty for the final piece.
  Bytes checkpoint;
};
/// Splits a segment where timely folds would have. `whole` is its last version. Error: kMalformed.
Result<std::vector<SegmentPiece>> split_segment(const PastVersion& whole);

}  // namespace syncline::stored

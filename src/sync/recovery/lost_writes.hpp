// Finds the writes of a queue that a rebase has not rejected, but that the new document lacks.
#pragma once

#include "sync/recovery/edit_checks.hpp"

namespace syncline::sync {

/// What a finished rebase knows.
struct RebaseOutcome {
  const DocumentPair& docs;
  const EditChecks& checks;
  const UndoneEdits& undone;
  /// The units that were rejected, and the initial content that was dropped.
  const crdt::IdSet& rejected;
  const crdt::IdSet& dropped;
  /// The units for which it has found no place.
  const crdt::IdSet& lost;
};

/// Sets `placeless` and `overtaken` of `out`: the writes of `queue` that are inside removed
/// records, and the others without a place.
void describe_lost_writes(const RebaseOutcome& outcome, const Queue& queue, Rebased& out);

}  // namespace syncline::sync

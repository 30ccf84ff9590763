// Divides the rejected edits of a rebase into the groups that are reported and resumed together.
#pragma once

#include <vector>

#include "crdt/doc.hpp"
#include "sync/queue/outbox.hpp"

namespace syncline::sync {

struct RejectionGroup {
  /// That of its first edit.
  SharedRejection why;
  /// Indexes in the queue.
  std::vector<std::size_t> entries = {};
  crdt::IdSet units = {};
  /// Whether one of its edits is a move that cannot be made again, or adds to a counter.
  bool has_lost_source = false;
  bool has_totals = false;

  bool is_foreseen() const { return why && why->is_foreseen; }
};

/// Returns one group for each reason and rule among the refused entries of `queue`, which `doc` has
/// applied. An edit that builds on another one stays with it. `fallback` is the reason of those
/// that have neither a reason nor a cause.
std::vector<RejectionGroup> group_rejected(const Queue& queue, const crdt::Doc& doc,
                                           const SharedRejection& fallback);

}  // namespace syncline::sync

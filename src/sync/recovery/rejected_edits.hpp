// Describes the edits that the hub lacks as change records, which a program can read and resume.
#pragma once

#include <memory>
#include <optional>

#include "sync/queue/kept.hpp"
#include "sync/recovery/edit_selection.hpp"
#include "sync/recovery/undone_edits.hpp"
#include "syncline/changes.hpp"

namespace syncline::sync {

/// What a description has beside the changes.
enum class RejectedDetail {
  kNone,
  kTrees,     ///< `before` and `after`
  kDocument,  ///< `document`
};

struct RejectedEdits {
  /// The number of local transactions.
  std::uint64_t count = 0;
  /// Their writes in all roots, without those that later edits have overwritten.
  Changes changes;
  /// The tree before the first of them, and with the whole queue.
  std::optional<Value> before;
  std::optional<Value> after;
  /// The document with the whole queue, to which the paths of the writes refer.
  std::unique_ptr<crdt::Doc> document;
  /// Set by rebase().
  SharedRejection why;
};

struct DescribeOptions {
  /// The hub's newer state under the same IDs, or null.
  crdt::Doc* hub = nullptr;
  /// These units are left out.
  crdt::IdSet reported = {};
  RejectedDetail detail = RejectedDetail::kNone;
  /// If set, its copies count as the writes of their sources, and the removals that it has
  /// cancelled are left out.
  const UndoneEdits* redone = nullptr;
  /// Whether the changes get their parts (edit_parts.hpp).
  bool divides = false;
};

/// Describes `edits` as rejected. `confirmed` is the state on which their queue was made.
RejectedEdits describe_rejected(const Kept& confirmed, const EditSelection& edits,
                                const DescribeOptions& options = {});

/// Returns the state on which `queue` was made. It leaves out the deletions of queued units, and
/// all that has arrived under the `taken` IDs, which would hide the queued writes.
std::unique_ptr<crdt::Doc> base_before(const Kept& confirmed, const Queue& queue,
                                       const crdt::IdSet& taken);

/// Returns the changes of `queue` that `hub`, the state in a new view, has no place for.
Changes find_unplaced(const Kept& confirmed, const Queue& queue, crdt::Doc& hub);

/// Returns the `changes` and `lost` of the `confirmed` content of `local` that `hub` has lost.
/// `refused`: the part of it whose IDs the hub has recorded without their content.
RejectedEntry find_beyond(const Kept& confirmed, const Queue& queue, crdt::Doc& local,
                          crdt::Doc& hub, const crdt::IdSet& refused);

/// Returns the part of a RejectedEntry::lost that no other client has restored in `now`.
Changes still_lost(const RejectedEntry& entry, crdt::Doc& now);

/// Returns ": /a, /b" for a message, or nothing if there are no changes.
std::string list_paths(const Changes& changes);

}  // namespace syncline::sync

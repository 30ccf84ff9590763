// Rebasing: from the hub's state and a replica's queue to a new document and queue.
//
// This is the only way in which a client recovers, whatever the cause. It touches no replica,
// journal or connection. docs/internals/decisions/0094-one-rebase-in-cpp.md has the reasons.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "content/tree.hpp"
#include "crdt/id_map.hpp"
#include "crdt/inspect.hpp"
#include "crdt/succession.hpp"
#include "object/anchor.hpp"
#include "sync/recovery/rejected_edits.hpp"

namespace syncline::sync {

/// Any odd constant would do, but data files of earlier releases have used this one.
inline constexpr std::uint32_t kClientShift = 0x9e3779b9;

struct RebaseOptions {
  /// Whether the hub's state has the IDs of the old document.
  bool has_same_ids = true;
  /// Otherwise, the map to its IDs. Without one, every edit is rejected.
  const crdt::IdMap* ids = nullptr;
  /// Is added to the client ID of a reapplied unit.
  std::uint32_t shift = kClientShift;
  /// Whether the hub would reject every edit that it lacks.
  bool is_read_only = false;
  /// The hub's state before the queue.
  Kept confirmed = {};
  /// The client-side access check, if any.
  content::Tree::Gate may_edit = {};
  /// If set, tells whether the hub would deny an update of a document.
  std::function<bool(const crdt::Update&, const crdt::Doc&)> is_denied = {};
  /// If set, calls mark_foreseen_denials() or mark_foreseen_violations().
  std::function<void(Queue&, const crdt::Doc& hub)> foresee = {};
  /// Whether a conflict hook needs the trees of the rejected edits.
  bool has_hook = false;
  /// Tells whether a changed view certainly shows a unit of the old document.
  std::function<bool(const crdt::Doc&, const crdt::UnitView&)> is_shown = {};
  /// The reason for a move whose source is gone or has changed, and for an edit of a plain value
  /// that the old view had in part.
  SharedRejection outdated = nullptr;
  /// The reason for any other edit that the rebase rejects. Both must be set if it may reject one.
  SharedRejection rejection = nullptr;
  /// Set if `ids` leads across a restore: the reason for the edits that it overrules.
  SharedRejection overruled = nullptr;
  /// The queued units that an earlier report has listed.
  crdt::IdSet reported = {};
};

struct Rebased {
  std::unique_ptr<crdt::Doc> doc;
  /// The edits to send. `doc` has applied them.
  Queue queue;
  /// Empty if every unit has kept its ID. REQUIRES: both documents still exist.
  object::IdTranslation translate;
  /// Null after a compaction, in another view, or if another client has taken IDs of the queue.
  std::unique_ptr<crdt::Succession> succession;
  /// One for each reason and rule.
  std::vector<RejectedEdits> rejected;
  /// The writes of other edits whose place is gone.
  Changes placeless;
  /// Their further writes inside list elements that another client has moved or removed.
  Changes overtaken;
  /// Whether the hub or this rebase has rejected a move that the client cannot make again.
  bool has_lost_source = false;
};

/// Repeats `queue`, which `before` has applied, on the `hub`'s state. An update that still fits
/// stays as it is, and any other is reapplied under new IDs. An edit that writes inside a rejected
/// one is rejected too, except that one in the copy of a rejected move goes to the source. A
/// removal and its undo are left out if the hub lacks both.
Rebased rebase(crdt::Doc& before, std::unique_ptr<crdt::Doc> hub, Queue queue,
               const RebaseOptions& options);

}  // namespace syncline::sync

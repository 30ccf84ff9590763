// RivalMerges: merges a container that an edit creates into its rival, which another client has
// created under the same key. Yjs would keep only one of the two.
#pragma once

#include <deque>
#include <memory>
#include <set>
#include <vector>

#include "sync/recovery/document_pair.hpp"
#include "sync/recovery/undone_edits.hpp"

namespace syncline::sync {

/// Sees the edits of one rebase in their order. Identity.
class RivalMerges {
 public:
  /// `docs` and `undone` must outlive it.
  RivalMerges(const DocumentPair& docs, const UndoneEdits& undone, const Queue& queue);

  /// The tentative units of the whole queue.
  const crdt::IdSet& marked_units() const { return marks_.units; }
  /// Call it once, with all edits that will be reapplied.
  void note_removals(const std::vector<Outbox::Entry*>& edits);
  /// Call it before each of them.
  void begin_edit(const Outbox::Entry& entry) { initial_ = entry.tentative.units; }
  /// A creation does not merge if it would lose a member that its writer may not change. It then
  /// replaces the rival, and the hub rejects that with its reason.
  std::vector<crdt::Alias> yield(crdt::ID ours, crdt::SharedType& rival, bool was_deleted);
  /// The initial content that has yielded to deleted content of a rival.
  const crdt::IdSet& dropped() const { return dropped_; }

 private:
  /// Lets the rival's content also stand for `removed_defaults_`, so that later edits delete it,
  /// and their undo does not double it.
  void add_deleted_defaults(crdt::ID ours, crdt::SharedType& rival,
                            std::vector<crdt::Alias>& aliases);
  /// Whether `alias` yields a member that its writer may not change. An equal value is no change,
  /// so it counts only if the rules also forbid replacing `rival`.
  bool loses_claim(const crdt::Alias& alias, const crdt::Doc& source,
                   const crdt::SharedType& rival) const;
  /// Returns the old document after the edit that made `unit`. Call it in the order of the queue.
  const crdt::Doc& as_created(crdt::ID unit);

  const DocumentPair& docs_;
  const UndoneEdits& undone_;
  crdt::Tentative marks_;
  /// The marked units of the edit that is being reapplied.
  crdt::IdSet initial_;
  /// The marked units that later edits remove. Without strict defaults, only those that an undo
  /// restores.
  crdt::IdSet removed_defaults_;
  /// The containers that creations have met.
  std::set<crdt::ID> rivals_;
  crdt::IdSet dropped_;
  /// The state of as_created().
  std::unique_ptr<crdt::Doc> replayed_;
  std::deque<SharedBytes> unreplayed_;
};

}  // namespace syncline::sync

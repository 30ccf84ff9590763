// UndoneEdits: the queued removals and overwrites that were undone before they reached the hub.
//
// An undo inserts copies. Sending both edits would replace a record by its old content, without
// other users' later work. docs/internals/decisions/0105-undo-across-rebuilds.md has the rules.
#pragma once

#include <map>
#include <vector>

#include "crdt/id_map.hpp"
#include "sync/queue/outbox.hpp"

namespace syncline::sync {

/// Whether an undo, which a hub with these `clocks` lacks, restores what a queued edit deletes.
bool has_undone_edit(const Queue& queue, const crdt::StateVector& clocks);
/// Whether sending the undone edits in `queue` as they are might erase other clients' work. `doc`
/// has applied the queue, and has every unit of the `hub`'s state.
bool endangers_others(const Queue& queue, const crdt::Doc& doc, const crdt::Doc& hub);

/// Whether the hub's `update` sets a member that `doc` has set and removed beyond the hub's
/// `clocks`. Yjs may let that tombstone win.
bool meets_unsent_tombstone(const crdt::Update& update, const crdt::Doc& doc,
                            const crdt::StateVector& clocks);
/// The same for a queued `update`, which `before` has applied, and a value that only the `hub` has.
bool buries_unseen_value(const crdt::Update& update, const crdt::Doc& before, const crdt::Doc& hub);

/// Value type. All IDs are those of the old document.
struct UndoneEdits {
  /// The units whose deletion is left out.
  crdt::IdSet spared;
  /// Those of them that no later edit deletes through their copies.
  crdt::IdSet surviving;
  /// The units that are not made: values that the undone edits put in the place of those.
  crdt::IdSet withdrawn;
  /// The copies that are not made, since their sources stand for them.
  crdt::IdSet copies;
  /// The same by their first copy, each with the source that is no such copy itself.
  std::map<crdt::ID, crdt::Restoration> restorations;

  /// Whether some part of `update` is left out, and whether all of it is.
  bool changes(const crdt::Update& update) const;
  bool cancels(const crdt::Update& update) const;
  /// Returns the restorations among the units of `update`.
  std::vector<crdt::Restoration> restorations_in(const crdt::Update& update) const;
  /// Returns the parts of `range` as copies of their sources. Any other unit is its own source.
  std::vector<crdt::Restoration> sources_of(const crdt::IdRange& range) const;
  crdt::IdSet sources_of(const crdt::IdSet& units) const;
  /// Returns the `copies` of these units.
  crdt::IdSet copies_of(const crdt::IdSet& sources) const;
};

/// `before` has applied `queue`, and `ids` leads from there to the `hub`'s state.
UndoneEdits find_undone(const Queue& queue, const crdt::Doc& before, const crdt::Doc& hub,
                        const crdt::IdMap& ids, bool crosses_restore);

}  // namespace syncline::sync

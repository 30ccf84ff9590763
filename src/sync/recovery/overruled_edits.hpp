// Finds the queued edits that replace or remove a value which a restore has undone.
//
// Reapplying such an edit would miss the restored value, so its author gets a report instead.
// clients/js/src/recovery/overruled_edits.ts has the same rules.
#pragma once

#include <optional>

#include "crdt/inspect.hpp"
#include "crdt/reapply.hpp"

namespace syncline::sync {

/// Sees the updates of one rebase across a restore in their order, each before it is reapplied.
class OverruledEdits {
 public:
  /// `before` has applied the updates, and `reapplier` makes them in `doc`. `known`: the old units
  /// that the hub had. All four must outlive this.
  OverruledEdits(const crdt::Doc& before, const crdt::Doc& doc, const crdt::Reapplier& reapplier,
                 const crdt::StateVector& known)
      : before_(before), doc_(doc), reapplier_(reapplier), known_(known) {}

  /// Returns whether `update` replaces a list element that the restore has removed, or removes a
  /// member that now has another value. The caller must then reject it. `marks`: its tentative
  /// units.
  bool overrules(const crdt::Update& update, const crdt::IdSet& marks);

 private:
  bool replaces_undone(const crdt::Struct& item) const;
  /// Whether `deletes` remove the member of `old`, but miss its value in `doc_`. `reached` has
  /// their new IDs.
  bool misses_member(const crdt::UnitView& old, const crdt::IdSet& deletes,
                     const crdt::IdSet& reached) const;
  /// Returns the live value that `doc_` has in the place of `member`.
  std::optional<crdt::UnitView> value_now(const crdt::UnitView& member) const;
  /// Returns the type of `doc_` that stands for the parent of `old`, if that is live.
  std::optional<crdt::TypeView> parent_now(const crdt::UnitView& old) const;

  const crdt::Doc& before_;
  const crdt::Doc& doc_;
  const crdt::Reapplier& reapplier_;
  const crdt::StateVector& known_;
  /// The tentative units of the overruled edits.
  crdt::IdSet replacements_;
};

}  // namespace syncline::sync

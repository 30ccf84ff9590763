// EditChecks: finds what keeps a queued edit from being sent as it was made. No check changes
// anything.
#pragma once

#include <optional>
#include <span>

#include "sync/recovery/absent_units.hpp"
#include "sync/recovery/undone_edits.hpp"

namespace syncline::sync {

/// Its arguments must outlive it.
class EditChecks {
 public:
  EditChecks(const DocumentPair& docs, const AbsentUnits& absent, const UndoneEdits& undone)
      : docs_(docs), absent_(absent), undone_(undone) {}

  /// Whether the edit can be sent as it is. `follows_misfit`: an earlier one cannot.
  bool fits(const Outbox::Entry& entry, const crdt::Update& update, bool follows_misfit) const;
  /// Whether the hub lacks the edit, and would reject it: its writer may not write, or it writes
  /// inside a rejected edit, or moves an element of a rejected move on.
  bool would_be_rejected(const crdt::Update& update) const;
  /// For an edit beside a rejected one that the hub has, but has not answered: the units that its
  /// state shows as left out. Nullopt for any other edit.
  std::optional<crdt::IdSet> left_out_by_hub(const Outbox::Entry& entry,
                                             const crdt::Update& update) const;
  /// Whether the hub lacks a move whose source is gone or has changed. REQUIRES: a reapplier.
  bool has_outdated_move(const crdt::Update& update, std::span<const crdt::Move> moves) const;
  /// Whether `update` deletes something that the hub had kept, and that the new view may hide.
  /// Reapplying such a deletion would do nothing.
  bool deletes_masked(const crdt::Update& update, const crdt::IdMap& ids) const;
  /// A restore undoes such an edit without a report, as if it had been acknowledged.
  bool precedes_restore(const crdt::Update& update) const;

 private:
  /// Whether the hub has this queue under derived IDs, as after the restore of a data file. Those
  /// count from the hub's clocks, so no further update may keep its IDs.
  bool was_reapplied(const crdt::Update& update) const;

  const DocumentPair& docs_;
  const AbsentUnits& absent_;
  const UndoneEdits& undone_;
};

}  // namespace syncline::sync

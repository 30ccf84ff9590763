// UndoHistory: undo and redo of this program's own changes to a data object.
//
//     syncline::UndoHistory history(board);
//     board["title"] = "Plan B";
//     history.undo();
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>

#include "syncline/data_object.hpp"

namespace syncline {

struct UndoHistoryOptions {
  /// Changes that follow each other within this time are one step. With 0, each transaction is.
  std::chrono::milliseconds capture_timeout{500};
  /// A further step drops the oldest one. 0 means no limit.
  std::size_t steps_max = 0;
};

/// Records local changes from its construction on. Undoing a step leaves other clients' changes in
/// place, as Yjs's UndoManager does. An undo is an ordinary write: observers receive it, and the
/// hub may reject it.
///
/// The history is kept in memory. A rejected write leaves it, and the other steps stay. It is
/// cleared by a compaction, and when a partial copy gets another part of the object.
///
/// Thread: as DataObject. Copies share one history.
class UndoHistory {
 public:
  /// Records the changes of all roots.
  explicit UndoHistory(const DataObject& object, UndoHistoryOptions options = {});
  /// Records the changes inside the map, list, live text or XML that is at `scope` now, or inside a
  /// root. A string becomes a live text. Throws kNotFound, or kSchema for another plain value.
  explicit UndoHistory(const Node& scope, UndoHistoryOptions options = {});
  UndoHistory(const UndoHistory&) = default;
  UndoHistory& operator=(const UndoHistory&) = default;

  /// Reverts the last step, and returns false if there was nothing to revert. Throws kConflict
  /// "inside" in a transaction, and otherwise what a write throws.
  bool undo() const;
  /// Repeats the step that was undone last. A new change discards all undone steps.
  bool redo() const;
  bool can_undo() const;
  bool can_redo() const;
  /// Makes the next change start a new step.
  void end_step() const;
  /// Forgets all steps.
  void clear() const;
  /// Calls `callback` when a step was added, undone or redone, or the history was cleared: the time
  /// to update a menu from can_undo() and can_redo(). It runs after the object's observers.
  Handle on_change(Callback<void()> callback) const;

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace syncline

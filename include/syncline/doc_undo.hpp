// Undo and redo for a syncline::doc::Doc. Include syncline/doc.hpp.
#pragma once

#include <chrono>
#include <memory>
#include <vector>

#include "syncline/doc_types.hpp"

namespace syncline::doc {

struct UndoOptions {
  /// Changes that follow each other within this time are one step. With 0, each transaction is.
  std::chrono::milliseconds capture_timeout{500};
  /// Only transactions with one of these origins are recorded. Null is a transaction without one.
  std::vector<Value> origins = std::vector<Value>(1);
};

/// Y.UndoManager. It records local changes, never applied updates, and undoing a step leaves other
/// changes in place. Movable. Calls throw kGone once the document is destroyed. Thread: as its Doc.
class UndoManager {
 public:
  /// Records changes of these types and of all types in them. Throws kMalformed unless there is at
  /// least one and all belong to one document.
  explicit UndoManager(const std::vector<SharedType>& scope, UndoOptions options = {});
  explicit UndoManager(const SharedType& scope, UndoOptions options = {});
  ~UndoManager();
  UndoManager(UndoManager&& other) noexcept;
  UndoManager& operator=(UndoManager&& other) noexcept;

  /// Reverts the last step, and returns false if there was nothing to revert. Throws kConflict
  /// "inside" in a transaction.
  bool undo();
  /// Repeats the step that was undone last. A new change discards all undone steps.
  bool redo();
  bool can_undo() const;
  bool can_redo() const;
  /// Makes the next change start a new step.
  void end_step();
  void clear();

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace syncline::doc

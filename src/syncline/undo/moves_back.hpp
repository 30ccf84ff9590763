// MovesBack: makes the undo of a step move its records back, with other users' later edits.
//
// The engine restores each source as it was, and deletes its copy. This class then repeats in the
// restored record what has changed in the copy since the step.
#pragma once

#include <optional>
#include <vector>

#include "content/content_node.hpp"
#include "crdt/undo_manager.hpp"

namespace syncline {

/// For one step, inside the transaction that undoes it.
class MovesBack {
 public:
  /// Takes the moves out of `step` whose copy, or whose old list, another user has removed.
  MovesBack(crdt::Doc& doc, crdt::StackItem& step);

  /// Whether `run` is inside a copy that cannot go back.
  bool spares(const crdt::UndoneRun& run) const;
  /// Call it once the step is undone. Returns the moves that this has made.
  std::vector<crdt::Move> finish();

 private:
  /// A member that has changed since the step, or the whole record if `keys` is empty.
  struct LaterChange {
    std::vector<std::string> keys;
    /// Nullopt if it was removed.
    std::optional<content::ContentNode> value;
  };
  struct Record {
    crdt::ID source;
    crdt::ID copy;
    std::vector<LaterChange> changes;
  };

  bool can_restore(crdt::ID source) const;
  bool is_later_change(crdt::SharedType& holder, std::uint32_t item) const;
  bool has_later_change(crdt::SharedType& type) const;
  void collect(crdt::SharedType& type, std::vector<std::string>& keys, Record& record) const;
  static void repeat(LaterChange& change, crdt::SharedType& restored);

  crdt::Doc& doc_;
  const crdt::StackItem& step_;
  /// The step's insertions, and the units that stand for them.
  crdt::IdSet own_;
  crdt::IdSet spared_;
  std::vector<Record> records_;
};

}  // namespace syncline

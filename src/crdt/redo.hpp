// Redo: deleted items brought back, for undo.
//
// Nothing is ever undeleted: deletion wins over everything, in every replica. What undo brings back
// is a copy with new ids at the old place, and the old item remembers where its copy is. The old
// item's neighbours may be gone with their type, which came back as a copy too; then the copy goes
// between the copies of the neighbours. The order and the origins decide the bytes, and are those
// of Yjs.
//
// Where Yjs throws, since a copy was collected meanwhile, the item stays deleted here.
#pragma once

#include <functional>
#include <optional>
#include <unordered_set>

#include "crdt/engine.hpp"

namespace syncline::crdt {

/// Gives the new item `to` of `target` the content of `from` of `source`; a type's copy is empty.
/// Both engines may be the same.
void copy_content(const Engine& source, const Item& from, Engine& target, Item& to);

/// Puts a copy of the deleted `item` at `spot`, and notes it as that item's copy.
Ref copy_item(Engine& engine, RunningTransaction& transaction, Ref item, const Engine::Spot& spot);

/// Returns the unit that stands for `id`, after any number of undone deletions.
ID latest_copy(Doc& doc, ID id);

/// Collects the deleted unit `id` if it is kept for undo, so that nothing can bring it back.
void forget_deleted(Doc& doc, ID id);

/// What one step of an undo manager brings back. Valid during its transaction.
class Redo {
 public:
  /// What decides whether an item may come back.
  struct Rules {
    /// Items that come back in the same step.
    const std::unordered_set<Ref>& wanted;
    /// Whether a map entry goes away in the same step or was deleted by a step of the stacks, so
    /// that it does not stand in the way of an older one.
    std::function<bool(ID)> gives_way;
    bool ignore_remote_map_changes = false;
    /// If not null: the items that the step deletes. A value comes back over one of these, although
    /// concurrent values that lost stand between the two.
    const std::unordered_set<Ref>* undone = nullptr;
  };

  Redo(Engine& engine, RunningTransaction& transaction, Rules rules)
      : engine_(engine),
        store_(engine.store),
        transaction_(transaction),
        rules_(std::move(rules)) {}

  /// Puts a copy of a deleted item where it was, and copies of the types that held it first. False
  /// where something of others stands in the way, or its type is gone for good.
  bool bring_back(Ref item);

 private:
  /// The copy; kNone: it stays away.
  Ref copy(Ref item);
  std::optional<Engine::Spot> spot_of(Ref item, TypeIndex parent);
  /// The item, or the copy of it that is in a type; kNone: there is none.
  Ref copied_in(Ref item, TypeIndex parent);
  /// The item that begins with the copy of one. REQUIRES: it has one.
  Ref copy_of(Ref item) {
    const Unit copy = engine_.redone_of(item);
    return engine_.clean_start(transaction_, copy.client, copy.clock);
  }

  Engine& engine_;
  StructStore& store_;
  RunningTransaction& transaction_;
  Rules rules_;
};

}  // namespace syncline::crdt

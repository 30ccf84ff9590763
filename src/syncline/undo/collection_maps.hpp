// CollectionMaps: keeps the maps that the library has made for collections out of an undo history.
//
// Another user may be writing into such a map, so undoing its first entry leaves it in place.
#pragma once

#include <span>
#include <vector>

#include "crdt/undo_manager.hpp"
#include "object/live_object.hpp"

namespace syncline {

/// For one document. Thread: its object's executor.
class CollectionMaps {
 public:
  /// Takes the maps that a transaction has `made` out of its `step`.
  void leave_out(const crdt::Doc& doc, std::span<const object::LiveObject::NewCollection> made,
                 crdt::StackItem& step);
  /// Call it before `step` is undone. If that wrote the key or the parent of a map, and the map has
  /// no content from elsewhere, the map goes with the step.
  void give_way(const crdt::Doc& doc, crdt::StackItem& step) const;
  /// Continues on a rebuilt document.
  void carry_over(const crdt::Succession& succession);

 private:
  std::vector<crdt::ID> maps_;
};

}  // namespace syncline

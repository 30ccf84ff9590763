// SharedRecords: keeps undo from removing a record that is not this user's alone, once another user
// has written in it. That is a node with a given ID, or a record that resume() has put back.
// clients/js/src/writing/shared_records.ts does the same.
#pragma once

#include <set>
#include <span>

#include "base/function_ref.hpp"
#include "crdt/restoration.hpp"
#include "crdt/succession.hpp"
#include "crdt/undo_manager.hpp"

namespace syncline {

/// Takes the containers that `step` has made and that must stay out of it, with their content.
void spare_containers(const crdt::Doc& doc, crdt::StackItem& step,
                      FunctionRef<bool(crdt::ID)> stays);

/// For one document. Thread: its object's executor.
class SharedRecords {
 public:
  /// Call it for each local transaction, with its `step` and the shared records that it has `made`.
  void note(std::span<const crdt::ID> made, const crdt::StackItem& step);
  void note(const crdt::Restoration& restoration);
  /// Call it before `step` is undone. Takes the records in use, with their content, out of it.
  void spare(crdt::Doc& doc, crdt::StackItem& step) const;
  /// Continues on a rebuilt document.
  void carry_over(const crdt::Succession& succession);

 private:
  bool holds_foreign(const crdt::Doc& doc, crdt::ID type) const;

  std::set<crdt::ID> records_;
  std::set<crdt::ClientId> own_clients_;
};

}  // namespace syncline

// MovedIn: keeps the history of one part of an object from removing a record that was moved into
// that part. Such a history cannot put the record back.
// docs/internals/decisions/0139-reports-and-parts-beside-undo.md has the reasons.
#pragma once

#include <set>
#include <string>

#include "crdt/succession.hpp"
#include "crdt/undo_manager.hpp"

namespace syncline {

/// For one document. Thread: its object's executor.
class MovedIn {
 public:
  /// Call it at the end of each local transaction, while its removed content can still be read.
  /// The other half of a move may be in the transaction before.
  void note(crdt::Transaction& transaction, const crdt::SharedType& scope);
  /// Call it before `step` is undone. Takes the records out of it, with the containers around them.
  void spare(crdt::Doc& doc, crdt::StackItem& step) const;
  /// Continues on a rebuilt document.
  void carry_over(const crdt::Succession& succession);

 private:
  /// The halves of moves that one transaction may have made.
  struct Halves {
    crdt::IdSet inserted;
    /// The names of the containers that it has removed outside the scope, and of those inside them.
    std::set<std::string> removed;
    std::set<std::string> removed_inside;
  };

  void pair(const Halves& from, const Halves& to, const crdt::SharedType& scope);

  Halves previous_;
  std::set<crdt::ID> records_;
};

}  // namespace syncline

// Rollback: a copy of a document as it was before its open transaction.
//
// Items cannot be taken out of a document, and undoing a deletion would make new IDs, which the
// concurrent edits of other clients would miss. The copy has the same IDs as the original.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "crdt/doc.hpp"

namespace syncline::crdt {

/// A local transaction that keeps what it deletes until it ends. Thread: the document's.
class Rollback {
 public:
  /// Opens the transaction. REQUIRES: none is open; `doc` outlives this; close() is called.
  explicit Rollback(Doc& doc);
  Rollback(const Rollback&) = delete;
  Rollback& operator=(const Rollback&) = delete;

  /// Returns the copy, or null if the transaction has changed nothing. It has the same client ID,
  /// its pending updates, and all that undo needs. Takes as long as loading the document.
  std::unique_ptr<Doc> earlier_copy() const;
  /// Ends the transaction. Throws the first exception of its callbacks.
  void close();

 private:
  Doc& doc_;
  Transaction* open_ = nullptr;
  /// The earlier values that the document has dropped already.
  std::vector<std::pair<ID, Value>> overwritten_;
};

}  // namespace syncline::crdt

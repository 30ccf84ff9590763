// Rollback: a copy of a document as it was before its open transaction.
//
// Items cannot be taken out of a document, and undoing a deletion would make new IDs, which the
// concurrent edits of other clients would miss. The copy has the same IDs as the original.
#pragma once

#include <memory>

#include "crdt/doc.hpp"

namespace syncline::crdt {

/// While it lives, transactions keep what they delete until they end. Thread: the document's.
class Rollback {
 public:
  /// REQUIRES: no open transaction; `doc` outlives this.
  explicit Rollback(Doc& doc);
  ~Rollback();
  Rollback(const Rollback&) = delete;
  Rollback& operator=(const Rollback&) = delete;

  /// Returns the copy, or null if `open` has changed nothing. It has the same client ID and all
  /// that undo needs, but no pending updates. Takes as long as loading the document.
  std::unique_ptr<Doc> without(Transaction& open) const;

 private:
  Doc& doc_;
};

}  // namespace syncline::crdt

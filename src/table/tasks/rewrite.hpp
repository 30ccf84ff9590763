// Compactions of a stored object that also become its next version.
#pragma once

#include <string>
#include <vector>

#include "stored/object_state.hpp"

namespace syncline::table {

/// What an append needs to start the new incarnation.
struct Rewritten {
  stored::Head head;
  /// They precede the head, and have the sequence number `head.base_seq + 1`.
  std::vector<storage::Record> records;
  /// The sizes of the document as an update. Only without_history() sets them.
  std::size_t bytes_before = 0;
  std::size_t bytes_after = 0;
};

struct RewriteOptions {
  /// Of the version.
  std::string author;
  std::int64_t now_ms = 0;
  /// As Ports::object_bytes.
  std::size_t object_bytes = 0;
  stored::MemoryBudget* memory = nullptr;
};

/// Compacts the object, and makes that state the only version. Errors: as load_state().
Result<Rewritten> without_history(const storage::Stored& stored, const RewriteOptions& options,
                                  Random& random);

/// Compacts `backup` as the successor of `current`, which is the same object or a tombstone.
/// Clients then take all that `current` had beyond it for deleted, and reapply only their unsent
/// edits. Errors: as load_state().
Result<Rewritten> rolled_back(const storage::Stored& current, const stored::Head& current_head,
                              const storage::Stored& backup, const RewriteOptions& options,
                              Random& random);

}  // namespace syncline::table

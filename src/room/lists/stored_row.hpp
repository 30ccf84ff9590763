// Reads an object for a query without a room, for a caller who sees all of it. A storage may keep
// the result as the object's row: its small fields and its words (docs/internals/formats.md).
#pragma once

#include <optional>

#include "room/lists/query_row.hpp"
#include "stored/object_state.hpp"

namespace syncline::room {

struct UnloadedObject {
  /// For the storage.
  Bytes stored_row;
  /// Nullopt if only a room can give the answer, or its error.
  std::optional<QueryRow> row;
};

/// Returns nullopt for an object that is not small, or that cannot be loaded now.
std::optional<UnloadedObject> read_unloaded(const storage::Stored& stored,
                                            const query::Query& query, Random& random,
                                            stored::MemoryBudget* memory);

/// Returns nullopt if the row lacks a cell of `query`.
std::optional<QueryRow> read_stored_row(ByteView stored_row, const query::Query& query);

}  // namespace syncline::room

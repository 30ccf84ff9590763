// Reads an object for a query without a room, for a caller who sees all of it. A storage may keep
// the result as the object's row: its rights, small fields and words (docs/internals/formats.md).
#pragma once

#include <optional>

#include "room/lists/query_row.hpp"
#include "stored/object_state.hpp"

namespace syncline::room {

/// Returns only the fields that decide who may read the object.
stored::Head rights_of(stored::Head head);
/// Tells whether two encoded heads are the same. It is stored.
std::uint64_t hash_of_head(ByteView head);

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

/// A view of a row's bytes.
struct StoredRow {
  std::uint64_t head_hash = 0;
  /// The encoding of rights_of().
  ByteView rights;
  ByteView fields;
  /// Only a search stores them.
  std::optional<std::string_view> words;

  /// Returns nullopt for no bytes, and for another format.
  static std::optional<StoredRow> read(ByteView bytes);
  /// Returns nullopt if it lacks a cell of `query`.
  std::optional<QueryRow> cells_of(const query::Query& query) const;
};

}  // namespace syncline::room

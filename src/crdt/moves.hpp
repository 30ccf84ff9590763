// Declared moves: a list element that one edit removes, and of which it inserts a copy.
// docs/internals/decisions/0098-declared-moves.md has the rules.
#pragma once

#include <memory>
#include <span>
#include <vector>

#include "crdt/doc.hpp"

namespace syncline::crdt {

struct Move {
  /// The source, which is a list element.
  ID from;
  /// The copy, which is an element or a member's value.
  ID to;

  friend bool operator==(const Move&, const Move&) = default;
};

void write_moves(encoding::Writer& writer, std::span<const Move> moves);
/// Fails the reader on malformed input.
std::vector<Move> read_moves(encoding::Reader& reader);

/// Returns one move for each chain of moves, from its first source to its last copy.
std::vector<Move> join_chains(std::span<const Move> moves);

/// Returns those of an update's `moves` that take a unit of `doc` to a copy that it lacks.
std::vector<Move> unapplied_moves(const Doc& doc, std::span<const Move> moves);

/// Whether the source of a move is gone from `doc`, or has changes that the mover lacked. `deletes`
/// is the delete set of the mover's update, which names all that its source held.
bool has_outdated_source(const Doc& doc, std::span<const Move> moves, const DeleteSet& deletes);

/// Returns a document with the copies that `update` makes for `moves`, under their own IDs.
std::unique_ptr<Doc> copies_in(const Update& update, std::span<const Move> moves);

}  // namespace syncline::crdt

// Finds the declared moves that only change the order of a list. They remove nothing inside their
// elements, and those keep their creators.
#pragma once

#include <span>
#include <vector>

#include "access/verdict.hpp"
#include "crdt/moves.hpp"

namespace syncline::room {

struct EqualMoves {
  crdt::IdSet sources;
  /// The elements, and all members and elements in them, each with its copy.
  std::vector<crdt::Move> units;
};

/// Returns those of `moves` whose copy is in the list of its source, and equals that. REQUIRES:
/// `doc` has all that `update` depends on, and `moves` are unapplied_moves().
EqualMoves find_equal_moves(const crdt::Update& update, const crdt::Doc& doc,
                            const access::Authors& authors, std::span<const crdt::Move> moves);

}  // namespace syncline::room

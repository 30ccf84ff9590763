// Maps the copy that a rejected move has made onto its source, so that the mover's later edits go
// there.
#pragma once

#include <vector>

#include "crdt/reapply.hpp"

namespace syncline::crdt {

/// Returns the aliases from the units of the copy `move.to` in `copies` to those of the source
/// `move.from` in `doc`. `had`: the units of `doc` that the mover had. An element or character
/// gets one only if its place is certain. REQUIRES: the source is live.
std::vector<Alias> source_aliases(Doc& copies, Doc& doc, Move move, const IdSet& had);

}  // namespace syncline::crdt

// Finds the records of a map that an update makes change places, without their hidden members.
//
// An assignment edits a record member by member. So a swap in a partial copy exchanges all that is
// visible, and leaves each hidden member with the other record's content.
#pragma once

#include <vector>

#include "access/blind_writes.hpp"

namespace syncline::access {

/// Returns the indexes of the touches in records that exchange or rotate all their visible content,
/// if one of them has hidden parts. REQUIRES: the document as it was traced.
std::vector<std::size_t> find_blind_swaps(const PartialWrite& write, const Touches& touches);

}  // namespace syncline::access

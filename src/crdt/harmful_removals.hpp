// Of two concurrent values of a member, Yjs lets one win even if its writer has removed it again.
// docs/internals/decisions/0075-tentative-writes.md explains how containers are protected.
#pragma once

#include <vector>

#include "crdt/doc.hpp"

namespace syncline::crdt {

/// A client lists this ID among its tentative units if it reapplies an update that is rejected for
/// a harmful removal. Clients up to 0.5 would undo the whole edit, so the hub accepts theirs.
inline constexpr ID kReappliesMark{0, 1'000'000};

/// Finds the members where a removed value would win over a concurrent container, and one of the
/// two is a `tentative` unit of `update`. Returns their last values in `doc`.
std::vector<ID> harmful_removals(const Doc& doc, const Update& update, const IdSet& tentative);

}  // namespace syncline::crdt

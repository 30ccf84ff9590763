// Of two concurrent values of a member, Yjs lets one win even if its writer has removed it again.
// docs/internals/decisions/0075-tentative-writes.md explains how containers are protected.
#pragma once

#include <vector>

#include "crdt/doc.hpp"

namespace syncline::crdt {

/// Finds the members where a removed value would win over a concurrent container, and one of the
/// two is a `tentative` unit of `update`. Returns their last values in `doc`.
std::vector<ID> harmful_removals(const Doc& doc, const Update& update, const IdSet& tentative);

}  // namespace syncline::crdt

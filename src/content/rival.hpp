// Maps a tentative creation onto the container that another client created first.
// docs/internals/decisions/0075-tentative-writes.md has the rules.
#pragma once

#include <vector>

#include "content/engine_names.hpp"
#include "crdt/reapply.hpp"

namespace syncline::content {

/// Returns the units that yield to `rival`: the container `ours` of the document `before`, and the
/// parts of its initial content that the rival has too. Plain members and positions do not yield
/// to a rival that `was_deleted` by their writer, since they are newer.
std::vector<crdt::Alias> yield_to(SharedType& rival, const Doc& before, ID ours,
                                  const crdt::Tentative& marks, bool was_deleted);

}  // namespace syncline::content

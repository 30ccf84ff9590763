// Maps a tentative creation onto the container that another client created first.
// docs/internals/decisions/0075-tentative-writes.md has the rules.
#pragma once

#include <vector>

#include "content/engine_names.hpp"
#include "crdt/reapply.hpp"

namespace syncline::content {

struct Yielded {
  std::vector<crdt::Alias> aliases;
  /// The units whose counterparts the rival has deleted. They may have differed, so the writer must
  /// get a report.
  crdt::IdSet dropped;
};

/// Returns the units that yield to `rival`: the container `ours` of the document `before`, and the
/// parts of its initial content that the rival has too. Plain members and positions do not yield
/// to a rival that `was_deleted` by their writer, since they are newer. Only the `initial`
/// units, which the creating edit has marked, also yield to deleted content.
Yielded yield_to(SharedType& rival, const Doc& before, ID ours, const crdt::Tentative& marks,
                 const crdt::IdSet& initial, bool was_deleted);

}  // namespace syncline::content

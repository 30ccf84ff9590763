// Marks in Change::context that name the list elements on a rejected edit's path, so that the edit
// is reapplied to the same record after others have moved it.
#pragma once

#include "content/tree.hpp"

namespace syncline::object {

/// Returns the mark of `record`, which is the list element at the first `depth` steps of a path.
Value mark_record(crdt::SharedType& record, std::size_t depth);
/// Adds a mark to a change, in front of those of deeper elements.
void add_record_mark(Change& change, const Value& mark);

/// Whether two changes are at one path of one record, whatever indexes that has in each.
bool is_same_target(const Change& a, const Change& b);
/// Returns the path that `change` has now. Error: kNotFound if a record on it is gone.
Result<Path> path_now(const Change& change, const content::Tree& tree);

}  // namespace syncline::object

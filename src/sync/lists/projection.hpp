// Selects the paths of a list's entry from a copy, as the hub does.
#pragma once

#include <string>
#include <vector>

#include "access/patterns.hpp"
#include "crdt/doc.hpp"

namespace syncline::sync {

using Patterns = std::vector<access::Pattern>;

/// Reads a list of paths, and leaves out those of other roots than "data". Errors: kMalformed.
Result<Patterns> data_patterns(const Value& paths);
/// Whether a copy with the paths `only`, which may be null, has all that `pattern` selects.
bool covers(const Value& only, const access::Pattern& pattern);

/// Returns the selected parts of an object, and the containers that lead to them.
Value project(const Value& object, const Patterns& patterns);
/// The same for the root "data". It converts only the members that a pattern reaches.
Value project(crdt::Doc& doc, const Patterns& patterns);
/// Returns the members of both. `over` decides where both have one that is no object.
Value overlaid(Value under, const Value& over);

}  // namespace syncline::sync

// Finds the paths at which two histories of one object meet, for the conflict hook.
#pragma once

#include <optional>
#include <vector>

#include "content/tree.hpp"
#include "crdt/types.hpp"
#include "syncline/changes.hpp"
#include "syncline/path.hpp"
#include "syncline/value.hpp"

namespace syncline::object {

/// Whether `inner` is `outer` or lies below it.
bool is_within(const Path& inner, const Path& outer);

/// The places that both sets of changes touch: the shorter path of each two that are one within the
/// other, sorted, none within another. REQUIRES: net changes (net_changes.hpp) of the same tree.
std::vector<Path> common_places(const Changes& ours, const Changes& theirs);

/// What is there; nullopt for nothing. REQUIRES: a map.
std::optional<Value> value_at(crdt::SharedType& root, const Path& path);

}  // namespace syncline::object

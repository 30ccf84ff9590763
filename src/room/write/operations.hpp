// Runs the operations of an edit on the JSON of a root. docs/guides/conditional-writes.md describes
// them for users.
#pragma once

#include <span>

#include "content/budget.hpp"
#include "room/write/edits.hpp"

namespace syncline::room {

/// Runs `ops` in the open transaction, until one fails. One failing operation of a released kind
/// changes nothing; otherwise the caller must discard the changes. Errors name the operation.
Result<void> run_operations(crdt::SharedType& root, std::span<const bus::EditOp> ops,
                            const EditOptions& options);

/// Errors: kMalformed.
Result<Path> path_of(const std::string& pointer);

/// Fails if the JSON of `element` would take too much memory.
Result<void> check_json_size(const crdt::Element& element, std::uint64_t memory_max,
                             const content::Size& costs);

}  // namespace syncline::room

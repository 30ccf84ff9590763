// Finds a schema violation in an update without applying it, since taking an update back costs as
// much as loading the document.
#pragma once

#include <optional>

#include "crdt/doc.hpp"
#include "crdt/update.hpp"
#include "schema/schema.hpp"

namespace syncline::object {

/// Returns what a SchemaGuard of `doc` would find after `update`, if the update only sets members
/// to plain values, and one of them is invalid whatever the other members are. Otherwise it returns
/// nullopt, and the update may still be invalid.
std::optional<schema::Violation> find_invalid_member(const schema::Schema& schema,
                                                     const crdt::Update& update, crdt::Doc& doc);

}  // namespace syncline::object

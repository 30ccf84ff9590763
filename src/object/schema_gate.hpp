// Rejects an invalid insertion before it is made, since taking it back would reload the document.
#pragma once

#include <string>

#include "content/tree.hpp"
#include "schema/schema.hpp"

namespace syncline::object {

/// Returns `places` with a check of insertions below `root`. It fails with the error that the
/// SchemaGuard would find afterwards, and leaves to the guard what depends on other values.
/// REQUIRES: the edit is a whole transaction, and the referenced arguments outlive the gate.
content::Tree::Gate schema_gate(content::Tree::Gate places, const schema::Schema& schema,
                                crdt::SharedType& root, const std::string& url);

}  // namespace syncline::object

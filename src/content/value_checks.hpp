// Checks a plain value before a tree stores it.
#pragma once

#include "content/equal_parts.hpp"
#include "content/tree.hpp"

namespace syncline::content {

/// Whether `value`, put at `path`, keeps to the limits and to what Yjs stores there.
Result<void> check_storable(const Value& value, Path& path, bool in_list,
                            const EqualParts& skipped = {});

/// Whether `value` reads back as it is, whichever kinds it is stored with.
bool is_ordinary_json(const Value& value);

/// Whether wire_value() would return an equal value: it has only UTF-8, and no name repeats.
bool is_wire_value(const Value& value, const EqualParts& skipped);

}  // namespace syncline::content

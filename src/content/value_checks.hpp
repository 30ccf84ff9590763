// Checks a plain value before a tree stores it.
#pragma once

#include "content/tree.hpp"

namespace syncline::content {

/// Whether `value`, put at `path`, keeps to the limits and to what Yjs stores there.
Result<void> check_storable(const Value& value, Path& path, bool in_list);

/// Whether `value` reads back as it is, whichever kinds it is stored with.
bool is_ordinary_json(const Value& value);

/// Whether wire_value() is sure to return an equal value: it has only UTF-8, and the names of each
/// object ascend, as those of a std::map do.
bool is_sorted_utf8(const Value& value);

}  // namespace syncline::content

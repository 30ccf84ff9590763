// Checks that a written value fits into one message.
#pragma once

#include "content/equal_parts.hpp"
#include "content/tree.hpp"

namespace syncline::object {

/// Fails with kTooLarge if assigning `value` at `path` writes a string or binary of over `most`
/// bytes at once.
Result<void> check_value_size(const content::Tree& tree, const Path& path, const Value& value,
                              std::size_t most, const content::EqualParts& skipped = {});

}  // namespace syncline::object

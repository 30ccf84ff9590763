// The words and errors for a path that leads nowhere, or to a value of another kind.
#pragma once

#include <string>

#include "content/tree.hpp"

namespace syncline::content {

/// Returns "a number", "a live text" and so on.
const char* describe(const Value& value);
/// The same for a value that would be assigned, and so is not stored as one value yet.
const char* describe_new(const Value& value);

/// The error for a path that led nowhere.
Error nowhere(const Found& found, const Path& asked);
Error past_the_end(const Path& list, std::size_t size, const std::string& asked);

}  // namespace syncline::content

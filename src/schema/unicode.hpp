// The Unicode properties that \p{…} can name in a pattern.
#pragma once

#include <optional>
#include <string_view>

#include "schema/pattern.hpp"

namespace syncline::schema {

/// Returns the code points with a general category ("L", "gc=Lu"), a script ("Script=Greek", or
/// "Greek" as in Rust) or a binary property ("Emoji"); nullopt if the table lacks the name.
std::optional<CodePoints> unicode_property(std::string_view name);

}  // namespace syncline::schema

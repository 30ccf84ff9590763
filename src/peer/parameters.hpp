// Reads the parameters of commands and calls.
#pragma once

#include <string>
#include <string_view>

#include "syncline/value.hpp"

namespace syncline::peer {

/// Returns "" if there is no such string.
inline std::string text_parameter(const Value& parameters, std::string_view name) {
  const Value* const value = parameters.find(name);
  return value != nullptr && value->is_string() ? value->string() : "";
}

}  // namespace syncline::peer

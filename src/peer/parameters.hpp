// Reads the parameters of commands and calls.
#pragma once

#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "encoding/json.hpp"
#include "syncline/value.hpp"

namespace syncline::peer {

/// Returns "" if there is no such string.
inline std::string text_parameter(const Value& parameters, std::string_view name) {
  const Value* const value = parameters.find(name);
  return value != nullptr && value->is_string() ? value->string() : "";
}

/// Returns false if there is none. Error: kMalformed.
inline Result<bool> flag_parameter(const Value& parameters, std::string_view name) {
  const Value* const value = parameters.find(name);
  if (value == nullptr || value->is_null()) return false;
  if (*value == Value(true) || *value == Value(false)) return *value == Value(true);
  return Error(Code::kMalformed, "invalid " + std::string(name) + ": expected true or false");
}

/// A misspelt parameter must not look like success. Error: kMalformed.
inline Result<void> check_parameter_names(const Value& parameters,
                                          std::initializer_list<std::string_view> names) {
  if (!parameters.is_object()) return Error(Code::kMalformed, "expected an object of parameters");
  for (const auto& [name, value] : parameters.members())
    if (std::ranges::find(names, name) == names.end())
      return Error(Code::kMalformed, "unknown parameter " + encoding::write_json_short(name));
  return {};
}

}  // namespace syncline::peer

// Reads the members of a table's row. One that is missing, or has another type, reads as empty.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "syncline/value.hpp"

namespace syncline::sync {

inline Value field_in(const Value& row, std::string_view name) {
  const Value* const field = row.find(name);
  return field != nullptr ? *field : Value();
}

inline std::string text_in(const Value& row, std::string_view name) {
  const Value field = field_in(row, name);
  return field.is_string() ? field.string() : std::string();
}

inline Value::Binary bytes_in(const Value& row, std::string_view name) {
  const Value field = field_in(row, name);
  return field.kind() == Value::Kind::kBinary ? field.binary() : Value::Binary();
}

/// For counts and times, which are never negative.
inline std::int64_t number_in(const Value& row, std::string_view name) {
  const Value field = field_in(row, name);
  const bool is_valid = field.is_number() && field.number() >= 0 && field.number() < 0x1p53;
  return is_valid ? static_cast<std::int64_t>(field.number()) : 0;
}

inline bool flag_in(const Value& row, std::string_view name) {
  return field_in(row, name) == Value(true);
}

}  // namespace syncline::sync

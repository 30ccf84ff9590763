// Values as JSON Schema sees them: their types, numbers, lengths and duplicates.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "schema/work.hpp"
#include "syncline/value.hpp"

namespace syncline::schema {

/// Returns one of TypeBits, or 0 for a value that JSON cannot express.
std::uint8_t type_of(const Value& value);
/// Names TypeBits for a message: "a string or null".
std::string types_text(std::uint8_t bits);

/// REQUIRES: a number or a BigInt.
double number_of(const Value& value);
/// Exactly, or as exactly as binary fractions allow: 0.3 is a multiple of 0.1.
bool is_multiple(const Value& value, double divisor);

std::size_t code_points(const std::string& text);

/// Returns the indexes of two equal items, in O(n log n). Numbers compare by value and objects
/// regardless of member order. The result means nothing once `work` is exhausted.
std::optional<std::pair<std::size_t, std::size_t>> find_duplicate(const Value::Array& items,
                                                                  Work& work);

}  // namespace syncline::schema

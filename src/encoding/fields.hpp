// Validates the fields of settings. `where` names a field in errors, such as "limits.connections".
// All errors are kMalformed.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/rate.hpp"
#include "base/result.hpp"
#include "syncline/value.hpp"

namespace syncline::encoding {

/// The error for a field whose `value` is not the `expected` kind. It shows the value.
Error invalid_field(const std::string& where, const Value& value, const std::string& expected);

/// Checks that `value` is an object with only `known` fields.
Result<void> check_fields(const Value& value, const std::string& where,
                          const std::vector<std::string_view>& known);

Result<std::uint64_t> read_whole_number(const Value& value, const std::string& where,
                                        std::uint64_t min, std::uint64_t max);

/// Reads `{"limit": NUMBER, "seconds": NUMBER}`.
Result<Rate> read_rate(const Value& value, const std::string& where);

/// Reads one string, or a list of them. Neither may be empty.
Result<std::vector<std::string>> read_strings(const Value& value, const std::string& where);

}  // namespace syncline::encoding

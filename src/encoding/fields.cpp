#include "encoding/fields.hpp"

#include <algorithm>
#include <cmath>

#include "encoding/json.hpp"

namespace syncline::encoding {

Error invalid_field(const std::string& where, const Value& value, const std::string& expected) {
  return {Code::kMalformed,
          where + ": invalid value " + write_json_short(value) + ": expected " + expected};
}

Result<void> check_fields(const Value& value, const std::string& where,
                          const std::vector<std::string_view>& known) {
  if (!value.is_object()) return Error(Code::kMalformed, where + ": expected a JSON object");
  for (const auto& [name, member] : value.members()) {
    if (std::ranges::find(known, name) != known.end()) continue;
    std::string message = where + ": unknown field " + write_json_short(name) + ": expected ";
    for (const std::string_view& field : known) {
      if (&field != &known.front()) message += &field == &known.back() ? " or " : ", ";
      message += field;
    }
    return Error(Code::kMalformed, message);
  }
  return {};
}

Result<std::uint64_t> read_whole_number(const Value& value, const std::string& where,
                                        std::uint64_t min, std::uint64_t max) {
  const double number = value.is_number() ? value.number() : -1;
  if (number >= static_cast<double>(min) && number <= static_cast<double>(max) &&
      number == std::floor(number))
    return static_cast<std::uint64_t>(number);
  return invalid_field(where, value,
                       "a whole number from " + std::to_string(min) + " to " + std::to_string(max));
}

Result<Rate> read_rate(const Value& value, const std::string& where) {
  constexpr std::uint64_t kLimitMax = 1'000'000'000'000;
  constexpr std::uint64_t kSecondsMax = std::uint64_t{31} * 24 * 3600;
  if (!value.is_object() || value.members().size() != 2 || value.find("limit") == nullptr ||
      value.find("seconds") == nullptr)
    return invalid_field(where, value, R"({"limit": NUMBER, "seconds": NUMBER})");
  SYNCLINE_TRY_ASSIGN(limit,
                      read_whole_number(*value.find("limit"), where + ".limit", 1, kLimitMax));
  SYNCLINE_TRY_ASSIGN(
      seconds, read_whole_number(*value.find("seconds"), where + ".seconds", 1, kSecondsMax));
  return Rate{limit, std::chrono::seconds(seconds)};
}

Result<std::vector<std::string>> read_strings(const Value& value, const std::string& where) {
  const Value::Array items = value.is_array() ? value.items() : Value::Array(1, value);
  std::vector<std::string> strings;
  for (const Value& item : items)
    if (item.is_string() && !item.string().empty()) strings.push_back(item.string());
  if (strings.empty() || strings.size() != items.size())
    return invalid_field(where, value, "a non-empty string, or a list of them");
  return strings;
}

}  // namespace syncline::encoding

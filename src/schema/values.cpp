#include "schema/values.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <limits>
#include <vector>

#include "base/bytes.hpp"
#include "encoding/json.hpp"
#include "schema/node.hpp"

namespace syncline::schema {
namespace {

/// How often sorting `count` items compares each of them.
std::size_t sort_depth(std::size_t count) {
  return static_cast<std::size_t>(std::numeric_limits<std::size_t>::digits -
                                  std::countl_zero(count));
}

void append_bytes(char tag, std::string_view bytes, std::string& key, Work& work) {
  if (!work.read(kCopySteps * bytes.size())) return;
  key.append(1, tag).append(std::to_string(bytes.size())).append(":").append(bytes);
}

/// Appends an encoding of `value` that is the same exactly for equal values.
void append_key(const Value& value, std::string& key, Work& work) {
  if (!work.step(kCopySteps)) return;
  if (value.is_string()) {
    append_bytes('s', value.string(), key, work);
  } else if (value.kind() == Value::Kind::kBinary) {
    append_bytes('b', text_of(value.binary()), key, work);
  } else if (value.is_array()) {
    key += '[';
    for (const Value& item : value.items()) append_key(item, key, work);
    key += ']';
  } else if (value.is_object()) {
    std::vector<const Value::Member*> members;
    for (const Value::Member& member : value.members()) members.push_back(&member);
    if (!work.step(members.size() * sort_depth(members.size()))) return;
    std::ranges::sort(members, [](const auto* a, const auto* b) { return a->first < b->first; });
    key += '{';
    for (const Value::Member* member : members) {
      append_bytes('s', member->first, key, work);
      append_key(member->second, key, work);
    }
    key += '}';
  } else if (!value.is_number()) {
    key += value.to_json();
  } else if (type_of(value) == kIntegerType && value.number() >= -0x1p63 &&
             value.number() < 0x1p63) {
    // All digits, as a BigInt of this value has them.
    key += std::to_string(static_cast<std::int64_t>(value.number()));
  } else {
    key.append("d").append(encoding::write_number(value.number()));
  }
  key += ',';
}

}  // namespace

std::uint8_t type_of(const Value& value) {
  switch (value.kind()) {
    case Value::Kind::kNull:
      return kNullType;
    case Value::Kind::kBool:
      return kBooleanType;
    case Value::Kind::kNumber:
      if (!std::isfinite(value.number())) return 0;
      return value.number() == std::trunc(value.number()) ? kIntegerType : kNumberType;
    case Value::Kind::kBigInt:
      return kIntegerType;
    case Value::Kind::kString:
      return kStringType;
    case Value::Kind::kArray:
      return kArrayType;
    case Value::Kind::kObject:
      return kObjectType;
    case Value::Kind::kUndefined:
    case Value::Kind::kBinary:
      break;
  }
  return 0;  // Nothing that JSON could say.
}

double number_of(const Value& value) {
  return value.is_number() ? value.number() : static_cast<double>(value.bigint().value);
}

std::string types_text(std::uint8_t bits) {
  if ((bits & kNumberType) != 0) bits &= static_cast<std::uint8_t>(~kIntegerType);
  std::string out;
  for (const auto& [bit, name] :
       {std::pair{kNullType, "null"}, std::pair{kBooleanType, "a boolean"},
        std::pair{kIntegerType, "an integer"}, std::pair{kNumberType, "a number"},
        std::pair{kStringType, "a string"}, std::pair{kArrayType, "an array"},
        std::pair{kObjectType, "an object"}})
    if ((bits & bit) != 0) out += (out.empty() ? "" : " or ") + std::string(name);
  return out.empty() ? "not JSON" : out;
}

bool is_multiple(const Value& value, double divisor) {
  const bool whole = divisor == std::trunc(divisor);
  if (value.kind() == Value::Kind::kBigInt && whole && divisor < 0x1p63)
    return value.bigint().value % static_cast<std::int64_t>(divisor) == 0;
  const double number = number_of(value);
  if (std::fmod(number, divisor) == 0) return true;
  const double quotient = number / divisor;
  if ((whole && number == std::trunc(number)) || !std::isfinite(quotient)) return false;
  constexpr double kUlps = 4 * std::numeric_limits<double>::epsilon();
  return std::abs(quotient - std::round(quotient)) <= kUlps * std::abs(quotient) &&
         std::round(quotient) != 0;
}

std::size_t code_points(const std::string& text) {
  return static_cast<std::size_t>(
      std::ranges::count_if(text, [](char c) { return !continues_character(c); }));
}

std::optional<std::pair<std::size_t, std::size_t>> find_duplicate(const Value::Array& items,
                                                                  Work& work) {
  const std::size_t depth = sort_depth(items.size());
  if (!work.step(items.size() * depth)) return std::nullopt;
  std::vector<std::pair<std::string, std::size_t>> keys(items.size());
  for (std::size_t i = 0; i < items.size(); ++i) {
    keys[i].second = i;
    append_key(items[i], keys[i].first, work);
    if (!work.read(keys[i].first.size() * depth)) return std::nullopt;
  }
  std::ranges::sort(keys);
  for (std::size_t i = 1; i < keys.size(); ++i)
    if (keys[i - 1].first == keys[i].first) return std::pair(keys[i - 1].second, keys[i].second);
  return std::nullopt;
}

}  // namespace syncline::schema

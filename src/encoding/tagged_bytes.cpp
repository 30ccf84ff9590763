#include "encoding/tagged_bytes.hpp"

#include <charconv>
#include <utility>

#include "encoding/base64.hpp"
#include "encoding/json.hpp"

namespace syncline::encoding {
namespace {

constexpr std::string_view kBytesTag = "$bytes";
constexpr std::string_view kBigIntTag = "$bigint";

/// Returns the only member of `value` that JSON shows, if it is a tag with any further "$".
Value::Member* tag_of(Value& value, Tags tags) {
  Value::Member* only = nullptr;
  for (Value::Member& member : value.members()) {
    if (member.second.is_undefined()) continue;
    if (std::exchange(only, &member) != nullptr) return nullptr;
  }
  const auto is_named = [only](std::string_view tag) {
    return only != nullptr && only->first.ends_with(tag) &&
           only->first.find_first_not_of('$') == only->first.size() - tag.size() + 1;
  };
  return is_named(kBytesTag) || (tags == Tags::kBytesAndBigInts && is_named(kBigIntTag)) ? only
                                                                                         : nullptr;
}

Result<Value> bytes_in(const Value& text) {
  Result<Bytes> bytes = from_base64(text.is_string() ? text.string() : "?");
  if (bytes.ok()) return Value(*std::move(bytes));
  return Error(Code::kMalformed,
               "invalid $bytes " + write_json_short(text) + ": expected base64 with padding");
}

Result<Value> bigint_in(const Value& text) {
  const std::string digits = text.is_string() ? text.string() : "";
  Value::BigInt number;
  const auto [end, error] =
      std::from_chars(digits.data(), digits.data() + digits.size(), number.value);
  if (error == std::errc() && end == digits.data() + digits.size()) return Value(number);
  return Error(Code::kMalformed, "invalid $bigint " + write_json_short(text) +
                                     ": expected a string with a signed 64-bit integer");
}

}  // namespace

void tag_bytes(Value& value, Tags tags) {
  if (value.kind() == Value::Kind::kBinary) {
    value = Value::object({{std::string(kBytesTag), to_base64(value.binary())}});
  } else if (value.kind() == Value::Kind::kBigInt && tags == Tags::kBytesAndBigInts) {
    value = Value::object({{std::string(kBigIntTag), std::to_string(value.bigint().value)}});
  } else if (value.is_array()) {
    for (Value& item : value.items()) tag_bytes(item, tags);
  } else if (value.is_object()) {
    if (Value::Member* const tag = tag_of(value, tags)) tag->first.insert(0, 1, '$');
    for (auto& [name, member] : value.members()) tag_bytes(member, tags);
  }
}

Result<void> untag_bytes(Value& value, Tags tags) {
  if (value.is_array())
    for (Value& item : value.items()) SYNCLINE_TRY(untag_bytes(item, tags));
  if (!value.is_object()) return {};
  Value::Member* const tag = tag_of(value, tags);
  if (tag != nullptr && !tag->first.starts_with("$$")) {
    SYNCLINE_TRY_ASSIGN(exact,
                        tag->first == kBytesTag ? bytes_in(tag->second) : bigint_in(tag->second));
    value = std::move(exact);
    return {};
  }
  if (tag != nullptr) tag->first.erase(0, 1);
  for (auto& [name, member] : value.members()) SYNCLINE_TRY(untag_bytes(member, tags));
  return {};
}

}  // namespace syncline::encoding

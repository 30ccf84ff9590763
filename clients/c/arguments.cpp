#include "arguments.hpp"

#include <algorithm>
#include <utility>

#include "base/hex.hpp"
#include "encoding/json.hpp"

namespace syncline::c {

void throw_invalid(std::string_view name, std::string_view why) {
  throw Error(Code::kMalformed, "invalid " + std::string(name) + ": " + std::string(why));
}

Value parsed(const char* json, const char* name) {
  required(json, name);
  try {
    return encoding::parse_json(json, encoding::LargeNumbers::kBigInt).take_or_throw();
  } catch (const Error& error) {
    throw_invalid(name, error.message());
  }
}

Value::Binary key_from_hex(std::string_view digits, const char* name) {
  const std::optional<Bytes> key = decode_hex(digits, 32);
  if (!key) throw_invalid(name, "expected 64 hexadecimal digits");
  return *key;
}

Options::Options(const char* json)
    : Options(json != nullptr ? parsed(json, "options") : Value::object(), "options") {}

Options::Options(Value members, const char* name) {
  if (!members.is_object()) throw_invalid(name, "expected a JSON object");
  unread_ = std::move(members).members();
}

void Options::reject_others() const {
  if (!unread_.empty())
    throw Error(Code::kMalformed,
                "unknown option \"" + unread_.front().first + "\": see syncline.h");
}

Value Options::take(std::string_view name) {
  const auto found = std::ranges::find(unread_, name, &Value::Member::first);
  if (found == unread_.end()) return {};
  Value value = std::move(found->second);
  unread_.erase(found);
  return value;
}

}  // namespace syncline::c

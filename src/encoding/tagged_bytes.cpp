#include "encoding/tagged_bytes.hpp"

#include <utility>

#include "encoding/base64.hpp"
#include "encoding/json.hpp"

namespace syncline::encoding {
namespace {

constexpr std::string_view kBytesTag = "$bytes";

/// Returns the only member of `value` that JSON shows, if it is the tag with any further "$".
Value::Member* tag_of(Value& value) {
  Value::Member* only = nullptr;
  for (Value::Member& member : value.members()) {
    if (member.second.is_undefined()) continue;
    if (std::exchange(only, &member) != nullptr) return nullptr;
  }
  const bool is_tag =
      only != nullptr && only->first.ends_with(kBytesTag) &&
      only->first.find_first_not_of('$') == only->first.size() - kBytesTag.size() + 1;
  return is_tag ? only : nullptr;
}

}  // namespace

void tag_bytes(Value& value) {
  if (value.kind() == Value::Kind::kBinary) {
    value = Value::object({{std::string(kBytesTag), to_base64(value.binary())}});
  } else if (value.is_array()) {
    for (Value& item : value.items()) tag_bytes(item);
  } else if (value.is_object()) {
    if (Value::Member* const tag = tag_of(value)) tag->first.insert(0, 1, '$');
    for (auto& [name, member] : value.members()) tag_bytes(member);
  }
}

Result<void> untag_bytes(Value& value) {
  if (value.is_array())
    for (Value& item : value.items()) SYNCLINE_TRY(untag_bytes(item));
  if (!value.is_object()) return {};
  Value::Member* const tag = tag_of(value);
  if (tag != nullptr && tag->first == kBytesTag) {
    Result<Bytes> bytes = from_base64(tag->second.is_string() ? tag->second.string() : "?");
    if (!bytes.ok())
      return Error(Code::kMalformed, "invalid $bytes " + write_json_short(tag->second) +
                                         ": expected base64 with padding");
    value = *std::move(bytes);
    return {};
  }
  if (tag != nullptr) tag->first.erase(0, 1);
  for (auto& [name, member] : value.members()) SYNCLINE_TRY(untag_bytes(member));
  return {};
}

}  // namespace syncline::encoding

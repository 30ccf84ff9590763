#include "object/value_size.hpp"

#include <algorithm>
#include <string>

#include "object/records.hpp"

namespace syncline::object {
namespace {

/// The bytes of its longest string, or binary.
std::size_t longest(const Value& value, const content::EqualParts& skipped) {
  if (value.is_string()) return value.string().size();
  if (value.kind() == Value::Kind::kBinary) return value.binary().size();
  if (!value.is_array() && !value.is_object()) return 0;
  const content::EqualParts::InContainer equal = skipped.in(&value);
  std::size_t most = 0;
  std::size_t index = 0;
  const auto measure = [&](const Value& part) {
    if (!equal.has(index++)) most = std::max(most, longest(part, skipped));
  };
  if (value.is_array())
    for (const Value& item : value.items()) measure(item);
  if (value.is_object())
    for (const auto& [name, member] : value.members()) measure(member);
  return most;
}

}  // namespace

Result<void> check_value_size(const content::Tree& tree, const Path& path, const Value& value,
                              std::size_t most, const content::EqualParts& skipped) {
  const std::size_t bytes = longest(value, skipped);
  if (bytes <= most) return {};
  // What is written into a live text goes in pieces, and each member may be one.
  const content::Found here = tree.find(path);
  if (value.is_string() && here.found() && here.type(crdt::TypeKind::kText) != nullptr) return {};
  if (value.is_object() && here.found() && here.type(crdt::TypeKind::kMap) != nullptr) {
    for (const auto& [name, member] : value.members())
      SYNCLINE_TRY(check_value_size(tree, below(path, name), member, most, skipped));
    return {};
  }
  return Error(Code::kTooLarge, (path.empty() ? "the top" : to_pointer(path)) + ": a value of " +
                                    std::to_string(bytes) + " bytes exceeds the size limit (" +
                                    std::to_string(most) +
                                    "): write it as a list of smaller values, or as a live text");
}

}  // namespace syncline::object

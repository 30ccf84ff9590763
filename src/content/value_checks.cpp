#include "content/value_checks.hpp"

#include <algorithm>

#include "content/errors.hpp"
#include "content/place_errors.hpp"
#include "content/typed_form.hpp"
#include "encoding/tuning.hpp"
#include "encoding/utf16.hpp"

namespace syncline::content {
namespace {

bool has_distinct_names(const Value::Object& members) {
  // Those of a std::map ascend.
  if (std::ranges::adjacent_find(members, std::greater_equal<>(), &Value::Member::first) ==
      members.end())
    return true;
  std::vector<std::string_view> names;
  names.reserve(members.size());
  for (const Value::Member& member : members) names.emplace_back(member.first);
  std::ranges::sort(names);
  return std::ranges::adjacent_find(names) == names.end();
}

}  // namespace

Result<void> check_storable(const Value& value, Path& path, bool in_list,
                            const EqualParts& skipped) {
  if (path.size() > encoding::kMaxDepth)
    return Error(Code::kTooLarge, "the value nests deeper than " +
                                      std::to_string(encoding::kMaxDepth) +
                                      " levels from the top of the object");
  if (in_list && (value.is_undefined() || value.kind() == Value::Kind::kBigInt))
    return Error(Code::kSchema, to_pointer(path) + " cannot be " + describe(value) +
                                    ": in a list, use null, a string or a number");
  if (value.is_object()) {
    const EqualParts::InContainer equal = skipped.in(&value);
    for (std::size_t i = 0; i < value.members().size(); ++i) {
      if (equal.has(i)) continue;
      path.emplace_back(value.members()[i].first);
      SYNCLINE_TRY(check_storable(value.members()[i].second, path, false, skipped));
      path.pop_back();
    }
  } else if (value.is_array()) {
    const EqualParts::InContainer equal = skipped.in(&value);
    for (std::size_t i = 0; i < value.items().size(); ++i) {
      if (equal.has(i)) continue;
      path.emplace_back(i);
      SYNCLINE_TRY(check_storable(value.items()[i], path, true, skipped));
      path.pop_back();
    }
  }
  return {};
}

bool is_ordinary_json(const Value& value) {
  if (value.is_array()) return std::ranges::all_of(value.items(), is_ordinary_json);
  if (value.is_object())
    return !is_typed_form(value) &&
           std::ranges::all_of(value.members(), is_ordinary_json, &Value::Member::second);
  return value.is_null() || value.is_bool() || value.is_number() || value.is_string();
}

bool is_wire_value(const Value& value, const EqualParts& skipped) {
  if (value.is_string()) return encoding::is_utf8(value.string());
  if (!value.is_array() && !value.is_object()) return true;
  const EqualParts::InContainer equal = skipped.in(&value);
  if (value.is_array()) {
    for (std::size_t i = 0; i < value.items().size(); ++i)
      if (!equal.has(i) && !is_wire_value(value.items()[i], skipped)) return false;
    return true;
  }
  for (std::size_t i = 0; i < value.members().size(); ++i) {
    const auto& [name, member] = value.members()[i];
    if (!encoding::is_utf8(name) || (!equal.has(i) && !is_wire_value(member, skipped)))
      return false;
  }
  return has_distinct_names(value.members());
}

}  // namespace syncline::content

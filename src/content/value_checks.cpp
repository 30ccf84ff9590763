#include "content/value_checks.hpp"

#include <algorithm>

#include "content/errors.hpp"
#include "content/place_errors.hpp"
#include "content/typed_form.hpp"
#include "encoding/tuning.hpp"
#include "encoding/utf16.hpp"

namespace syncline::content {

Result<void> check_storable(const Value& value, Path& path, bool in_list) {
  if (path.size() > encoding::kMaxDepth)
    return Error(Code::kTooLarge, "the value nests deeper than " +
                                      std::to_string(encoding::kMaxDepth) +
                                      " levels from the top of the object");
  if (in_list && (value.is_undefined() || value.kind() == Value::Kind::kBigInt))
    return Error(Code::kSchema, to_pointer(path) + " cannot be " + describe(value) +
                                    ": in a list, use null, a string or a number");
  if (value.is_object()) {
    for (const Value::Member& member : value.members()) {
      path.emplace_back(member.first);
      SYNCLINE_TRY(check_storable(member.second, path, false));
      path.pop_back();
    }
  } else if (value.is_array()) {
    for (std::size_t i = 0; i < value.items().size(); ++i) {
      path.emplace_back(i);
      SYNCLINE_TRY(check_storable(value.items()[i], path, true));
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

bool is_sorted_utf8(const Value& value) {
  if (value.is_string()) return encoding::is_utf8(value.string());
  if (value.is_array()) return std::ranges::all_of(value.items(), is_sorted_utf8);
  if (!value.is_object()) return true;
  const std::string* before = nullptr;
  for (const auto& [name, member] : value.members()) {
    if ((before != nullptr && *before >= name) || !encoding::is_utf8(name) ||
        !is_sorted_utf8(member))
      return false;
    before = &name;
  }
  return true;
}

}  // namespace syncline::content

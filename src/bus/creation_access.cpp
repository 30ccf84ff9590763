#include "bus/creation_access.hpp"

#include <string_view>
#include <utility>

namespace syncline::bus {
namespace {

/// Returns the setting `name` if `access` is the pair of that and an inner access.
const Value* paired_setting(const Value& access, std::string_view name) {
  const bool is_pair =
      access.is_object() && access.members().size() == 2 && access.find("access") != nullptr;
  return is_pair ? access.find(name) : nullptr;
}

const Value& without_minimum(const Value& access) {
  return minimum_in(access) != nullptr ? *access.find("access") : access;
}

}  // namespace

Value creation_access(Value rules, std::uint64_t minimum, Value members) {
  Value access = std::move(rules);
  if (!members.is_null() && !(members.is_object() && members.members().empty()))
    access = Value::object({{"members", std::move(members)}, {"access", std::move(access)}});
  if (minimum == 0) return access;
  return Value::object(
      {{"min_app_version", static_cast<double>(minimum)}, {"access", std::move(access)}});
}

const Value* minimum_in(const Value& access) { return paired_setting(access, "min_app_version"); }

const Value* members_in(const Value& access) {
  return paired_setting(without_minimum(access), "members");
}

const Value& rules_in(const Value& access) {
  const Value& inner = without_minimum(access);
  return members_in(access) != nullptr ? *inner.find("access") : inner;
}

Error open_room_error(const std::string& url) {
  return {
      Code::kConflict, "open_room",
      url +
          " is a Yjs room that is open to all: give it an owner with transfer, which with tokens "
          "needs an admin, and then restrict it with setAccess (set_access, `syncline access`)"};
}

}  // namespace syncline::bus

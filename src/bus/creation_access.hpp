// `create` carries a minimum app version and the first members inside `access`, where a hub that
// does not support them rejects them (docs/reference/protocol.md). Null rules leave the choice to
// the host.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "syncline/error.hpp"
#include "syncline/value.hpp"

namespace syncline::bus {

/// `members` maps identities and groups to roles, and may be null.
Value creation_access(Value rules, std::uint64_t minimum, Value members);

// These two return null if `access` has none.
const Value* minimum_in(const Value& access);
const Value* members_in(const Value& access);
/// Returns the preset or rule set in `access`.
const Value& rules_in(const Value& access);
inline Value& rules_in(Value& access) {
  return const_cast<Value&>(rules_in(std::as_const(access)));
}

/// Whether `access` names rules or members.
inline bool is_chosen(const Value& access) {
  return !rules_in(access).is_null() || members_in(access) != nullptr;
}
/// Whether it asks for anything but the preset "open".
inline bool restricts(const Value& access) {
  return is_chosen(access) && rules_in(access) != Value("open");
}

/// Whether an object still has the rights of a room that a Yjs client has created.
inline bool is_open_room(std::string_view owner, const Value& rules) {
  return owner.empty() && rules == Value("open");
}
/// The error of a call that restricts access, and finds such a room.
Error open_room_error(const std::string& url);

}  // namespace syncline::bus

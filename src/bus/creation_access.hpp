// `create` carries a minimum app version and the first members inside `access`, where a hub that
// does not support them rejects them (docs/reference/protocol.md).
#pragma once

#include <cstdint>
#include <utility>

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

}  // namespace syncline::bus

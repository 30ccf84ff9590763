// How a hub tells a syncer that no grant covers an object (docs/reference/protocol.md#tokens).
#pragma once

#include <string_view>

namespace syncline::bus {

/// The `rule` of a 404 Refused for such an object, whether or not it exists.
inline constexpr std::string_view kGrantRule = "grant";
/// The reason of an Unsubscribed after the authorization backend has withdrawn a grant. Only a
/// client with kLostGrants gets it, with 404. Others get 403 "denied".
inline constexpr const char* kNoGrant = "no_grant";
inline constexpr std::string_view kLostGrants = "lost_grants";

}  // namespace syncline::bus

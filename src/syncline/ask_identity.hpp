// Finds out as which identity a hub accepts a token.
#pragma once

#include <chrono>
#include <string>

#include "syncline/hub_route.hpp"

namespace syncline {

/// Connects to `hub` once and returns the identity in its welcome. Only the hub knows the identity
/// for an identity provider's token. Blocks. Throws kMalformed, kUnauthenticated, kUnavailable or
/// kTimeout.
std::string ask_identity(const std::string& hub, const HubRoute& route, const std::string& token,
                         std::chrono::nanoseconds timeout = std::chrono::nanoseconds::max());

}  // namespace syncline

// The routes below /api/v1: one handler for each command that REST offers.
#pragma once

#include <variant>

#include "hub/rest_call.hpp"

namespace syncline::hub {

/// The handler for a request, or the response (400, 404 or 405) if there is none.
std::variant<RestCall::Handler, transport::Response> find_route(const RestRequest& request);

}  // namespace syncline::hub

// The routes below /api/v1: one handler for each command that REST offers.
#pragma once

#include <variant>

#include "hub/rest_call.hpp"
#include "hub/rest_quota.hpp"

namespace syncline::hub {

struct FoundRoute {
  RestCall::Handler handler;
  RouteCost cost;
};

/// The route for a request, or the response (400, 404 or 405) if there is none.
std::variant<FoundRoute, transport::Response> find_route(const RestRequest& request);

}  // namespace syncline::hub

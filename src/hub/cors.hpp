// CORS headers (Fetch standard, 3.2). front_door.hpp decides which origins are allowed.
#pragma once

#include <string_view>

#include "transport/http.hpp"

namespace syncline::hub {

/// Lets pages of `origin` read a response. "*" means any page.
void allow_origin(std::string_view origin, transport::Response& response);

/// The response to a preflight request from an allowed origin.
transport::Response preflight_response(const transport::Headers& request);

}  // namespace syncline::hub

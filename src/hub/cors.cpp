#include "hub/cors.hpp"

#include <string>

#include "hub/responses.hpp"

namespace syncline::hub {

void allow_origin(std::string_view origin, transport::Response& response) {
  response.headers.add("Access-Control-Allow-Origin", std::string(origin));
  response.headers.add("Access-Control-Expose-Headers",
                       "ETag, Location, Retry-After, WWW-Authenticate, Allow, Warning, "
                       "Accept-Patch, Accept-Ranges, Content-Range");
}

transport::Response preflight_response(const transport::Headers& request) {
  // Tracing libraries add headers of their own. The wildcard would not cover Authorization.
  std::string headers = "Authorization, Content-Type, If-Match, If-None-Match";
  for (const std::string_view name : request.tokens("Access-Control-Request-Headers"))
    headers.append(", ").append(name);
  transport::Response response = no_content();
  response.headers.add("Access-Control-Allow-Methods", "GET, HEAD, POST, PUT, PATCH, DELETE");
  response.headers.add("Access-Control-Allow-Headers", std::move(headers));
  response.headers.add("Access-Control-Max-Age", "600");
  // Chromium asks for this before a public page may call a hub on a private address.
  if (request.has_token("Access-Control-Request-Private-Network", "true"))
    response.headers.add("Access-Control-Allow-Private-Network", "true");
  return response;
}

}  // namespace syncline::hub

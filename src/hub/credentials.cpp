#include "hub/credentials.hpp"

#include <algorithm>
#include <string_view>
#include <vector>

#include "bus/app_version.hpp"
#include "encoding/base64.hpp"

namespace syncline::hub {
namespace {

constexpr std::string_view kProtocolHeader = "Sec-WebSocket-Protocol";

/// Returns the JSON Web Token in "TOKEN" or "PREFIX.TOKEN"; empty for any other subprotocol.
std::string_view token_in_subprotocol(std::string_view offer) {
  auto dots = std::ranges::count(offer, '.');
  if (dots < 2) return {};
  for (; dots > 2; --dots) offer.remove_prefix(offer.find('.') + 1);
  const Result<Bytes> header = encoding::from_base64url(offer.substr(0, offer.find('.')));
  return header.ok() && text_of(*header).starts_with('{') ? offer : std::string_view();
}

}  // namespace

access::Claim claim_of(const transport::Request& request) {
  access::Claim claim{.identity = request.query_value("identity").value_or(""),
                      .token = request.query_value("token").value_or("")};
  claim.app_version = bus::parse_app_version(request.query_value("app_version").value_or(""));
  constexpr std::string_view kBearer = "Bearer ";
  const auto authorization = request.headers.find("Authorization");
  if (authorization && authorization->size() > kBearer.size() &&
      transport::equal_nocase(authorization->substr(0, kBearer.size()), kBearer))
    claim.token = authorization->substr(kBearer.size());
  for (const std::string_view offer : request.headers.tokens(kProtocolHeader))
    if (claim.token.empty()) claim.token = token_in_subprotocol(offer);
  return claim;
}

std::string choose_subprotocol(const transport::Headers& headers) {
  const std::vector<std::string_view> offers = headers.tokens(kProtocolHeader);
  for (const std::string_view offer : offers)
    if (token_in_subprotocol(offer).empty()) return std::string(offer);
  return offers.empty() ? std::string() : std::string(offers.front());
}

}  // namespace syncline::hub

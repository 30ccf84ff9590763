#include "sync/token_subject.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include "access/claims.hpp"
#include "encoding/json.hpp"

namespace syncline::sync {
namespace {

/// Claims that differ between two tokens of one user.
constexpr std::array<std::string_view, 8> kPerTokenClaims{"exp", "iat",   "nbf",       "jti",
                                                          "sid", "nonce", "auth_time", "at_hash"};

}  // namespace

std::string subject_of(std::string_view token) {
  if (!access::has_foreign_subject(token)) return std::string(token.empty() ? "" : kOtherToken);
  const Value claims = access::payload_of(token);
  // Without `sub`, the hub takes the user from a claim that only it knows.
  const bool has_subject = claims.find("sub") != nullptr;
  std::vector<std::string> parts;
  for (const auto& [name, value] : claims.members())
    if (has_subject ? name == "iss" || name == "sub"
                    : std::ranges::count(kPerTokenClaims, name) == 0)
      parts.push_back(encoding::write_json(Value::array({name, value})));
  std::ranges::sort(parts);
  std::string subject;
  for (const std::string& part : parts) subject += part;
  return subject;
}

}  // namespace syncline::sync

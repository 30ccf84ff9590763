#include "host/logins.hpp"

#include "access/claims.hpp"

namespace syncline::host {

Result<access::Verified> Logins::verify(const access::Claim& claim) {
  Result<access::Verified> who = verifier_.verify(claim);
  if (!who.ok()) {
    ++rejected_;
  } else if (const char* const why = who->token ? access::why_endless(who->until_ms) : nullptr) {
    log_.warning(why, "the token of " + who->identity + " " + why +
                          ", so it is valid for ever; auth.max_token_age rejects such tokens");
  }
  return who;
}

}  // namespace syncline::host

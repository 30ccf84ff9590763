#include "adapters/openssl/token_verifier.hpp"

#include "access/claims.hpp"

namespace syncline::adapters {

Result<access::Verified> TokenVerifier::verify(const access::Claim& claim) const {
  SYNCLINE_TRY_ASSIGN(payload, keys_.read(claim.token));
  SYNCLINE_TRY_ASSIGN(who, access::read_claims(payload, clock_.wall_ms()));
  who.proof = claim.token;
  return std::move(who);
}

}  // namespace syncline::adapters

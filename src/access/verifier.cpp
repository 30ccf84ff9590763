#include "access/verifier.hpp"

#include "bus/address.hpp"

namespace syncline::access {

Result<Verified> LocalVerifier::verify(const Claim& claim) const {
  if (claim.identity.empty()) return Verified{.identity = std::string(bus::kAnonymous)};
  SYNCLINE_TRY_ASSIGN(identity, bus::identity_url(claim.identity));
  return Verified{.identity = std::move(identity)};
}

}  // namespace syncline::access

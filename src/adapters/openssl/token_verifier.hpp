// TokenVerifier: lets in whoever has a valid token, as whom it says.
#pragma once

#include "access/verifier.hpp"
#include "adapters/openssl/key_set.hpp"
#include "base/executor.hpp"

namespace syncline::adapters {

/// Thread: the sessions' executor.
class TokenVerifier final : public access::Verifier {
 public:
  /// The clock outlives it.
  TokenVerifier(KeySet keys, const Clock& clock) : keys_(std::move(keys)), clock_(clock) {}

  /// The identity is the token's, whatever the claim says beside.
  Result<access::Verified> verify(const access::Claim& claim) const override;
  /// For those who are asked about from here on.
  void set_keys(KeySet keys) { keys_ = std::move(keys); }

 private:
  KeySet keys_;
  const Clock& clock_;
};

}  // namespace syncline::adapters

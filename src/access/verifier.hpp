// Verifier: who a connection may call itself, and what it may do as that.
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <string>
#include <vector>

#include "access/identity.hpp"
#include "base/result.hpp"
#include "syncline/handle.hpp"

namespace syncline::access {

/// What a connection says about itself.
struct Claim {
  std::string identity;
  std::string token;
  std::uint64_t app_version = 0;
};

/// Who a connection is from now on.
struct Verified {
  /// In canonical form.
  std::string identity;
  /// What its token grants; null on hosts without tokens.
  std::shared_ptr<const Token> token = {};
  /// When the token ends, in milliseconds since 1970, and the session with it.
  std::int64_t until_ms = std::numeric_limits<std::int64_t>::max();
  /// What proved it, to be asked about again.
  std::string proof = {};
};

class Verifier {
 public:
  virtual ~Verifier() = default;
  /// Errors: kUnauthenticated (no valid token), kMalformed (an identity that is none), kUnavailable
  /// (the token's key cannot be fetched at present).
  virtual Result<Verified> verify(const Claim& claim) const = 0;
  /// Call this before verify(). If the token needs a key that may have to be fetched, it calls
  /// `done` in a later turn, unless the handle ends first. Otherwise the handle is empty.
  virtual Handle fetch_key(const Claim& /*claim*/, std::function<void()> /*done*/) const {
    return {};
  }
  /// Fails with kUnavailable while it lacks the keys for its users' tokens.
  virtual Result<void> ready() const { return {}; }
  /// Returns a fingerprint of the key that has signed `token`; empty if there is none.
  virtual std::string signer_of(const std::string& /*token*/) const { return {}; }
  /// Returns all that signer_of() may give for an accepted caller.
  virtual std::vector<std::string> signers() const { return {std::string()}; }
};

/// Takes every identity at its word, and whoever gives none for anonymous. For hosts that only this
/// machine can reach.
class LocalVerifier final : public Verifier {
 public:
  Result<Verified> verify(const Claim& claim) const override;
};

}  // namespace syncline::access

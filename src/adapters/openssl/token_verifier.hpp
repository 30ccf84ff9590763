// TokenVerifier: authenticates connections by the hub's own tokens and by an identity provider's.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "access/login.hpp"
#include "access/verifier.hpp"
#include "adapters/openssl/jwks_cache.hpp"
#include "adapters/openssl/key_set.hpp"
#include "base/executor.hpp"

namespace syncline::adapters {

/// The section "auth" of a hub's configuration.
struct IdentityProvider {
  access::Login login;
  /// From files, and the shared secret.
  KeySet keys = {};
  /// Empty if no keys are fetched.
  std::string jwks_url = {};
};

/// Thread: the sessions' executor.
class TokenVerifier final : public access::Verifier {
 public:
  /// Asks JwksCache::find(). `done` must be called on the verifier's executor, in a later turn.
  using FindKey = std::function<void(std::string id, std::function<void()> done)>;

  /// `keys` sign the hub's own tokens, whose subjects are identities. The clock outlives it.
  TokenVerifier(KeySet keys, const Clock& clock, FindKey find_key = {})
      : keys_(std::move(keys)), clock_(clock), find_key_(std::move(find_key)) {}

  /// The identity is the token's, whatever the claim says beside.
  Result<access::Verified> verify(const access::Claim& claim) const override;
  Handle fetch_key(const access::Claim& claim, std::function<void()> done) const override;

  Result<void> ready() const override;
  std::string signer_of(const std::string& token) const override;
  std::vector<std::string> signers() const override;

  /// See access::limit_lifetime(). It applies to all tokens.
  void set_max_token_age(std::optional<std::int64_t> age_ms) { max_age_ms_ = age_ms; }
  void set_keys(KeySet keys) { keys_ = std::move(keys); }
  /// `policy` must outlive the verifier.
  void set_provider(std::optional<IdentityProvider> provider, const access::Policy& policy);
  /// Returns whether a key was withdrawn, so that sessions need to be verified again.
  bool set_fetched(FetchedKeys fetched);

 private:
  std::vector<Key> all_keys() const;
  Result<access::Verified> read(const std::string& token) const;
  /// `login`: that of the provider whose key signed `payload`; null for the hub's own tokens.
  Result<access::Verified> read_payload(const Value& payload, const access::Login* login) const;
  /// The ID of the key that `token` names, if only a fetch can supply it.
  std::optional<std::string> unknown_key(const std::string& token) const;

  KeySet keys_;
  const Clock& clock_;
  const FindKey find_key_;
  std::optional<IdentityProvider> provider_;
  const access::Policy* policy_ = nullptr;
  FetchedKeys fetched_;
  std::optional<std::int64_t> max_age_ms_;
};

}  // namespace syncline::adapters

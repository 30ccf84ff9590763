#include "adapters/openssl/token_verifier.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "access/claims.hpp"
#include "adapters/openssl/tuning.hpp"

namespace syncline::adapters {

Result<access::Verified> TokenVerifier::verify(const access::Claim& claim) const {
  SYNCLINE_TRY_ASSIGN(who, read(claim.token));
  who.proof = claim.token;
  return std::move(who);
}

Result<access::Verified> TokenVerifier::read(const std::string& token) const {
  if (provider_) {
    for (const KeySet* keys : {&fetched_.keys, &provider_->keys}) {
      if (keys->empty()) continue;
      const Result<Value> payload = keys->read(token);
      if (payload.ok()) return read_payload(*payload, &provider_->login);
      if (payload.error().message() != no_matching_key().message()) return payload.error();
    }
  }
  const Result<Value> payload = keys_.read(token);
  if (payload.ok()) return read_payload(*payload, nullptr);
  if (!fetched_.current && unknown_key(token))
    return Error(Code::kUnavailable, "keys_unavailable",
                 "cannot verify the token: the identity provider's keys are unavailable");
  return payload.error();
}

Result<access::Verified> TokenVerifier::read_payload(const Value& payload,
                                                     const access::Login* login) const {
  const std::int64_t now_ms = clock_.wall_ms();
  SYNCLINE_TRY_ASSIGN(who, login != nullptr ? login->read(payload, now_ms, *policy_)
                                            : access::read_claims(payload, now_ms));
  if (max_age_ms_) SYNCLINE_TRY(access::limit_lifetime(payload, now_ms, *max_age_ms_, who));
  return std::move(who);
}

Result<void> TokenVerifier::ready() const {
  if (!provider_ || provider_->jwks_url.empty() || !fetched_.keys.empty()) return {};
  // A provider that signs with a shared secret publishes no keys.
  if (!provider_->keys.empty()) return {};
  return Error(Code::kUnavailable, "keys_unavailable",
               "the hub has no keys from auth.jwks_url yet: see its log");
}

std::vector<Key> TokenVerifier::all_keys() const {
  std::vector<Key> all = keys_.keys();
  if (provider_)
    for (const KeySet* keys : {&fetched_.keys, &provider_->keys})
      all.insert(all.end(), keys->keys().begin(), keys->keys().end());
  return all;
}

std::string TokenVerifier::signer_of(const std::string& token) const {
  for (const Key& key : all_keys()) {
    KeySet alone;
    alone.add(key);
    if (alone.read(token).ok()) return key.fingerprint();
  }
  return {};
}

std::vector<std::string> TokenVerifier::signers() const {
  std::vector<std::string> fingerprints;
  for (const Key& key : all_keys()) fingerprints.push_back(key.fingerprint());
  return fingerprints;
}

std::optional<std::string> TokenVerifier::unknown_key(const std::string& token) const {
  if (!provider_ || provider_->jwks_url.empty()) return std::nullopt;
  const std::optional<std::string> id = public_key_id(token);
  if (!id || id->size() > tuning::kKeyIdBytesMax) return std::nullopt;
  const std::array sets{&fetched_.keys, &provider_->keys, &keys_};
  // Only the signature tells whether a key without an ID is the right one.
  const bool known =
      std::ranges::any_of(sets, [&](const KeySet* keys) { return keys->has_id(*id); }) ||
      std::ranges::any_of(sets, [&](const KeySet* keys) { return keys->read(token).ok(); });
  return known ? std::nullopt : id;
}

Handle TokenVerifier::fetch_key(const access::Claim& claim, std::function<void()> done) const {
  std::optional<std::string> id = find_key_ ? unknown_key(claim.token) : std::nullopt;
  if (!id) return {};
  // Only the weak pointer leaves this thread.
  const auto pending = std::make_shared<std::function<void()>>(std::move(done));
  find_key_(*std::move(id), [weak = std::weak_ptr(pending)] {
    if (const auto callback = weak.lock()) (*callback)();
  });
  return Handle([pending] {});
}

void TokenVerifier::set_provider(std::optional<IdentityProvider> provider,
                                 const access::Policy& policy) {
  provider_ = std::move(provider);
  policy_ = &policy;
  if (!provider_ || provider_->jwks_url.empty()) fetched_ = {};
}

bool TokenVerifier::set_fetched(FetchedKeys fetched) {
  const bool withdrawn = !fetched.keys.includes(fetched_.keys);
  fetched_ = std::move(fetched);
  return withdrawn;
}

}  // namespace syncline::adapters

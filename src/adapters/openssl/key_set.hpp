// KeySet: the keys of a hub, and the tokens that they signed (JSON Web Tokens in their compact
// form, RFC 7515).
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "adapters/openssl/key.hpp"

namespace syncline::adapters {

/// Value type. Thread: any.
class KeySet {
 public:
  enum class Secrets { kAllowed, kSkipped };

  /// Reads a JWK, a JWK set, or an object that maps key IDs to PEM certificates, as Firebase
  /// publishes them. Skips the keys that it cannot use. kMalformed: no key remains.
  static Result<KeySet> parse(const Value& value, Secrets secrets = Secrets::kAllowed);
  /// Reads a file that has such JSON, or PEM keys and certificates.
  static Result<KeySet> parse_file(std::string_view content);

  void add(Key key) { keys_.push_back(std::move(key)); }
  const std::vector<Key>& keys() const { return keys_; }
  bool empty() const { return keys_.empty(); }
  bool has_id(std::string_view id) const;
  /// Whether it has every key of `other`.
  bool includes(const KeySet& other) const;
  /// One line for each key that parsing skipped, with its ID and the cause.
  const std::vector<std::string>& skipped() const { return skipped_; }

  /// The payload of a token that one of the keys signed. `kid` chooses among the keys that have an
  /// ID, and the key's type limits the algorithm. kUnauthenticated says why not.
  Result<Value> read(std::string_view token) const;
  /// A token with that payload, signed by the first private key. kDenied: there is none.
  Result<std::string> sign(const Value& payload) const;

 private:
  /// `id` is empty for a key that is known only by its position.
  void add_or_skip(Result<Key> key, const std::string& id);
  Result<KeySet> require_keys() &&;

  std::vector<Key> keys_;
  std::vector<std::string> skipped_;
};

/// The error of KeySet::read() for a valid token that another set may accept.
Error no_matching_key();

/// Returns the `kid`, possibly empty, of a token that claims a signature by a supported public key.
std::optional<std::string> public_key_id(std::string_view token);

}  // namespace syncline::adapters

// Key: one JSON Web Key (RFC 7517), and signatures with it (RFC 7518, RFC 8037).
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "adapters/openssl/algorithm.hpp"
#include "base/bytes.hpp"
#include "base/result.hpp"
#include "syncline/value.hpp"

namespace syncline::adapters {

struct PemBlock;

/// Value type; copies share the key. Thread: any.
class Key {
 public:
  /// kMalformed says what is wrong with it.
  static Result<Key> parse(const Value& jwk);
  /// The same for a PEM key or certificate. Only the key of a certificate is read.
  static Result<Key> parse_pem(const PemBlock& block, std::string id);
  /// A key for the HS algorithms. kMalformed if `secret` is too short.
  static Result<Key> from_secret(std::string_view secret);

  /// Its name in a set; empty: it has none.
  const std::string& id() const { return id_; }
  /// Equal for keys with the same secret or public part.
  const std::string& fingerprint() const { return fingerprint_; }
  /// The algorithm with which it signs.
  std::string_view algorithm() const { return signing_algorithm().name; }
  bool is_secret() const;
  /// Whether it can sign.
  bool is_private() const;
  /// Whether both have the same ID and verify the same signatures.
  bool operator==(const Key& other) const;

  /// Fails unless `algorithm` fits the key's type, and the `alg` of its JWK if it has one.
  bool verify(const Algorithm& algorithm, std::string_view text, ByteView signature) const;
  /// kDenied: it is a public key.
  Result<Bytes> sign(std::string_view text) const;

 private:
  struct Material;

  const Algorithm& signing_algorithm() const;

  std::string id_;
  std::string fingerprint_;
  /// The `alg` of its JWK; null if it has none.
  const Algorithm* only_ = nullptr;
  std::shared_ptr<const Material> material_;
};

}  // namespace syncline::adapters

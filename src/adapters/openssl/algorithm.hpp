// The signature algorithms of RFC 7518 and RFC 8037.
#pragma once

#include <cstdint>
#include <string_view>

namespace syncline::adapters {

/// A key verifies only the algorithms of its type, so a token cannot turn a public key into a
/// shared secret.
enum class KeyType : std::uint8_t { kSecret, kRsa, kP256, kP384, kP521, kEd25519 };

struct Algorithm {
  std::string_view name;
  KeyType key_type;
  /// OpenSSL's name of the hash; null for EdDSA, which has its own.
  const char* digest;
  /// RSA only: PSS padding in place of PKCS #1 v1.5.
  bool pss = false;
};

inline constexpr std::string_view kAlgorithmNames =
    "HS256, HS384, HS512, RS256, RS384, RS512, PS256, PS384, PS512, ES256, ES384, ES512 or EdDSA";

/// Returns the algorithm with this `alg`, or null. Equal algorithms have the same address.
const Algorithm* find_algorithm(std::string_view name);
/// Returns the algorithm with which a key signs if it names none.
const Algorithm& default_algorithm(KeyType type);

}  // namespace syncline::adapters

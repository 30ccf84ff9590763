#include "adapters/openssl/algorithm.hpp"

#include <algorithm>
#include <array>

namespace syncline::adapters {
namespace {

/// The first of each key type is its default.
constexpr std::array kAlgorithms = {
    Algorithm{"HS256", KeyType::kSecret, "SHA256"},
    Algorithm{"HS384", KeyType::kSecret, "SHA384"},
    Algorithm{"HS512", KeyType::kSecret, "SHA512"},
    Algorithm{"RS256", KeyType::kRsa, "SHA256"},
    Algorithm{"RS384", KeyType::kRsa, "SHA384"},
    Algorithm{"RS512", KeyType::kRsa, "SHA512"},
    Algorithm{"PS256", KeyType::kRsa, "SHA256", true},
    Algorithm{"PS384", KeyType::kRsa, "SHA384", true},
    Algorithm{"PS512", KeyType::kRsa, "SHA512", true},
    Algorithm{"ES256", KeyType::kP256, "SHA256"},
    Algorithm{"ES384", KeyType::kP384, "SHA384"},
    Algorithm{"ES512", KeyType::kP521, "SHA512"},
    Algorithm{"EdDSA", KeyType::kEd25519, nullptr},
};

}  // namespace

const Algorithm* find_algorithm(std::string_view name) {
  // RFC 9864 names EdDSA by its curve.
  if (name == "Ed25519") name = "EdDSA";
  const auto* const found = std::ranges::find(kAlgorithms, name, &Algorithm::name);
  return found == kAlgorithms.end() ? nullptr : found;
}

const Algorithm& default_algorithm(KeyType type) {
  return *std::ranges::find(kAlgorithms, type, &Algorithm::key_type);
}

}  // namespace syncline::adapters

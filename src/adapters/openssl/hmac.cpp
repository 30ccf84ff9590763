#include "adapters/openssl/hmac.hpp"

#include <openssl/hmac.h>
#include <openssl/sha.h>

#include "base/check.hpp"

namespace syncline::adapters {

Bytes hmac_sha256(ByteView key, ByteView message) {
  Bytes mac(SHA256_DIGEST_LENGTH);
  const bool computed = HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), message.data(),
                             message.size(), mac.data(), nullptr) != nullptr;
  SYNCLINE_CHECK(computed, "OpenSSL cannot compute an HMAC");
  return mac;
}

Bytes sha256(ByteView message) {
  Bytes hash(SHA256_DIGEST_LENGTH);
  const bool computed = SHA256(message.data(), message.size(), hash.data()) != nullptr;
  SYNCLINE_CHECK(computed, "OpenSSL cannot compute a SHA-256");
  return hash;
}

}  // namespace syncline::adapters

// The cryptography that Scuttlebutt and peers need, as an interface. adapters/sodium implements it.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "base/bytes.hpp"

namespace syncline::ssb {

using PublicKey = std::array<std::uint8_t, 32>;  ///< Ed25519
using Signature = std::array<std::uint8_t, 64>;
using Hash = std::array<std::uint8_t, 32>;
/// A symmetric key, a seed, or either half of an X25519 key pair.
using Key = std::array<std::uint8_t, 32>;
using Nonce = std::array<std::uint8_t, 24>;

/// An Ed25519 identity.
struct KeyPair {
  PublicKey public_key{};
  Key seed{};  ///< the secret
};

/// The bytes that secretbox() and encrypt() add.
inline constexpr std::size_t kMacBytes = 16;
/// The bytes that seal() adds.
inline constexpr std::size_t kSealBytes = 48;

/// Thread: const methods on any; the others on the owner's executor.
class Crypto {
 public:
  virtual ~Crypto() = default;

  virtual void randomize(std::span<std::uint8_t> bytes) = 0;
  /// Overwrites a secret in a way that the compiler does not remove.
  virtual void wipe(std::span<std::uint8_t> bytes) const = 0;

  virtual Hash sha256(ByteView bytes) const = 0;
  virtual Hash blake2b(ByteView bytes) const = 0;
  /// HMAC-SHA-512-256. check_hmac() compares in constant time.
  virtual Hash hmac(ByteView bytes, const Key& key) const = 0;
  virtual bool check_hmac(const Hash& mac, ByteView bytes, const Key& key) const = 0;

  // Ed25519.
  virtual KeyPair key_pair(const Key& seed) const = 0;
  virtual Signature sign(ByteView message, const KeyPair& signer) const = 0;
  virtual bool verify(const Signature& signature, ByteView message,
                      const PublicKey& signer) const = 0;

  // X25519. The optional results are empty for an invalid point.
  virtual Key curve_public(const Key& secret) const = 0;
  virtual Key to_curve_secret(const KeyPair& identity) const = 0;
  virtual std::optional<Key> to_curve_public(const PublicKey& identity) const = 0;
  virtual std::optional<Key> shared_secret(const Key& secret, const Key& other_public) const = 0;

  /// XSalsa20-Poly1305: the MAC, then the ciphertext.
  virtual Bytes secretbox(ByteView plain, const Nonce& nonce, const Key& key) const = 0;
  virtual std::optional<Bytes> open_secretbox(ByteView box, const Nonce& nonce,
                                              const Key& key) const = 0;

  /// XChaCha20-Poly1305: the ciphertext, then a MAC that also covers `associated`.
  virtual Bytes encrypt(ByteView plain, ByteView associated, const Nonce& nonce,
                        const Key& key) const = 0;
  virtual std::optional<Bytes> decrypt(ByteView cipher, ByteView associated, const Nonce& nonce,
                                       const Key& key) const = 0;

  /// A libsodium sealed box that only `recipient` can open. Empty if the key is invalid.
  virtual std::optional<Bytes> seal(ByteView plain, const PublicKey& recipient) = 0;
  virtual std::optional<Bytes> unseal(ByteView box, const KeyPair& recipient) const = 0;

  /// Returns a random Key or Nonce.
  template <typename Array>
  Array random() {
    Array bytes;
    randomize(bytes);
    return bytes;
  }
};

}  // namespace syncline::ssb

#include "adapters/sodium/sodium_crypto.hpp"

#include <sodium.h>

#include <algorithm>

#include "base/check.hpp"

namespace syncline::adapters {
namespace {

using ssb::Hash;
using ssb::Key;
using ssb::KeyPair;
using ssb::Nonce;
using ssb::PublicKey;
using ssb::Signature;

static_assert(ssb::kMacBytes == crypto_secretbox_MACBYTES);
static_assert(ssb::kMacBytes == crypto_aead_xchacha20poly1305_ietf_ABYTES);
static_assert(ssb::kSealBytes == crypto_box_SEALBYTES);

/// libsodium declares most pointers as non-null, also for empty buffers.
const std::uint8_t* input(ByteView bytes) {
  static constexpr std::uint8_t kNone = 0;
  return bytes.empty() ? &kNone : bytes.data();
}

/// The seed and the public key, as libsodium wants an Ed25519 secret key.
struct SigningKey {
  explicit SigningKey(const KeyPair& keys) {
    std::ranges::copy(keys.public_key, std::ranges::copy(keys.seed, bytes.begin()).out);
  }
  ~SigningKey() { sodium_memzero(bytes.data(), bytes.size()); }

  std::array<std::uint8_t, crypto_sign_SECRETKEYBYTES> bytes;
};

/// Allocates the plaintext of `cipher`, and returns it if `open` returns 0 for that buffer.
template <typename Open>
std::optional<Bytes> open_with(ByteView cipher, std::size_t overhead, Open open) {
  if (cipher.size() < overhead) return std::nullopt;
  Bytes plain(cipher.size() - overhead);
  std::uint8_t none = 0;
  if (open(plain.empty() ? &none : plain.data()) != 0) return std::nullopt;
  return plain;
}

class SodiumCrypto final : public ssb::Crypto {
 public:
  explicit SodiumCrypto(Random* source) : source_(source) {
    SYNCLINE_CHECK(sodium_init() >= 0, "libsodium could not be initialized");
  }

  void randomize(std::span<std::uint8_t> bytes) override {
    if (bytes.empty()) return;
    if (source_ == nullptr) return randombytes_buf(bytes.data(), bytes.size());
    std::uint64_t word = 0;
    for (std::size_t i = 0; i < bytes.size(); ++i) {
      word = i % 8 == 0 ? source_->next() : word >> 8;
      bytes[i] = static_cast<std::uint8_t>(word);
    }
  }

  void wipe(std::span<std::uint8_t> bytes) const override {
    if (!bytes.empty()) sodium_memzero(bytes.data(), bytes.size());
  }

  Hash sha256(ByteView bytes) const override {
    Hash hash;
    crypto_hash_sha256(hash.data(), input(bytes), bytes.size());
    return hash;
  }

  Hash blake2b(ByteView bytes) const override {
    Hash hash;
    crypto_generichash(hash.data(), hash.size(), input(bytes), bytes.size(), nullptr, 0);
    return hash;
  }

  Hash hmac(ByteView bytes, const Key& key) const override {
    Hash mac;
    crypto_auth(mac.data(), input(bytes), bytes.size(), key.data());
    return mac;
  }

  bool check_hmac(const Hash& mac, ByteView bytes, const Key& key) const override {
    return crypto_auth_verify(mac.data(), input(bytes), bytes.size(), key.data()) == 0;
  }

  KeyPair key_pair(const Key& seed) const override {
    KeyPair keys{.seed = seed};
    SigningKey unused(keys);
    crypto_sign_seed_keypair(keys.public_key.data(), unused.bytes.data(), seed.data());
    return keys;
  }

  Signature sign(ByteView message, const KeyPair& signer) const override {
    Signature signature;
    crypto_sign_detached(signature.data(), nullptr, input(message), message.size(),
                         SigningKey(signer).bytes.data());
    return signature;
  }

  bool verify(const Signature& signature, ByteView message,
              const PublicKey& signer) const override {
    return crypto_sign_verify_detached(signature.data(), input(message), message.size(),
                                       signer.data()) == 0;
  }

  Key curve_public(const Key& secret) const override {
    Key point;
    SYNCLINE_CHECK(crypto_scalarmult_base(point.data(), secret.data()) == 0,
                   "a clamped scalar gave no public key");
    return point;
  }

  Key to_curve_secret(const KeyPair& identity) const override {
    Key secret;
    crypto_sign_ed25519_sk_to_curve25519(secret.data(), SigningKey(identity).bytes.data());
    return secret;
  }

  std::optional<Key> to_curve_public(const PublicKey& identity) const override {
    Key point;
    if (crypto_sign_ed25519_pk_to_curve25519(point.data(), identity.data()) != 0)
      return std::nullopt;
    return point;
  }

  std::optional<Key> shared_secret(const Key& secret, const Key& other_public) const override {
    Key shared;
    if (crypto_scalarmult(shared.data(), secret.data(), other_public.data()) != 0)
      return std::nullopt;
    return shared;
  }

  Bytes secretbox(ByteView plain, const Nonce& nonce, const Key& key) const override {
    Bytes box(plain.size() + ssb::kMacBytes);
    crypto_secretbox_easy(box.data(), input(plain), plain.size(), nonce.data(), key.data());
    return box;
  }

  std::optional<Bytes> open_secretbox(ByteView box, const Nonce& nonce,
                                      const Key& key) const override {
    return open_with(box, ssb::kMacBytes, [&](std::uint8_t* plain) {
      return crypto_secretbox_open_easy(plain, box.data(), box.size(), nonce.data(), key.data());
    });
  }

  Bytes encrypt(ByteView plain, ByteView associated, const Nonce& nonce,
                const Key& key) const override {
    Bytes cipher(plain.size() + ssb::kMacBytes);
    crypto_aead_xchacha20poly1305_ietf_encrypt(cipher.data(), nullptr, input(plain), plain.size(),
                                               input(associated), associated.size(), nullptr,
                                               nonce.data(), key.data());
    return cipher;
  }

  std::optional<Bytes> decrypt(ByteView cipher, ByteView associated, const Nonce& nonce,
                               const Key& key) const override {
    return open_with(cipher, ssb::kMacBytes, [&](std::uint8_t* plain) {
      return crypto_aead_xchacha20poly1305_ietf_decrypt(
          plain, nullptr, nullptr, cipher.data(), cipher.size(), input(associated),
          associated.size(), nonce.data(), key.data());
    });
  }

  std::optional<Bytes> seal(ByteView plain, const PublicKey& recipient) override {
    const std::optional<Key> point = to_curve_public(recipient);
    if (!point) return std::nullopt;
    Bytes box(plain.size() + ssb::kSealBytes);
    const int status = source_ == nullptr
                           ? crypto_box_seal(box.data(), input(plain), plain.size(), point->data())
                           : seal_repeatably(box, plain, *point);
    if (status != 0) return std::nullopt;
    return box;
  }

  std::optional<Bytes> unseal(ByteView box, const KeyPair& recipient) const override {
    Key secret = to_curve_secret(recipient);
    const Key point = curve_public(secret);
    std::optional<Bytes> opened = open_with(box, ssb::kSealBytes, [&](std::uint8_t* plain) {
      return crypto_box_seal_open(plain, box.data(), box.size(), point.data(), secret.data());
    });
    wipe(secret);
    return opened;
  }

 private:
  /// crypto_box_seal() with the one-time key drawn from `source_`.
  int seal_repeatably(Bytes& box, ByteView plain, const Key& recipient) {
    const Key secret = random<Key>();
    const Key point = curve_public(secret);
    std::array<std::uint8_t, 2 * sizeof(Key)> both;
    std::ranges::copy(recipient, std::ranges::copy(point, both.begin()).out);
    Nonce nonce;
    crypto_generichash(nonce.data(), nonce.size(), both.data(), both.size(), nullptr, 0);
    std::ranges::copy(point, box.begin());
    return crypto_box_easy(box.data() + point.size(), input(plain), plain.size(), nonce.data(),
                           recipient.data(), secret.data());
  }

  Random* const source_;
};

}  // namespace

std::unique_ptr<ssb::Crypto> make_sodium_crypto() {
  return std::make_unique<SodiumCrypto>(nullptr);
}

std::unique_ptr<ssb::Crypto> make_sodium_crypto(Random& random) {
  return std::make_unique<SodiumCrypto>(&random);
}

}  // namespace syncline::adapters

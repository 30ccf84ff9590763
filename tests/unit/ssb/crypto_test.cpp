// The libsodium adapter. The handshake's vectors cover its X25519, HMAC and secretbox.
#include "unit/ssb/support.hpp"

namespace syncline::ssb::test {
namespace {

TEST(Sodium, HashesMatchTheirStandards) {
  EXPECT_EQ(
      sodium().sha256(view_of("abc")),
      to_array<32>(from_hex("ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad")));
  EXPECT_EQ(
      sodium().blake2b({}),
      to_array<32>(from_hex("0e5751c026e543b2e8ab2eb06099daa1d1e5df47778f7787faab45cdf12fe3a8")));
}

TEST(Sodium, ASignatureHoldsOnlyForItsMessageAndKey) {
  const Signature signature = sodium().sign(view_of("text"), keys_of("a"));
  EXPECT_TRUE(sodium().verify(signature, view_of("text"), keys_of("a").public_key));
  EXPECT_FALSE(sodium().verify(signature, view_of("texu"), keys_of("a").public_key));
  EXPECT_FALSE(sodium().verify(signature, view_of("text"), keys_of("b").public_key));
}

TEST(Sodium, EncryptionCoversTheAssociatedData) {
  const auto key = sodium().random<Key>();
  const auto nonce = sodium().random<Nonce>();
  for (const Bytes& plain : {Bytes(), bytes_of("payload")}) {
    const Bytes cipher = sodium().encrypt(plain, view_of("header"), nonce, key);
    EXPECT_EQ(sodium().decrypt(cipher, view_of("header"), nonce, key), plain);
    EXPECT_FALSE(sodium().decrypt(cipher, view_of("other"), nonce, key));
  }
  EXPECT_FALSE(sodium().decrypt(Bytes(3), {}, nonce, key));
}

TEST(Sodium, OnlyTheRecipientOpensASealedBox) {
  simulation::SeededRandom random(1);
  const auto seeded = adapters::make_sodium_crypto(random);
  for (Crypto* sealer : {&sodium(), seeded.get()}) {
    const Bytes box = sealer->seal(view_of("key"), keys_of("a").public_key).value();
    EXPECT_EQ(sodium().unseal(box, keys_of("a")), bytes_of("key"));
    EXPECT_FALSE(sodium().unseal(box, keys_of("b")));
    EXPECT_FALSE(sealer->seal(view_of("key"), PublicKey{}));
  }
}

TEST(Sodium, ASeedDecidesAllRandomness) {
  const auto run = [](std::uint64_t seed) {
    simulation::SeededRandom random(seed);
    const auto crypto = adapters::make_sodium_crypto(random);
    const auto key = crypto->random<Key>();
    return crypto->seal(key, keys_of("a").public_key);
  };
  EXPECT_EQ(run(1), run(1));
  EXPECT_NE(run(1), run(2));
  EXPECT_NE(sodium().random<Key>(), sodium().random<Key>());
}

}  // namespace
}  // namespace syncline::ssb::test

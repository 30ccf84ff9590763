// The format of encrypted data files, against changes that a checksum would not show.
#include "syncline/encryption/data_cipher.hpp"

#include <gtest/gtest.h>

#include <random>
#include <set>

#include "encoding/base64.hpp"
#include "support/seeds.hpp"
#include "sync/replica_store.hpp"

namespace syncline {
namespace {

class DataCipherTest : public ::testing::Test {
 protected:
  static constexpr const char* kUrl = "comm://example.org/notes";

  DataCipherTest() {
    for (std::uint64_t seq = 6; seq < 9; ++seq)
      plain_.tail.push_back(
          {.object = kUrl, .seq = seq, .author = "ann", .time_ms = 99, .bytes = Bytes(seq, 1)});
    sealed_ = plain_;
    sealed_.head = sealed_head(kUrl);
    sealed_.snapshot = cipher_->encrypt_snapshot(name_, plain_.upto, plain_.snapshot);
    for (storage::Record& record : sealed_.tail) cipher_->encrypt(record);
  }
  Bytes sealed_head(const std::string& object) {
    storage::Record head{
        .object = object, .kind = storage::RecordKind::kHead, .author = {}, .bytes = plain_.head};
    cipher_->encrypt(head);
    return head.bytes;
  }

  const std::shared_ptr<DataCipher> cipher_ = DataCipher::for_key(Bytes(32, 7));
  const std::string name_ = cipher_->name_of(kUrl);
  storage::Stored plain_{.head = {1, 2}, .snapshot = {3, 4}, .upto = 5, .tail = {}};
  storage::Stored sealed_;
};

TEST_F(DataCipherTest, RestoresTheUrlAuthorsAndTimesThatItHides) {
  EXPECT_EQ(sealed_.tail[0].author, "");
  EXPECT_EQ(sealed_.tail[0].time_ms, 0);
  EXPECT_EQ(cipher_->decrypt(name_, sealed_).value(), kUrl);
  EXPECT_EQ(sealed_, plain_);
}

// These were made from docs/internals/formats.md, without DataCipher.
TEST_F(DataCipherTest, ReadsTheDocumentedFormat) {
  const auto bytes = [](const char* text) { return encoding::from_base64(text).value(); };
  sealed_.head = bytes(
      "8i3F3R75+2BsPt2b5Kc5GW+yHEh0D1AlCWgGpeiaul3tb/"
      "D2CVBi5z4LTwICAgICAgICAgICAgICAgICAgICAgICAg==");
  sealed_.snapshot = bytes("SGeUoSjp2JiUacq5uVUUU/+iAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMD");
  sealed_.tail[0].bytes =
      bytes("kPrtz8YK916egMmm9+n1Zzw38AdvD+N0+iTZAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB");
  EXPECT_EQ(cipher_->decrypt(name_, sealed_).value(), kUrl);
  EXPECT_EQ(sealed_, plain_);
}

TEST_F(DataCipherTest, RepeatsNoNonce) {
  std::set<Bytes> heads;
  for (int i = 0; i < 200; ++i) EXPECT_TRUE(heads.insert(sealed_head(kUrl)).second);
}

TEST_F(DataCipherTest, RejectsTheRecordsOfAnotherObject) {
  EXPECT_FALSE(cipher_->decrypt(cipher_->name_of("comm://example.org/other"), sealed_).ok());
}

TEST_F(DataCipherTest, RejectsEveryChangeToTheOwnerRecord) {
  const Bytes owner = sealed_head(sync::kOwnerRecord);
  // The first byte is the format, which read_owner() checks.
  for (std::size_t at = 1; at < owner.size(); ++at) {
    sealed_.head = owner;
    sealed_.head[at] ^= 1U;
    EXPECT_FALSE(cipher_->decrypt(sync::kOwnerRecord, sealed_).ok());
    sealed_.head.resize(at);
    EXPECT_FALSE(cipher_->decrypt(sync::kOwnerRecord, sealed_).ok());
  }
}

void corrupt(storage::Stored& stored, std::mt19937_64& random) {
  std::vector<Bytes*> parts{&stored.head, &stored.snapshot};
  for (storage::Record& record : stored.tail) parts.push_back(&record.bytes);
  Bytes& part = *parts[random() % parts.size()];
  switch (random() % 5) {
    case 0:
      part[random() % part.size()] = static_cast<std::uint8_t>(random());
      break;
    case 1:
      part.resize(random() % (2 * part.size()));
      break;
    case 2:
      part.swap(*parts[random() % parts.size()]);
      break;
    case 3:
      stored.upto = random() % 10;
      break;
    default:
      stored.tail[random() % stored.tail.size()].seq = random() % 10;
  }
}

TEST_F(DataCipherTest, RejectsRandomCorruption) {
  test::for_each_seed(1, [&](std::uint64_t seed) {
    std::mt19937_64 random(seed);
    for (int round = 0; round < 200; ++round) {
      storage::Stored changed = sealed_;
      corrupt(changed, random);
      if (changed == sealed_) continue;
      const Result<std::string> url = cipher_->decrypt(name_, changed);
      ASSERT_FALSE(url.ok());
      EXPECT_EQ(url.error().reason(), "damaged");
    }
  });
}

}  // namespace
}  // namespace syncline

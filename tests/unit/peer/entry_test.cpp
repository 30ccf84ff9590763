// Names, tickets, messages and the bytes of entries.
#include "peer/object/entry.hpp"

#include <gtest/gtest.h>

#include "adapters/sodium/sodium_crypto.hpp"
#include "encoding/base64.hpp"
#include "peer/gossip/feed_carrier.hpp"
#include "peer/network/messages.hpp"
#include "peer/network/ticket.hpp"

namespace syncline::peer {
namespace {

class PeerFormats : public ::testing::Test {
 protected:
  Entry data_entry(std::string_view payload) const {
    return sign_entry(*crypto, keys, {Data{{{7}, {8}}, 2, {Hash{9}}, 5}}, view_of(payload));
  }

  const std::unique_ptr<ssb::Crypto> crypto = adapters::make_sodium_crypto();
  const ssb::KeyPair keys = crypto->key_pair({1});
  const std::string url = resolve_self("peer://self/a", keys.public_key);
};

TEST_F(PeerFormats, KeysAreRfc4648Base32) {
  PublicKey key{};
  std::ranges::copy(std::string_view("fooba"), key.begin());
  EXPECT_EQ(to_base32(key), "mzxw6ytb" + std::string(44, 'a'));
  EXPECT_EQ(parse_identity(identity_of(keys.public_key)).value(), keys.public_key);
  EXPECT_EQ(owner_of(url).value(), keys.public_key);
}

TEST_F(PeerFormats, AKeyHasOneSpelling) {
  EXPECT_TRUE(parse_identity("hyperty://peer/" + std::string(52, 'a')).ok());
  for (const std::string& key :
       {std::string(51, 'a') + "b", std::string(51, 'a'), std::string(53, 'a'),
        std::string(52, 'A'), std::string(52, '1')}) {
    EXPECT_FALSE(parse_identity("hyperty://peer/" + key).ok()) << key;
    EXPECT_FALSE(owner_of("peer://" + key + "/a").ok()) << key;
  }
}

TEST_F(PeerFormats, ADataEntryHasTheDocumentedLayout) {
  Bytes header = {1, 1, 7};
  header.resize(34);
  header.push_back(8);
  header.resize(42);
  header.insert(header.end(), {2, 1, 9});
  header.resize(76);
  header.push_back(5);
  std::ranges::copy(crypto->blake2b(view_of("abc")), std::back_inserter(header));
  const std::string message = "syncline entry\n" + std::string(text_of(header));
  std::ranges::copy(crypto->sign(view_of(message), keys), std::back_inserter(header));
  const Entry entry = data_entry("abc");
  EXPECT_EQ(text_of(*entry.bytes), std::string(text_of(header)) + "abc");
  EXPECT_EQ(entry.hash, crypto->blake2b(header));
}

TEST_F(PeerFormats, NoByteOfAnEntryCanBeChangedOrAdded) {
  const std::vector<Entry> entries = {data_entry("abc"),
                                      sign_entry(*crypto, keys, {Grant{{3}, Role::kWriter}, url}),
                                      prove_fork(*crypto, data_entry("a"), data_entry("b"))};
  const auto is_valid = [&](const Bytes& bytes) {
    const Result<Entry> decoded = decode_entry(*crypto, bytes);
    return decoded.ok() && is_signed_by(*crypto, *decoded, keys.public_key);
  };
  for (const Entry& entry : entries) {
    EXPECT_TRUE(is_valid(*entry.bytes));
    for (std::size_t at = 0; at <= entry.size; ++at) {
      Bytes changed = *entry.bytes;
      at < entry.size ? void(changed[at] ^= 1) : changed.push_back(0);
      EXPECT_FALSE(is_valid(changed)) << "byte " << at;
    }
  }
}

TEST_F(PeerFormats, OneEntryTwiceProvesNoFork) {
  const Entry entry = data_entry("a");
  EXPECT_FALSE(decode_entry(*crypto, *prove_fork(*crypto, entry, entry).bytes).ok());
  EXPECT_EQ(prove_fork(*crypto, entry, data_entry("b")).hash,
            prove_fork(*crypto, data_entry("b"), entry).hash);
}

TEST_F(PeerFormats, TicketsSurviveTheRoundTripAndErrorsDoNotQuoteThem) {
  const std::string text =
      encode_ticket({url, {4}, keys.public_key, {{"example.org", 4456, keys.public_key}}});
  const Ticket ticket = decode_ticket(text).value();
  EXPECT_EQ(ticket.url, url);
  EXPECT_EQ(ticket.seed, ssb::Key{4});
  EXPECT_EQ(ticket.addresses.at(0), (ssb::Address{"example.org", 4456, keys.public_key}));
  for (std::size_t size = 20; size < text.size(); ++size)
    EXPECT_EQ(decode_ticket(text.substr(0, size)).error().message().find(text.substr(9, 11)),
              std::string::npos);
}

TEST_F(PeerFormats, MessagesSurviveTheRoundTripAndTruncatedOnesAreRejected) {
  for (const Message& message : std::vector<Message>{
           Hello{true}, Summary{{1}}, List{{{{1}, {2}}}}, Ask{{1}},
           Have{url, true, {Hash{1}}, {Hash{2}}}, Want{{1}, {Hash{2}}}, Entries{url, {1, 2}},
           Presence{{1}, {3}}, Event{{1}, "rang", Value("door")}, Hello{false, Instance{1}},
           Buckets{{1, {{2, Digest{3}}}}}, Offer{url, {1}, 300}, WantParts{{1}, {2}, 300},
           Part{{1}, 2, {3}}, Claim{{{1}, {{{}, 1}}, {Hash{2}}}}, Receipt{{{1}}},
           Contacts{{{"a", 1, keys.public_key}}}, Sealed{{1}, 2, {3}}, Twin{}}) {
    const Bytes bytes = encode_message(message);
    EXPECT_EQ(encode_message(decode_message(bytes).value()), bytes);
    EXPECT_FALSE(decode_message(ByteView(bytes).first(bytes.size() - 1)).ok());
  }
}

TEST_F(PeerFormats, TheLargestInlineParcelFitsIntoAClassicMessage) {
  const Value content = encode_parcel({.packed = Bytes(tuning::kInlineBytesMax)});
  const ssb::FeedTip tip{1'000'000'000, "%" + encoding::to_base64(Hash{}) + ".sha256"};
  EXPECT_TRUE(ssb::sign_message(*crypto, keys, tip, 1'800'000'000'000, content).ok());
  EXPECT_EQ(decode_parcel(content).value().packed.size(), tuning::kInlineBytesMax);
}

}  // namespace
}  // namespace syncline::peer

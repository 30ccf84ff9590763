// Ids, secret files, addresses and invites.
#include "unit/ssb/support.hpp"

namespace syncline::ssb::test {
namespace {

std::string replaced(std::string text, const std::string& from, const std::string& to) {
  for (auto at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size()))
    text.replace(at, from.size(), to);
  return text;
}

TEST(SsbIds, RoundTripAndRejectOtherForms) {
  const PublicKey key = keys_of("a").public_key;
  EXPECT_EQ(*parse_feed_id(feed_id(key)), key);
  EXPECT_EQ(*parse_blob_id(blob_id(key)), key);
  for (const std::string& text : {std::string(), blob_id(key), feed_id(key).substr(1),
                                  replaced(feed_id(key), "=", ""), feed_id(key) + " "})
    EXPECT_FALSE(parse_feed_id(text).ok()) << text;
  EXPECT_EQ(*parse_network_key("1KHLiKZvAvjbY1ziZEHMXawbCEIM6qwjCDm3VYRan/s="),
            *parse_network_key("ssb"));
  EXPECT_FALSE(parse_network_key("c2hvcnQ=").ok());
}

TEST(SecretFile, IsReadAsEditorsSaveIt) {
  const std::string file = write_secret(keys_of("a"));
  std::string utf16 = "\xff\xfe";
  for (const char character : file) utf16 += {character, '\0'};
  for (const std::string& text :
       {file, "\xef\xbb\xbf" + file, replaced(file, "\n", "\r\n"), replaced(file, "\n", "\r"),
        utf16, replaced(file, ",\n", ", # a {comment}\n")}) {
    const Result<KeyPair> keys = parse_secret(sodium(), text);
    ASSERT_TRUE(keys.ok()) << keys.error().message();
    EXPECT_EQ(keys->seed, keys_of("a").seed);
    EXPECT_EQ(keys->public_key, keys_of("a").public_key);
  }
}

TEST(SecretFile, DamageIsReportedWithoutQuotingTheKey) {
  const std::string file = write_secret(keys_of("a"));
  const std::string secret = encoding::to_base64(keys_of("a").seed).substr(0, 8);
  for (const std::string& text :
       {std::string(), file.substr(0, file.find(secret) + 20), replaced(file, secret, "AAAAAAAA"),
        replaced(file, "\"" + secret, secret), replaced(file, "\"ed25519\"", "\"k256\""),
        replaced(file, feed_id(keys_of("a").public_key), feed_id(keys_of("b").public_key))}) {
    const Result<KeyPair> keys = parse_secret(sodium(), text);
    ASSERT_FALSE(keys.ok()) << text;
    EXPECT_EQ(keys.error().message().find(secret), std::string::npos);
  }
}

TEST(SsbAddress, ReadsMultiserverForms) {
  const PublicKey key = keys_of("a").public_key;
  const std::string shs = "~shs:" + encoding::to_base64(key);
  EXPECT_EQ(*parse_address("net:pub.example:8008" + shs), (Address{"pub.example", 8008, key}));
  EXPECT_EQ(parse_address("ws://a:1" + shs + ";net:b:2" + shs)->endpoint(), "b:2");
  EXPECT_EQ(parse_address("net:::1:9" + shs)->endpoint(), "[::1]:9");
  EXPECT_EQ(parse_address("net:[::1]:9" + shs)->to_string(), "net:::1:9" + shs);
  for (const std::string& text : {std::string("host:8008"), "net:host" + shs, "net::1" + shs,
                                  "net:host:0" + shs, "net:host:65536" + shs, "net:a\nb:1" + shs})
    EXPECT_FALSE(parse_address(text).ok()) << text;
}

TEST(PubInvite, ReadsBothFormsAndIsNeverQuoted) {
  const PublicKey key = keys_of("pub").public_key;
  const Key seed = keys_of("guest").seed;
  const std::string secret = encoding::to_base64(seed);
  for (const std::string& text : {"h:8008:" + feed_id(key) + "~" + secret,
                                  "net:h:8008~shs:" + encoding::to_base64(key) + ":" + secret}) {
    const Invite invite = parse_invite("\"" + text + "\"\n").take_or_throw();
    EXPECT_EQ(invite.pub, (Address{"h", 8008, key}));
    EXPECT_EQ(invite.seed, seed);
    for (const Error& error : {parse_invite(text + "x").error(), parse_address(text).error()})
      EXPECT_EQ(error.message().find(secret.substr(0, 6)), std::string::npos);
  }
}

}  // namespace
}  // namespace syncline::ssb::test

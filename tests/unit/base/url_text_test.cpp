#include "base/url_text.hpp"

#include <gtest/gtest.h>

#include "base/fnv.hpp"
#include "base/hex.hpp"

namespace syncline {
namespace {

TEST(Percent, AnInvalidEscapeStaysAndItsPlaceIsNamed) {
  const PercentDecoded decoded = decode_percents("a%2fb%zz%4");
  EXPECT_EQ(decoded.text, "a/b%zz%4");
  EXPECT_EQ(decoded.invalid_at, 5);
  EXPECT_EQ(decode_percents(percent_encode("50% \xff")).text, "50% \xff");
}

TEST(HostPort, SplitsAfterTheBrackets) {
  EXPECT_EQ(HostPort("[::1]:80").bare_host(), "::1");
  EXPECT_EQ(HostPort("[::1]:80").port_number(), 80);
  EXPECT_EQ(HostPort("[::1]").port, std::nullopt);
  for (const char* text : {"a", "a:", "a:65536", "a:-1", "a:8x"})
    EXPECT_EQ(HostPort(text).port_number(), std::nullopt) << text;
}

TEST(Hex, ReadsBothCasesAndOnlyTheGivenSize) {
  EXPECT_EQ(decode_hex("00aFf0", 3), (Bytes{0, 0xaf, 0xf0}));
  for (const char* text : {"00af", "00aff", "00affg", "00aff000"})
    EXPECT_EQ(decode_hex(text, 3), std::nullopt) << text;
  EXPECT_EQ(encode_hex(Bytes{0, 0xaf}), "00af");
  EXPECT_EQ(hex_of_number(0x1f600, 4, kHexUpper), "1F600");
}

TEST(Fnv, HasThePublishedValues) {
  EXPECT_EQ(fnv1a(std::string_view("foobar")), 0xbf9cf968);
  EXPECT_EQ(fnv1a_64("foobar"), 0x85944171f73967e8);
}

}  // namespace
}  // namespace syncline

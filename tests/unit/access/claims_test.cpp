// What a token says, and whom it is for.
#include "access/claims.hpp"

#include <gtest/gtest.h>

#include "encoding/base64.hpp"

namespace syncline::access {
namespace {

constexpr std::int64_t kNow = 1'700'000'000'000;

Result<Verified> read(const std::string& json) { return read_claims(Value::parse(json), kNow); }

TEST(Claims, SayWhoAndWhatAndForHowLong) {
  const auto who = read(R"({
      "sub": "Hyperty://Example.org/alice", "iat": 1, "nbf": 1700000000, "exp": 1700000060.5,
      "groups": ["staff"], "roles": ["editor"],
      "syncline": {"grants": [{"object": "comm://Example.org/**", "role": "writer"}],
                   "groups": ["interns"], "roles": []}})");
  ASSERT_TRUE(who.ok()) << who.error().message();
  EXPECT_EQ(who->identity, "hyperty://example.org/alice");
  EXPECT_EQ(who->until_ms, 1'700'000'060'500);
  EXPECT_EQ(*who->token,
            (Token{{{"comm://example.org/**", Role::kWriter}}, {"staff", "interns"}, {"editor"}}));
}

TEST(Claims, WithoutGrantsGrantNothing) {
  const auto who = read(R"({"sub": "hyperty://x/alice", "exp": 1800000000})");
  ASSERT_TRUE(who.ok());
  EXPECT_EQ(*who->token, Token{});
  EXPECT_EQ(role_on(who->token.get(), "comm://x/y"), Role::kNone);
}

TEST(Claims, HoldOnlyBetweenTheirDates) {
  EXPECT_FALSE(read(R"({"sub": "hyperty://x/a", "exp": 1700000000})").ok());
  EXPECT_TRUE(read(R"({"sub": "hyperty://x/a", "exp": 1700000000.001})").ok());
  EXPECT_TRUE(read(R"({"sub": "hyperty://x/a", "exp": 1800000000, "nbf": 1700000030})").ok())
      << "clock skew";
  EXPECT_FALSE(read(R"({"sub": "hyperty://x/a", "exp": 1800000000, "nbf": 1700000030.001})").ok());
  EXPECT_TRUE(read(R"({"sub": "hyperty://x/a", "exp": 1800000000, "nbf": -1e300})").ok());
  EXPECT_EQ(read(R"({"sub": "hyperty://x/a"})").error().message(),
            "the token has no expiry (\"exp\")");
  EXPECT_EQ(read(R"({"sub": "hyperty://x/a", "exp": 1800000000000})").error().message(),
            "the token has an expiry (\"exp\") in milliseconds, not in seconds");
  EXPECT_FALSE(read(R"({"sub": "hyperty://x/a", "exp": 1e300})").ok());
  EXPECT_FALSE(read(R"({"sub": "hyperty://x/a", "exp": -1e300})").ok());
}

TEST(Claims, ThatCannotBeReadAreNoHole) {
  for (
      const char* json : {
          "[]",
          "{}",
          R"({"exp": 2e9, "sub": 1})",
          R"({"exp": 2e9, "sub": "alice"})",
          R"({"exp": 2e9, "sub": "hyperty://x/alice/"})",
          R"({"sub": "hyperty://x/a", "exp": "tomorrow"})",
          R"({"sub": "hyperty://x/a", "exp": null})",
          R"({"exp": 2e9, "sub": "hyperty://x/a", "groups": 1})",
          R"({"exp": 2e9, "sub": "hyperty://x/a", "roles": [1]})",
          R"({"exp": 2e9, "sub": "hyperty://x/a", "syncline": []})",
          R"({"exp": 2e9, "sub": "hyperty://x/a", "syncline": {"grants": {}}})",
          R"({"exp": 2e9, "sub": "hyperty://x/a", "syncline": {"grants": ["**"]}})",
          R"({"exp": 2e9, "sub": "hyperty://x/a", "syncline": {"grants": [{"object": "comm://x/?", "role": "admin"}]}})",
          R"({"exp": 2e9, "sub": "hyperty://x/a", "syncline": {"grants": [{"object": "", "role": "admin"}]}})",
          R"({"exp": 2e9, "sub": "hyperty://x/a", "syncline": {"grants": [{"object": "**", "role": "none"}]}})",
          R"({"exp": 2e9, "sub": "hyperty://x/a", "syncline": {"grants": [{"object": "**"}]}})",
      }) {
    const auto who = read(json);
    ASSERT_FALSE(who.ok()) << json;
    EXPECT_EQ(who.error().code(), Code::kUnauthenticated);
  }
}

TEST(Claims, AreReadAsTheyWereWritten) {
  const Token token{{{"comm://x/*", Role::kReader}, {"**", Role::kAdmin}}, {}, {}};
  const Verified alice{.identity = "hyperty://x/alice",
                       .token = std::make_shared<const Token>(token),
                       .until_ms = kNow + 5000};
  const auto who = read_claims(write_claims(alice, kNow), kNow);
  ASSERT_TRUE(who.ok()) << who.error().message();
  EXPECT_EQ(who->identity, alice.identity);
  EXPECT_EQ(who->until_ms, alice.until_ms);
  EXPECT_EQ(*who->token, token);
}

TEST(Claims, TellTheBearerTheirName) {
  const auto token = [](std::string_view payload) {
    return "e30." + encoding::to_base64url(view_of(payload)) + ".AA";
  };
  EXPECT_EQ(bearer_of(token(R"({"sub":"hyperty://x/alice"})")), "hyperty://x/alice");
  for (const std::string& none :
       {std::string(), std::string("x"), std::string("a.b"), std::string("a.+.c"), token("[]"),
        token("{"), token("{}"), token(R"({"sub":1})")})
    EXPECT_EQ(bearer_of(none), "") << none;
}

}  // namespace
}  // namespace syncline::access

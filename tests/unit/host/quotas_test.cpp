// The accounting of quotas. tests/e2e/hub/quotas.mjs has the clients.
#include "host/quotas.hpp"

#include <gtest/gtest.h>

#include "encoding/json.hpp"

namespace syncline::host {
namespace {

using namespace std::chrono_literals;

class QuotasTest : public ::testing::Test {
 protected:
  static Result<QuotaSettings> parse(std::string_view json) {
    return QuotaSettings::parse(encoding::parse_json(json).value());
  }
  /// How many writes of `bytes` pass at `now`.
  int passing(Duration now, std::uint64_t bytes = 1) {
    int count = 0;
    while (count < 1000 && !quotas_.spend(alice_, {0, 1, bytes}, now)) ++count;
    return count;
  }

  const std::string alice_ = "hyperty://example.org/alice";
  Quotas quotas_;
};

TEST_F(QuotasTest, AreOffByDefaultAndThenRememberNothing) {
  EXPECT_EQ(passing(1s), 1000);
  EXPECT_TRUE(quotas_.connect(alice_, this, 1s).ok());
  EXPECT_EQ(quotas_.counters().identities, 0U);
}

TEST_F(QuotasTest, AllowABurstAndThenTheRate) {
  quotas_.configure(parse(R"({"updates": {"limit": 30, "seconds": 7}})").value());
  EXPECT_EQ(passing(0s), 30);
  int later = 0;
  for (Duration now = 10ms; now <= 70s; now += 10ms) later += passing(now);
  EXPECT_EQ(later, 300);
  EXPECT_EQ(passing(24h), 30);
  EXPECT_FALSE(quotas_.spend("hyperty://example.org/bob", {0, 1, 1}, 24h));
}

TEST_F(QuotasTest, LetAWriteAboveTheLimitPassAndNameTheLongestWait) {
  quotas_.configure(
      parse(R"({"updates": {"limit": 1, "seconds": 2}, "bytes": {"limit": 100, "seconds": 1}})")
          .value());
  EXPECT_EQ(passing(1s, 1000), 1);
  const QuotaExceeded exceeded = quotas_.spend(alice_, {0, 1, 1}, 1s).value();
  EXPECT_EQ(exceeded.error.reason(), "quota_bytes");
  EXPECT_EQ(exceeded.wait, 9010ms);
  EXPECT_EQ(passing(1s + exceeded.wait - 1ns), 0);
  EXPECT_EQ(passing(1s + exceeded.wait), 1);
  EXPECT_TRUE(quotas_.connect(alice_, this, 1s).ok());
}

TEST_F(QuotasTest, KeepAnOverdrawnIdentityOutUntilItOwesOneBucket) {
  quotas_.configure(parse(R"({"updates": {"limit": 10, "seconds": 10}})").value());
  quotas_.overdraw(alice_, {0, 25, 0}, 0s);
  EXPECT_EQ(quotas_.connect(alice_, this, 4s).error().reason(), "quota_updates");
  EXPECT_TRUE(quotas_.connect(alice_, this, 5s).ok());
}

TEST_F(QuotasTest, ForgetIdleIdentities) {
  quotas_.configure(parse(R"({"connections": 1, "creates": {"limit": 2, "seconds": 60}})").value());
  Handle connection = quotas_.connect(alice_, this, 0s).value();
  for (int i = 0; i < 1000; ++i)
    EXPECT_FALSE(quotas_.spend(alice_ + std::to_string(i), {1, 0, 0}, 0s));
  quotas_.sweep(29s);
  EXPECT_EQ(quotas_.counters().identities, 1001U);
  quotas_.sweep(30s);
  EXPECT_EQ(quotas_.counters().identities, 1U);
  EXPECT_EQ(quotas_.connect(alice_, &connection, 30s).error().reason(), "quota_connections");
  connection.reset();
  quotas_.sweep(30s);
  EXPECT_EQ(quotas_.counters().identities, 0U);
}

TEST_F(QuotasTest, NameTheWrongKey) {
  for (const auto& [json, start] : {
           std::pair{"[]", "quotas: expected a JSON object"},
           {R"({"update": 1})", "quotas: unknown field \"update\""},
           {R"({"connections": 0})", "quotas.connections: invalid value 0"},
           {R"({"bytes": {"limit": 1}})", "quotas.bytes: invalid value"},
           {R"({"creates": {"limit": 1, "seconds": 0.5}})", "quotas.creates.seconds: invalid"},
           {R"({"exempt": ["alice"]})", "quotas.exempt: invalid value \"alice\""},
       })
    EXPECT_TRUE(parse(json).error().message().starts_with(start)) << json;
}

}  // namespace
}  // namespace syncline::host

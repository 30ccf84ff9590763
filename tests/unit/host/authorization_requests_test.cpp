// How a hub paces its requests to `auth.authorize_url`, on virtual time.
#include "host/authorization_requests.hpp"

#include <gtest/gtest.h>

#include <random>

#include "base/log.hpp"
#include "support/test_executor.hpp"

namespace syncline::host {
namespace {

using namespace std::chrono_literals;

/// The backend answers one request after the other, also those that the hub has given up.
class AuthorizationPace : public ::testing::Test, private transport::HttpClient, private Random {
 protected:
  AuthorizationPace() {
    log::install([](log::Level, std::string_view, std::string_view) {});
    requests_.configure(AuthorizationSettings{.url = "https://example.org/", .secrets = {{1}}},
                        this, [](ByteView, ByteView) { return Bytes(); });
  }
  ~AuthorizationPace() override { log::install({}); }

  /// Asks again a second after each failure, if `repeats`.
  void ask(int count, const std::string& identity, bool repeats = false) {
    for (int i = 0; i < count; ++i)
      requests_.ask({identity, "comm://example.org/" + std::to_string(i)},
                    [this, identity, repeats](const Result<access::Role>& role) {
                      ++(role.ok() ? granted_[identity] : failed_);
                      if (!role.ok() && repeats)
                        executor_.after(1s, [=, this] { ask(1, identity, true); }).release();
                    });
  }

  test::TestExecutor executor_;
  Duration cost_ = 50ms;
  int status_ = 200;
  std::string retry_after_;
  int sent_ = 0;
  int most_in_flight_ = 0;
  std::map<std::string, int> granted_;
  int failed_ = 0;

 private:
  Handle send(transport::OutgoingRequest request,
              std::function<void(Result<transport::Response>)> done) override {
    ++sent_;
    most_in_flight_ = std::max(most_in_flight_, ++in_flight_);
    busy_until_ = std::max(busy_until_, executor_.now()) + cost_;
    const Duration wait = busy_until_ - executor_.now();
    auto response = transport::Response::json(status_, R"({"role": "writer"})");
    if (!retry_after_.empty()) response.headers.add("Retry-After", retry_after_);
    const bool is_late = wait > request.timeout;
    return executor_.after(std::min(wait, request.timeout), [=, this] {
      --in_flight_;
      is_late ? done(Error(Code::kTimeout, "timed out")) : done(response);
    });
  }
  std::uint64_t next() override { return random_(); }

  std::mt19937_64 random_{1};
  int in_flight_ = 0;
  Duration busy_until_{0};
  AuthorizationRequests requests_{executor_, executor_, *this};
};

TEST_F(AuthorizationPace, ABurstWaitsItsTurn) {
  ask(500, "ann");
  executor_.advance(26s);
  EXPECT_EQ(granted_["ann"], 500);
  EXPECT_EQ(sent_, 500);
  EXPECT_LE(most_in_flight_, static_cast<int>(tuning::kAuthorizationConcurrency));
}

TEST_F(AuthorizationPace, ASlowBackendWastesLittleOfItsTime) {
  cost_ = 400ms;
  ask(500, "ann", true);
  executor_.advance(500 * cost_ * 3 / 2);
  EXPECT_EQ(granted_["ann"], 500);
}

TEST_F(AuthorizationPace, IdentitiesTakeTurns) {
  ask(5000, "ann");
  ask(1, "bea");
  executor_.advance(2s);
  EXPECT_EQ(granted_["bea"], 1);
  executor_.advance(40s);
  EXPECT_EQ(granted_["ann"] + failed_, 5000) << "no question waits for ever";
}

TEST_F(AuthorizationPace, ABackendThatIsDownGetsFewRequestsAndGrantsNothing) {
  cost_ = 1ms;
  status_ = 503;
  ask(500, "ann", true);
  executor_.advance(6s);
  EXPECT_GE(failed_, 500);
  executor_.advance(54s);
  EXPECT_LT(sent_, 60);
  EXPECT_EQ(granted_["ann"], 0);
  status_ = 200;
  executor_.advance(7s);
  EXPECT_EQ(granted_["ann"], 500);
}

TEST_F(AuthorizationPace, AShortRetryAfterFailsNoQuestion) {
  status_ = 429;
  retry_after_ = "2";
  ask(1, "ann");
  executor_.advance(1s);
  status_ = 200;
  ask(1, "bea");
  executor_.advance(1s);
  EXPECT_EQ(sent_, 1);
  executor_.advance(1s);
  EXPECT_EQ(granted_["ann"] + granted_["bea"], 2);
}

TEST_F(AuthorizationPace, ALongRetryAfterFailsQuestionsAtOnce) {
  status_ = 503;
  retry_after_ = "3600";
  ask(1, "ann");
  executor_.advance(1s);
  ask(1, "bea");
  executor_.advance(1s);
  EXPECT_EQ(failed_, 2);
  EXPECT_EQ(sent_, 1);
  status_ = 200;
  executor_.advance(tuning::kAuthorizationRetryAfterMost);
  ask(1, "bea");
  executor_.advance(1s);
  EXPECT_EQ(granted_["bea"], 1);
}

}  // namespace
}  // namespace syncline::host

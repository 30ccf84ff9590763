// Token functions on real threads.
#include <gtest/gtest.h>

#include <future>
#include <optional>

#include "people.hpp"
#include "syncline/late_shutdown.hpp"

namespace syncline {
namespace {

class TokenFunctions : public ::testing::Test {
 protected:
  const Syncer host_{{.identity = kBob, .listen = "127.0.0.1:0"}};
  SyncerOptions options_{.identity = kAlice, .hub = host_.address()};
  std::promise<void> asked_;
  std::promise<void> released_;
};

TEST_F(TokenFunctions, ASlowOneDoesNotHoldTheLock) {
  options_.new_token = [&] {
    asked_.set_value();
    EXPECT_EQ(released_.get_future().wait_for(std::chrono::minutes(1)), std::future_status::ready);
    return std::string();
  };
  Syncer alice(options_);
  asked_.get_future().wait();
  Pending<DataObject> board = alice.create(kBoard);
  released_.set_value();
  board.get();
}

TEST_F(TokenFunctions, OneCannotWaitButMayCauseAShutdown) {
  std::optional<Syncer> alice;
  options_.new_token = [&] {
    released_.get_future().wait();
    EXPECT_EQ(reason([&] { alice->create(kBoard).get(); }), "inside");
    alice.reset();
    asked_.set_value();
    return std::string();
  };
  alice.emplace(options_);
  released_.set_value();
  asked_.get_future().wait();
  wait_for_late_shutdowns();
}

TEST_F(TokenFunctions, AnAsyncOneAnswersFromAnyThreadEvenAfterAShutdown) {
  std::optional<TokenRequest> request;
  options_.poll = true;
  options_.async_token = [&](const TokenRequest& given) { request = given; };
  {
    Syncer alice(options_);
    while (!request) alice.poll();
    std::async(std::launch::async, [&] { request->answer(""); }).get();
    alice.create(kBoard).get();
  }
  request->answer("late");
}

TEST_F(TokenFunctions, ATimeoutNamesTheirRefusal) {
  options_.async_token = [](const TokenRequest& request) { request.refuse("no login server"); };
  Syncer alice(options_);
  EXPECT_EQ(reason([&] { alice.catch_up(kBoard).get(); }), "unauthenticated");
  try {
    alice.subscribe(kBoard).get(std::chrono::milliseconds(1));
    FAIL();
  } catch (const Error& error) {
    EXPECT_EQ(error.message(), "no answer within 1 ms: the token callback failed: no login server");
  }
}

}  // namespace
}  // namespace syncline

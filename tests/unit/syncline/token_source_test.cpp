// Token functions on real threads.
#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <optional>
#include <thread>

#include "people.hpp"
#include "support/temporary_directory.hpp"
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

TEST_F(TokenFunctions, ATimeoutNamesOneThatHasNotAnswered) {
  options_.new_token = [&] {
    asked_.set_value();
    released_.get_future().wait();
    return std::string();
  };
  Syncer alice(options_);
  asked_.get_future().wait();
  std::string message;
  try {
    alice.subscribe(kBoard).get(std::chrono::milliseconds(1));
  } catch (const Error& error) {
    message = error.message();
  }
  released_.set_value();
  EXPECT_EQ(message, "no answer within 1 ms: the token function has not answered yet");
}

/// Alice has an object, and her token function runs because the hub has restarted.
class RunningTokenFunction : public ::testing::Test {
 protected:
  void start(const std::function<void()>& body) {
    start_hub("127.0.0.1:0");
    SyncerOptions options = through(*hub_, kAlice);
    options.new_token = [this, body] {
      if (has_board_.exchange(false)) {
        asked_.set_value();
        body();
      }
      return std::string();
    };
    board_ = alice_.emplace(options).create(kBoard, Value::object({{"n", 0}})).get();
    const std::string address = hub_->address();
    hub_.reset();
    has_board_ = true;
    start_hub(address);
    asked_.get_future().wait();
  }
  void start_hub(const std::string& address) {
    hub_ = std::make_unique<HubProcess>(
        HubProcessOptions{.hub = {.listen = address}, .data = directory_.file("hub")});
  }

  const test::TemporaryDirectory directory_;
  std::unique_ptr<HubProcess> hub_;
  std::promise<void> asked_;
  std::promise<void> released_;
  std::atomic<bool> has_board_ = false;
  DataObject board_;
  std::optional<Syncer> alice_;
};

TEST_F(RunningTokenFunction, MayUseTheSyncerAndItsObjectsAndThenDestroyIt) {
  start([&] {
    EXPECT_FALSE(alice_->connected());
    int calls = 0;
    const Handle observer = board_.observe([&](const Changes&) { ++calls; });
    board_.transact([&] { board_["n"] = 1; });
    EXPECT_EQ(calls, 1);
    alice_.reset();
    EXPECT_EQ(board_["n"].get(), Value(1));
    released_.set_value();
  });
  released_.get_future().wait();
  wait_for_late_shutdowns();
}

TEST_F(RunningTokenFunction, DoesNotUseUpTheDestructorsTimeToFlush) {
  start([&] {
    // That time is 2 s on the real clock.
    std::this_thread::sleep_for(std::chrono::milliseconds(2200));
    board_["by_function"] = 1;
  });
  board_["n"] = 1;
  alice_.reset();
  Syncer again(through(*hub_, kAlice));
  EXPECT_EQ(again.subscribe(kBoard).get().get(), Value::object({{"n", 1}, {"by_function", 1}}));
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

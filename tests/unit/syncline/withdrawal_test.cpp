// Cancelled requests, deadlines, and callbacks with handles.
#include <gtest/gtest.h>

#include <thread>

#include "people.hpp"
#include "sync/host_clock.hpp"
#include "syncline/syncline.hpp"

namespace syncline {
namespace {

using namespace std::chrono_literals;

/// A syncer in poll mode does nothing until it is polled, which stands for being offline or
/// stalled.
class Withdrawing : public testing::Test {
 protected:
  Withdrawing() { robot_.catch_up(kBoard).get(); }

  SyncerOptions polled(const char* identity) const {
    SyncerOptions options = through(hub_, identity);
    options.poll = true;
    return options;
  }
  /// Lets the robot answer, and returns the reason of the call's error.
  std::string outcome_of(Pending<Value> call) {
    while (!call.ready()) {
      robot_.poll();
      pilot_.poll();
    }
    return reason([&] { call.get(); });
  }

  HubProcess hub_{{.hub = {.listen = "127.0.0.1:0"}}};
  Syncer robot_{polled(kAlice)};
  const DataObject state_ = robot_.create(kBoard, {}, {.access = "open"}).get();
  std::vector<Value> moves_;
  const Handle serving_ = robot_.on_execute(kBoard, "move", [this](const Question& call) {
    moves_.push_back(call.value());
    call.answer();
  });
  Syncer pilot_{polled(kBob)};
};

TEST_F(Withdrawing, ACancelledRequestIsNotSent) {
  const Pending<Value> first = pilot_.execute(kBoard, "move", 1);
  const Pending<Value> second = pilot_.execute(kBoard, "move", 2);
  EXPECT_TRUE(first.cancel());
  EXPECT_FALSE(first.cancel());
  EXPECT_EQ(outcome_of(first), "cancelled");
  EXPECT_EQ(outcome_of(second), "none");
  const Pending<Value> sent = pilot_.execute(kBoard, "move", 3);
  EXPECT_FALSE(sent.cancel());
  EXPECT_EQ(outcome_of(sent), "none");
  EXPECT_EQ(moves_, (std::vector<Value>{2, 3}));
}

TEST_F(Withdrawing, CancellingLeavesOtherCallersAlone) {
  const std::string other = "comm://example.org/other";
  EXPECT_TRUE(pilot_.create(other).cancel());
  EXPECT_TRUE(pilot_.open(other).cancel());
  EXPECT_FALSE(pilot_.flush().cancel());
  const Pending<DataObject> first = pilot_.subscribe(kBoard);
  Pending<DataObject> second = pilot_.subscribe(kBoard);
  EXPECT_TRUE(first.cancel());
  EXPECT_EQ(second.get().url(), kBoard);
  EXPECT_EQ(reason([&] { pilot_.subscribe(other).get(); }), "not_found");
}

TEST_F(Withdrawing, ACallThatIsUnsentAtItsDeadlineIsNotRun) {
  const Pending<Value> late = pilot_.execute(kBoard, "move", 1, 1ms);
  std::this_thread::sleep_for(5ms);
  EXPECT_EQ(outcome_of(late), "deadline");
  EXPECT_EQ(outcome_of(pilot_.execute(kBoard, "move", 2, 1h)), "none");
  EXPECT_EQ(moves_, std::vector<Value>{2});
}

TEST_F(Withdrawing, ACallThatReachesAStalledHandlerLateIsNotRun) {
  pilot_.subscribe(kBoard).get();
  const Pending<Value> late = pilot_.execute(kBoard, "move", 1, 200ms);
  pilot_.catch_up(kBoard).get();
  std::this_thread::sleep_for(210ms);
  EXPECT_EQ(outcome_of(late), "deadline");
  EXPECT_TRUE(moves_.empty());
}

TEST_F(Withdrawing, ACallbackEndsWithItsHandleAndMayBeMoveOnly) {
  std::vector<int> called;
  const auto noting = [&](int number) {
    return
        [&called, held = std::make_unique<int>(number)](const auto&) { called.push_back(*held); };
  };
  Pending<DataObject> missing = pilot_.subscribe("comm://example.org/none");
  const Handle kept = missing.on_done(noting(1), noting(2));
  Handle dropped = missing.on_done(noting(3), noting(4));
  dropped.reset();
  const Handle observing = state_.observe(noting(5));
  reason([&] { missing.get(); });
  pilot_.poll();
  state_["n"] = 1;
  EXPECT_EQ(called, (std::vector<int>{2, 5}));
}

TEST(HostClock, BoundsTheHostsTimeWhateverTheLocalOneIs) {
  sync::HostClock clock;
  EXPECT_EQ(clock.earliest_at(1s), 0U);
  clock.add_reading(50'000, 1000ms, 1400ms);
  EXPECT_EQ(clock.earliest_at(2s), 50'600U);
  EXPECT_EQ(clock.latest_at(2s), 51'001U);
  // A slow answer does not widen the bounds beyond the possible drift.
  clock.add_reading(60'000, 5000ms, 11400ms);
  EXPECT_EQ(clock.latest_at(12s), 61'002U);
  EXPECT_TRUE(clock.is_outdated(2min));
  // The host's clock was set.
  clock.add_reading(900'000, 20s, 20s);
  EXPECT_EQ(clock.earliest_at(21s), 901'000U);
}

}  // namespace
}  // namespace syncline

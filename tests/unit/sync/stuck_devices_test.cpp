// Requests behind a creation, removals of objects that no hub has confirmed, and silent links.
#include <gtest/gtest.h>

#include <algorithm>

#include "cable.hpp"
#include "hyperties.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

using std::chrono::seconds;

/// Bob has a data file, and may lose his connection.
class StuckDevicesTest : public HypertiesTest {
 protected:
  void SetUp() override { start_bob(); }
  void start_bob() {
    bob_.reset();
    settle();
    bob_ = hyperty(kBob, {.storage = &file_}, &cable_);
  }
  void go_offline() {
    cable_.unplug();
    settle();
  }
  void go_online() {
    cable_.plug();
    reconnect();
  }
  void reconnect() {
    bob_->syncer->reconnect([](const Result<void>&) {});
    settle();
  }
  void open_offline() {
    go_offline();
    ask<Object>([&](auto then) {
      bob_->syncer->copies().open(kBoard, {{"title", ""}}, {}, then);
    }).take_or_throw();
  }
  /// Each leaves its result in `results_`.
  void read() {
    bob_->syncer->calls().read(kBoard, {.pointer = "/title"}, [this](const Result<Value>& title) {
      results_.push_back(title.ok() ? title->as<std::string>()
                                    : std::string(title.error().reason()));
    });
  }
  void edit(const char* title) {
    bob_->syncer->calls().edit(kBoard, {}, {{"set", "/title", title}}, [this](const auto& edited) {
      results_.emplace_back(edited.ok() ? "edited" : edited.error().reason());
    });
  }
  void remove() {
    bob_->syncer->copies().remove(kBoard, [this](const Result<void>& removed) {
      results_.emplace_back(removed.ok() ? "removed" : removed.error().reason());
    });
    settle();
  }
  bool is_at_hub() { return try_subscribe(*hyperty(kBob)).ok(); }
  std::ptrdiff_t connections() const { return std::ranges::count(sequence_, "bob <- welcome"); }

  using Results = std::vector<std::string>;
  Results results_;
  Cable cable_{executor_, connector_};
  storage::MemoryStorage file_{executor_};
  std::unique_ptr<Hyperty> bob_;
};

TEST_F(StuckDevicesTest, RequestsWaitBehindACreationAndKeepTheirOrder) {
  go_offline();
  create(*bob_, {{"title", "Leak"}});
  read();
  edit("Flood");
  read();
  go_online();
  // The edit completes once the copy has it.
  EXPECT_EQ(results_, (Results{"Leak", "Flood", "edited"}));
}

TEST_F(StuckDevicesTest, ARequestWaitsWhileTheHubCannotStoreTheCreation) {
  go_offline();
  create(*bob_, {{"title", "Leak"}});
  read();
  storage_.fail_appends(Error(Code::kInternal, "storage", "the disk is full"));
  go_online();
  executor_.advance(seconds(1));
  EXPECT_TRUE(results_.empty());
  storage_.fail_appends({});
  executor_.advance(seconds(10));
  EXPECT_EQ(results_, Results{"Leak"});
}

TEST_F(StuckDevicesTest, ARequestBehindACreationKeepsItsTimeout) {
  go_offline();
  create(*bob_, {{"title", "Leak"}});
  edit("late");
  executor_.advance(tuning::kRequestTimeout);
  go_online();
  read();
  settle();
  EXPECT_EQ(results_, (Results{"unavailable", "Leak"}));
}

TEST_F(StuckDevicesTest, AWaitingEditNeverChangesTheObjectThatHasTakenTheUrl) {
  create(*hyperty(kAlice), {{"title", "Hers"}}, {.access = "open"});
  go_offline();
  create(*bob_, {{"title", "His"}});
  edit("Overwritten");
  read();
  go_online();
  std::ranges::sort(results_);
  EXPECT_EQ(results_, (Results{"Hers", "exists"}));
}

TEST_F(StuckDevicesTest, RemovingCancelsACreationThatNoRunHasSent) {
  go_offline();
  create(*bob_, {{"title", "Mistake"}});
  start_bob();
  remove();
  EXPECT_EQ(results_, Results{"removed"});
  go_online();
  EXPECT_EQ(std::ranges::count(sequence_, "bob -> create"), 0);
}

TEST_F(StuckDevicesTest, ACreationWhoseAnswerWasLostIsRemovedAtTheHub) {
  go_offline();
  create(*bob_, {{"title", "Mistake"}});
  bob_->syncer->trace_messages([this](bool, std::string_view message, const std::string&) {
    if (message == "create") cable_.is_deaf = true;
  });
  go_online();
  ASSERT_TRUE(is_at_hub());
  cable_.is_deaf = false;
  go_offline();
  start_bob();
  remove();
  EXPECT_TRUE(results_.empty());
  go_online();
  EXPECT_EQ(results_, Results{"removed"});
  EXPECT_FALSE(is_at_hub());
}

TEST_F(StuckDevicesTest, RemovingAnOpenedObjectFailsOrReachesTheHub) {
  create(*hyperty(kBob), {{"title", "Note"}});
  open_offline();
  remove();
  executor_.advance(tuning::kRequestTimeout);
  EXPECT_EQ(results_, Results{"timeout"});
  remove();
  go_online();
  EXPECT_EQ(results_, (Results{"timeout", "removed"}));
  EXPECT_FALSE(is_at_hub());
}

TEST_F(StuckDevicesTest, ReconnectKeepsAConnectionThatAnswers) {
  reconnect();
  executor_.advance(seconds(60));
  EXPECT_EQ(connections(), 1);
}

TEST_F(StuckDevicesTest, ReconnectReplacesASilentConnectionUnderConstantWriting) {
  const DataObject his = create(*bob_, {{"n", 0}});
  cable_.is_mute = true;
  for (int tenth = 1; tenth < 10 * tuning::kProbeSeconds; ++tenth) {
    bob_->syncer->reconnect([](const Result<void>&) {});
    his["n"] = tenth;
    executor_.advance(std::chrono::milliseconds(100));
  }
  EXPECT_TRUE(bob_->syncer->connected());
  cable_.is_mute = false;
  executor_.advance(seconds(1));
  EXPECT_EQ(connections(), 2);
  EXPECT_TRUE(bob_->syncer->unacknowledged().empty());
}

TEST_F(StuckDevicesTest, ReconnectWaitsForARequestThatCannotBeRepeated) {
  create(*bob_, {{"title", "Plan"}});
  cable_.is_mute = true;
  edit("Plan B");
  reconnect();
  executor_.advance(tuning::kRequestTimeout - seconds(1));
  EXPECT_TRUE(results_.empty());
  EXPECT_EQ(connections(), 1);
}

}  // namespace
}  // namespace syncline::sync

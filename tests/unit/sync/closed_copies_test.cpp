// Copies that stay in the data file without being in memory, and an open() with another initial
// value.
#include <gtest/gtest.h>

#include <algorithm>

#include "cable.hpp"
#include "hyperties.hpp"
#include "syncline/live_text.hpp"

namespace syncline::sync {
namespace {

/// Alice owns the board. Bob has a data file, and may lose his connection.
class ClosedCopiesTest : public HypertiesTest {
 protected:
  void start_bob(ConflictHook hook = {}) {
    bob_.reset();
    settle();
    sequence_.clear();
    bob_ = hyperty(
        kBob, {.storage = &file_, .on_conflict = std::move(hook), .load_on_demand = true}, &cable_);
  }
  void go_offline() {
    cable_.unplug();
    settle();
  }
  void go_online() {
    cable_.plug();
    executor_.advance(std::chrono::minutes(1));
  }
  Result<void> close() {
    return done([&](auto then) { bob_->syncer->copies().close(kBoard, then); });
  }
  /// Only a copy in memory can catch up.
  bool is_loaded() {
    return done([&](auto then) { bob_->syncer->copies().catch_up(kBoard, then); }).ok();
  }
  DataObject open(const Value& initial) {
    return DataObject(ask<Object>([&](auto then) {
                        bob_->syncer->copies().open(kBoard, initial, {}, then);
                      }).take_or_throw());
  }
  void resume(std::uint64_t id) {
    done([&](auto then) { bob_->syncer->rejected_work().resume(kBoard, id, then); }).or_throw();
    done([&](auto then) { bob_->syncer->flush(then); }).or_throw();
  }
  void set_access(const char* access) {
    done([&](auto then) {
      alice_->syncer->calls().set_access(kBoard, access, 0, then);
    }).or_throw();
  }
  void SetUp() override { start_bob(); }

  Cable cable_{executor_, connector_};
  storage::MemoryStorage file_{executor_};
  std::unique_ptr<Hyperty> alice_ = hyperty(kAlice);
  const DataObject hers_ =
      create(*alice_, {{"title", "Plan"}, {"log", Value::object()}}, {.access = "open"});
  std::unique_ptr<Hyperty> bob_;
};

TEST_F(ClosedCopiesTest, AStartListsASettledCopyAndLoadsItOnlyOnRequest) {
  subscribe(*bob_);
  start_bob();
  EXPECT_EQ(std::ranges::count(sequence_, "bob -> subscribe"), 0);
  EXPECT_EQ(bob_->syncer->copies().urls(), std::vector<std::string>{kBoard});
  EXPECT_EQ(try_create(*bob_, Value::object()).error().reason(), "exists");
  hers_["title"] = "Plan B";
  go_offline();
  const DataObject his = open({{"other", 1}});
  EXPECT_EQ(his["title"], "Plan");
  go_online();
  EXPECT_EQ(his.get(), hers_.get());
}

TEST_F(ClosedCopiesTest, ClosingCompressesWhatEveryStartWouldRead) {
  const Value notes(std::string(200'000, 'x'));
  subscribe(*bob_)["notes"] = notes;
  close().or_throw();
  settle();
  const auto stored = ask<std::optional<storage::Stored>>([&](auto then) {
                        file_.load(kBoard, then);
                      }).take_or_throw();
  EXPECT_TRUE(stored->tail.empty());
  EXPECT_LT(stored->snapshot.size(), 20'000U);
  start_bob();
  go_offline();
  EXPECT_EQ(subscribe(*bob_)["notes"].get(), notes);
}

TEST_F(ClosedCopiesTest, ClosingEndsTheObjectAndItsEditsStillGoOut) {
  const DataObject his = subscribe(*bob_);
  go_offline();
  his["title"] = "Plan B";
  ASSERT_TRUE(close().ok());
  EXPECT_EQ(his.ended()->reason(), "unsubscribed");
  EXPECT_THROW(his["title"] = "late", Error);
  EXPECT_EQ(bob_->syncer->sign_out().take_losses().unsent.size(), 1U);
  go_online();
  EXPECT_EQ(hers_["title"], "Plan B");
  EXPECT_FALSE(is_loaded());
  EXPECT_TRUE(bob_->syncer->rejected_work().list().empty());
  go_offline();
  EXPECT_EQ(subscribe(*bob_)["title"], "Plan B");
}

TEST_F(ClosedCopiesTest, ACopyWithUnsentEditsCanBeReopenedAndIsLoadedAtAStart) {
  subscribe(*bob_);
  go_offline();
  for (const char* day : {"monday", "tuesday"}) {
    subscribe(*bob_)["log"][day] = 1;
    ASSERT_TRUE(close().ok());
  }
  start_bob();
  go_online();
  EXPECT_EQ(hers_["log"].size(), 2U);
}

TEST_F(ClosedCopiesTest, AListenerMayReopenTheCopyThatEnds) {
  const DataObject his = subscribe(*bob_);
  std::optional<DataObject> again;
  const Handle listening = his.on_end([&](const Error&) {
    bob_->syncer->copies().subscribe(kBoard, [&](Result<Object> copy) { again.emplace(*copy); });
  });
  ASSERT_TRUE(close().ok());
  hers_["title"] = "Plan B";
  settle();
  EXPECT_EQ(again.value()["title"], "Plan B");
}

TEST_F(ClosedCopiesTest, ARejectedEditOfAClosedCopyIsReportedAndResumed) {
  const DataObject his = subscribe(*bob_);
  go_offline();
  his["title"] = "Plan B";
  ASSERT_TRUE(close().ok());
  set_access("owner");
  go_online();
  EXPECT_EQ(bob_->refused, std::vector<std::string>{"denied"});
  set_access("open");
  start_bob();
  resume(bob_->syncer->rejected_work().list().at(0).id);
  EXPECT_EQ(hers_["title"], "Plan B");
  EXPECT_FALSE(is_loaded());
}

TEST_F(ClosedCopiesTest, EachCallLeadsToTheStateThatTheReadmeNames) {
  using enum Copies::State;
  Copies& copies = bob_->syncer->copies();
  const auto ignore = [](const auto&) {};
  const auto expect = [&](Copies::State at_once, Copies::State in_the_end) {
    EXPECT_EQ(copies.state_of(kBoard), at_once);
    settle();
    EXPECT_EQ(copies.state_of(kBoard), in_the_end);
  };
  copies.subscribe(kBoard, ignore);
  expect(kSubscribing, kOpen);
  copies.close(kBoard, ignore);
  expect(kLeaving, kClosed);
  copies.subscribe(kBoard, ignore);
  expect(kLoading, kOpen);
  copies.unsubscribe(kBoard, ignore);
  copies.subscribe(kBoard, ignore);
  expect(kOpen, kOpen);
  copies.forget(kBoard, ignore);
  expect(kOpen, kAbsent);

  subscribe(*bob_);
  go_offline();
  copies.remove(kBoard, ignore);
  expect(kDeleting, kDeleting);
  EXPECT_EQ(try_subscribe(*bob_).error().code(), Code::kGone);
  EXPECT_EQ(try_create(*bob_, Value::object()).error().reason(), "deleting");
  copies.forget(kBoard, ignore);
  expect(kDeleting, kAbsent);
}

TEST_F(ClosedCopiesTest, UnsubscribingOrRemovingDeletesAClosedCopy) {
  done([&](auto then) {
    alice_->syncer->calls().transfer(kBoard, kBob, {.at_once = true}, then);
  }).or_throw();
  for (const bool removes : {false, true}) {
    subscribe(*bob_);
    ASSERT_TRUE(close().ok());
    Copies& copies = bob_->syncer->copies();
    done([&](auto then) {
      removes ? copies.remove(kBoard, then) : copies.unsubscribe(kBoard, then);
    }).or_throw();
    start_bob();
    EXPECT_TRUE(bob_->syncer->copies().urls().empty());
  }
}

TEST_F(ClosedCopiesTest, ASignOutComparesClosedCopiesWithTheHub) {
  subscribe(*bob_);
  const auto losses = [&] {
    done([&](auto then) {
      bob_->syncer->sign_out().prepare(std::chrono::seconds(5), then);
    }).or_throw();
    return bob_->syncer->sign_out().take_losses().unsent;
  };
  start_bob();
  EXPECT_TRUE(losses().empty());
  storage::MemoryStorage empty(executor_);
  host::Host restored(executor_, executor_, random_, empty);
  host::LoopbackConnector connector(executor_, restored);
  bob_.reset();
  bob_ = hyperty(kBob, {.storage = &file_, .load_on_demand = true}, &connector);
  EXPECT_EQ(losses(), std::set<std::string>{kBoard});
  bob_.reset();
  settle();
}

TEST_F(ClosedCopiesTest, KeepingNeedsADataFile) {
  EXPECT_EQ(done([&](auto then) { alice_->syncer->copies().close(kBoard, then); }).error().code(),
            Code::kMalformed);
  EXPECT_EQ(close().error().code(), Code::kNotFound);
}

/// Bob writes in a shape while offline, and has a conflict hook.
class OvertakenWithHookTest : public ClosedCopiesTest {
 protected:
  /// Returns Bob's reports after Alice has run `edit`.
  std::vector<RejectedEdit> meet(const Resolution& answer, const std::function<void()>& edit) {
    hers_["log"]["a"] = Value::object({{"y", 0}});
    start_bob([answer](const Conflict&) { return answer; });
    const DataObject his = subscribe(*bob_);
    go_offline();
    his["log"]["a"]["y"] = 33;
    edit();
    go_online();
    EXPECT_EQ(his.get(), hers_.get());
    return bob_->syncer->rejected_work().list();
  }
};

TEST_F(OvertakenWithHookTest, AWriteInARestoredRecordIsReportedWithoutAConflict) {
  const std::vector<RejectedEdit> parked = meet(Resolution::drop(), [&] {
    hers_["log"]["a"].remove();
    hers_["log"]["a"] = Value::object({{"y", 0}});
  });
  ASSERT_EQ(parked.size(), 1U);
  resume(parked[0].id);
  EXPECT_EQ(hers_["log"]["a"]["y"], 33);
}

TEST_F(OvertakenWithHookTest, MergeReportsAWriteInARemovedRecord) {
  const std::vector<RejectedEdit> parked =
      meet(Resolution::merge(), [&] { hers_["log"]["a"].remove(); });
  ASSERT_EQ(parked.size(), 1U);
  EXPECT_EQ(parked[0].why.reason(), "moved_meanwhile");
}

TEST_F(OvertakenWithHookTest, KeepNeedsNoReport) {
  EXPECT_TRUE(meet(Resolution::keep(), [&] { hers_["log"]["a"].remove(); }).empty());
  EXPECT_EQ(hers_["log"]["a"]["y"], 33);
}

TEST_F(OvertakenWithHookTest, DropNeedsNoReport) {
  EXPECT_TRUE(meet(Resolution::drop(), [&] { hers_["log"]["a"].remove(); }).empty());
  EXPECT_EQ(hers_["log"].size(), 0U);
}

class OtherInitialValueTest : public ClosedCopiesTest {
 protected:
  /// Bob's newer program opens the board offline.
  DataObject open_offline() {
    go_offline();
    return open({{"title", ""}, {"log", Value::object()}, {"alarms", Value::array()}});
  }
};

TEST_F(OtherInitialValueTest, ResumingMergesTheEditsAndParksThoseWithoutAPlace) {
  const DataObject his = open_offline();
  his["log"]["monday"] = 1;
  his["alarms"].push_back("hot");
  his["title"].text().insert(0, "typed");
  go_online();
  go_offline();
  go_online();
  ASSERT_EQ(bob_->syncer->rejected_work().list().size(), 1U) << "only the program can decide";
  EXPECT_NE(bob_->syncer->rejected_work().list()[0].why.message().find("resume"),
            std::string::npos);
  resume(0);
  EXPECT_EQ(hers_.get(), Value::parse(R"({"title": "Plan", "log": {"monday": 1}})"));
  EXPECT_EQ(his.get(), hers_.get());
  const std::vector<RejectedEdit> parked = bob_->syncer->rejected_work().list();
  ASSERT_EQ(parked.size(), 1U);
  EXPECT_EQ(parked[0].changes.size(), 2U);
}

TEST_F(OtherInitialValueTest, ANewTextNeverReplacesAnotherUsersText) {
  hers_["notes"].text().insert(0, "hers");
  hers_["more"] = Value::object();
  hers_["more"]["notes"].text().insert(0, "hers too");
  const Value before = hers_.get();
  const DataObject his = open_offline();
  his["notes"].text().insert(0, "his");
  his["more"] = Value::object();
  his["more"]["notes"].text().insert(0, "his too");
  go_online();
  resume(0);
  const RejectedEdit parked = bob_->syncer->rejected_work().list().at(0);
  EXPECT_EQ(parked.changes.size(), 2U);
  EXPECT_EQ(done([&](auto then) { bob_->syncer->rejected_work().resume(kBoard, parked.id, then); })
                .error()
                .reason(),
            "text_changed");
  EXPECT_EQ(hers_.get(), before);
}

TEST_F(OtherInitialValueTest, ASetElementNeverShiftsTheHubsList) {
  hers_["same"] = Value::array({0, 0, 5});
  hers_["other"] = Value::array({0, 20, 0});
  go_offline();
  const DataObject his =
      open({{"same", Value::array({0, 0, 0})}, {"other", Value::array({0, 0, 0})}});
  his["same"][1] = 7;
  his["other"][1] = 7;
  go_online();
  resume(0);
  EXPECT_EQ(hers_["same"].get(), Value::array({0, 7, 5}));
  EXPECT_EQ(hers_["other"].get(), Value::array({0, 20, 0}));
  ASSERT_EQ(bob_->syncer->rejected_work().list().size(), 1U);
  EXPECT_THROW(resume(bob_->syncer->rejected_work().list()[0].id), Error);
  EXPECT_EQ(hers_["other"].get(), Value::array({0, 20, 0}));
}

TEST_F(OtherInitialValueTest, ASetElementOfAListOfAnotherLengthIsParked) {
  hers_["sizes"] = Value::array({9, 0, 0, 0});
  go_offline();
  open({{"sizes", Value::array({0, 0, 0})}})["sizes"][1] = 7;
  go_online();
  resume(0);
  EXPECT_EQ(hers_["sizes"].get(), Value::array({9, 0, 0, 0}));
  EXPECT_EQ(bob_->syncer->rejected_work().list().size(), 1U);
}

TEST_F(OtherInitialValueTest, AnElementIsNotGuessedByItsValue) {
  hers_["sizes"] = Value::array({9, 10, 20, 30});
  go_offline();
  open({{"sizes", Value::array({10, 20, 30})}})["sizes"][1] = 7;
  go_online();
  resume(0);
  EXPECT_THROW(resume(bob_->syncer->rejected_work().list().at(0).id), Error);
  EXPECT_EQ(hers_["sizes"].get(), Value::array({9, 10, 20, 30}));
  EXPECT_EQ(bob_->syncer->rejected_work().list().size(), 1U);
}

TEST_F(OtherInitialValueTest, AReadersEditsAreParkedWhole) {
  open_offline()["log"]["monday"] = 1;
  set_access("owner");
  go_online();
  resume(0);
  EXPECT_EQ(hers_["log"].size(), 0U);
  EXPECT_EQ(bob_->syncer->rejected_work().list().at(0).why.code(), Code::kDenied);
  EXPECT_EQ(bob_->syncer->rejected_work().list().at(0).changes.size(), 1U);
}

TEST_F(OtherInitialValueTest, ACreatedObjectIsNeverMerged) {
  go_offline();
  create(*bob_, {{"title", "Mine"}})["log"] = 1;
  go_online();
  resume(0);
  settle();
  EXPECT_EQ(bob_->syncer->rejected_work().list().at(0).why.reason(), "exists");
  EXPECT_EQ(subscribe(*bob_)["title"], "Mine");
}

}  // namespace
}  // namespace syncline::sync

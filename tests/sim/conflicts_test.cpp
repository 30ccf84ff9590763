// What becomes of edits that meet others': the merge, or what a program's conflict hook decides.
#include "sim/offline.hpp"

namespace syncline::sim {
namespace {

// ---- conflicts ----------------------------------------------------------------------------------

/// Alice and bob have a board; both change it while alice is offline; she comes back with `hook`.
class ConflictTest : public OfflineTest {
 protected:
  void meet(const ConflictHook& hook, const std::function<void(const DataObject&)>& ours,
            const std::function<void(const DataObject&)>& theirs) {
    start_hub();
    bob_ = &machine(kBob);
    (*bob_)->create({{"title", "base"}, {"price", 1}, {"list", Value::array({1})}});
    ASSERT_TRUE(until([&] { return settled(*bob_); }));
    alice_ = &machine(kAlice, [this, hook](const Conflict& conflict) {
      conflicts_.push_back(conflict);
      return hook(conflict);
    });
    (*alice_)->subscribe();
    ASSERT_TRUE(until([&] { return settled(*alice_); }));
    network_.part({alice_->node}, simulation::Partition::kBreak);
    ASSERT_TRUE(until([&] { return !(*alice_)->syncer->connected(); }));
    ours(*(*alice_)->board);
    theirs(*(*bob_)->board);
    ASSERT_TRUE(until([&] { return settled(*bob_); }));
    network_.heal();
  }
  bool in_step() {
    return settled(*alice_) && settled(*bob_) && (*alice_)->board->get() == (*bob_)->board->get();
  }

  Machine* alice_ = nullptr;
  Machine* bob_ = nullptr;
  std::vector<Conflict> conflicts_;
};

TEST_F(ConflictTest, EditsOfDifferentPlacesMergeUnasked) {
  meet([](const Conflict&) { return Resolution::drop(); },
       [](const DataObject& board) { board["title"] = "ours"; },
       [](const DataObject& board) { board["price"] = 2; });
  ASSERT_TRUE(until([&] { return in_step(); }));
  EXPECT_TRUE(conflicts_.empty());
  EXPECT_EQ((*alice_)->board->get(),
            Value::object({{"title", "ours"}, {"price", 2}, {"list", Value::array({1})}}));
}

TEST_F(ConflictTest, OursCanBeKeptAndTheirsTakenPlaceByPlace) {
  meet(
      [](const Conflict& conflict) {
        return conflict.path == Path{"title"}   ? Resolution::keep()
               : conflict.path == Path{"price"} ? Resolution::drop()
                                                : Resolution::use(Value::array({7}));
      },
      [](const DataObject& board) {
        board["title"] = "ours";
        board["price"] = 10;
        board["list"].push_back(2);
      },
      [](const DataObject& board) {
        board["title"] = "theirs";
        board["price"] = 20;
        board["list"].push_back(3);
      });
  ASSERT_TRUE(until([&] { return in_step(); }));
  EXPECT_EQ((*bob_)->board->get(),
            Value::object({{"title", "ours"}, {"price", 20}, {"list", Value::array({7})}}));
  ASSERT_EQ(conflicts_.size(), 3u);
  const Conflict& title = conflicts_.back();
  EXPECT_EQ(title.path, Path{"title"});
  EXPECT_EQ(title.base, Value("base"));
  EXPECT_EQ(title.local, Value("ours"));
  EXPECT_EQ(title.remote, Value("theirs"));
}

TEST_F(ConflictTest, NotDecidedKeepsLocalEditsAndStops) {
  bool decided = false;
  meet([&](const Conflict&) { return decided ? Resolution::keep() : Resolution::undecided(); },
       [](const DataObject& board) { board["title"] = "ours"; },
       [](const DataObject& board) { board["title"] = "theirs"; });
  ASSERT_TRUE(until([&] { return (*alice_)->syncer->rejected_work().list().size() == 1; }));
  world_.run_for(seconds(5));
  EXPECT_EQ((*alice_)->board->get().find("title")->string(), "ours");
  EXPECT_EQ((*bob_)->board->get().find("title")->string(), "theirs");
  EXPECT_EQ((*alice_)->board->unacknowledged(), 1u);
  (*(*alice_)->board)["price"] = 5;  // Writing goes on.
  decided = true;
  (*alice_)->syncer->rejected_work().resume(kBoard, 0, [](const Result<void>&) {});
  ASSERT_TRUE(until([&] { return in_step(); }));
  EXPECT_EQ((*bob_)->board->get(),
            Value::object({{"title", "ours"}, {"price", 5}, {"list", Value::array({1})}}));
  EXPECT_TRUE((*alice_)->syncer->rejected_work().list().empty());
}

TEST_F(ConflictTest, WhatStoppedCanBeGivenUp) {
  meet([](const Conflict&) { return Resolution::undecided(); },
       [](const DataObject& board) { board["title"] = "ours"; },
       [](const DataObject& board) { board["title"] = "theirs"; });
  ASSERT_TRUE(until([&] { return (*alice_)->syncer->rejected_work().list().size() == 1; }));
  std::optional<Result<void>> dropped;
  (*alice_)->syncer->rejected_work().discard(kBoard, 0,
                                             [&](Result<void> result) { dropped = result; });
  ASSERT_TRUE(until([&] { return in_step(); }));
  EXPECT_TRUE(dropped && dropped->ok());
  EXPECT_EQ((*alice_)->board->get().find("title")->string(), "theirs");
}

TEST_F(ConflictTest, AHookThatThrowsHasNotDecided) {
  meet([](const Conflict&) -> Resolution { throw std::runtime_error("no"); },
       [](const DataObject& board) { board["title"] = "ours"; },
       [](const DataObject& board) { board["title"] = "theirs"; });
  ASSERT_TRUE(until([&] { return (*alice_)->syncer->rejected_work().list().size() == 1; }));
  EXPECT_EQ((*alice_)->syncer->rejected_work().list()[0].id, 0u);
}

TEST_F(ConflictTest, TheHookCannotWriteWhatItDecidesAbout) {
  std::string reason;
  meet(
      [&](const Conflict&) {
        reason = (*alice_)->reason_of([](const DataObject& board) { board["hook"] = 1; });
        return Resolution::keep();
      },
      [](const DataObject& board) { board["title"] = "ours"; },
      [](const DataObject& board) { board["title"] = "theirs"; });
  ASSERT_TRUE(until([&] { return in_step(); }));
  EXPECT_EQ(reason, "inside");
  (*(*alice_)->board)["later"] = 1;
  ASSERT_TRUE(until([&] { return in_step(); }));
  EXPECT_EQ(
      (*bob_)->board->get(),
      Value::object({{"title", "ours"}, {"price", 1}, {"list", Value::array({1})}, {"later", 1}}));
}

// ---- an object that exists ----------------------------------------------------------------------

class ExistsTest : public OfflineTest {
 protected:
  /// Alice begins an object offline at a URL that bob's has by the time she connects.
  void meet(const ConflictHook& hook, const Value& mine = {{"mine", 1}, {"both", "alice"}}) {
    alice_ = &machine(kAlice, hook);
    (*alice_)->create(mine);
    ASSERT_TRUE(until([&] { return (*alice_)->board.has_value(); }));
    (*(*alice_)->board)["later"] = 2;
    start_hub();
    network_.part({alice_->node}, simulation::Partition::kBreak);
    bob_ = &machine(kBob);
    (*bob_)->create({{"theirs", 3}, {"both", "bob"}});
    ASSERT_TRUE(until([&] { return settled(*bob_); }));
    network_.heal();
  }
  Machine* alice_ = nullptr;
  Machine* bob_ = nullptr;
};

TEST_F(ExistsTest, StaysHereUntilSomebodyDecides) {
  meet(nullptr);
  ASSERT_TRUE(until([&] { return (*alice_)->syncer->rejected_work().list().size() == 1; }));
  EXPECT_EQ((*alice_)->syncer->rejected_work().list()[0].why.reason(), "exists");
  EXPECT_EQ((*alice_)->board->get(), Value::object({{"mine", 1}, {"both", "alice"}, {"later", 2}}));
  EXPECT_EQ((*bob_)->board->get(), Value::object({{"theirs", 3}, {"both", "bob"}}));
}

TEST_F(ExistsTest, IsListedByTheNextRunBeforeThatFindsAHub) {
  meet(nullptr);
  ASSERT_TRUE(until([&] { return (*alice_)->syncer->rejected_work().list().size() == 1; }));
  const auto run_again = [&] {
    save(*alice_);
    network_.part({alice_->node}, simulation::Partition::kBreak);
    crash(*alice_);
    (*alice_)->subscribe();
    ASSERT_TRUE(until([&] { return (*alice_)->board || (*alice_)->failed; }));
  };
  run_again();
  ASSERT_EQ((*alice_)->syncer->rejected_work().list().size(), 1u);
  EXPECT_EQ((*alice_)->syncer->rejected_work().list()[0].id, 0u);
  EXPECT_EQ((*alice_)->syncer->rejected_work().list()[0].why.reason(), "exists");
  std::optional<Result<void>> dropped;
  (*alice_)->syncer->rejected_work().discard(kBoard, 0,
                                             [&](Result<void> result) { dropped = result; });
  ASSERT_TRUE(until([&] { return dropped.has_value(); }));
  EXPECT_TRUE(dropped->ok());
  run_again();
  EXPECT_TRUE((*alice_)->syncer->rejected_work().list().empty());
}

TEST_F(ExistsTest, CanBeRenamed) {
  meet([](const Conflict& conflict) {
    EXPECT_EQ(conflict.cause, Conflict::Cause::kExists);
    EXPECT_EQ(conflict.remote, Value::object({{"theirs", 3}, {"both", "bob"}}));
    return Resolution::rename(kOther);
  });
  ASSERT_TRUE(until([&] { return settled(*alice_) && at_hub(kOther).has_value(); }));
  const Value mine = {{"mine", 1}, {"both", "alice"}, {"later", 2}};
  EXPECT_EQ((*alice_)->board->url(), kOther);
  world_.run_for(seconds(1));
  EXPECT_EQ(at_hub(kOther), mine);
  save(*alice_);
  crash(*alice_);
  ASSERT_TRUE(until([&] { return (*alice_)->syncer->copies().urls().size() == 1; }));
  EXPECT_EQ((*alice_)->syncer->copies().urls()[0], kOther);
}

TEST_F(ExistsTest, CanBecomeOne) {
  meet([](const Conflict&) { return Resolution::keep(); });
  ASSERT_TRUE(until([&] {
    return settled(*alice_) && (*alice_)->board->get() == (*bob_)->board->get() &&
           (*bob_)->board->get().find("mine") != nullptr;
  }));
  EXPECT_EQ((*bob_)->board->get(), Value::object({{"mine", 1}, {"both", "alice"}, {"later", 2}}));
}

TEST_F(ExistsTest, CanBecomeOneAlsoWhereItIsLargerThanAMessage) {
  const std::string large(6 << 20, 'x');
  meet([](const Conflict&) { return Resolution::merge(); },
       {{"a", large}, {"b", large}, {"c", large}});
  ASSERT_TRUE(until([&] { return settled(*alice_); }));
  EXPECT_EQ(at_hub()->members().size(), 6u);
  EXPECT_TRUE((*alice_)->syncer->rejected_work().list().empty());
}

TEST_F(ExistsTest, CanGiveWay) {
  meet([](const Conflict&) { return Resolution::drop(); });
  ASSERT_TRUE(until([&] { return settled(*alice_) && (*alice_)->board->owner() == kBob; }));
  EXPECT_EQ((*alice_)->board->get(), (*bob_)->board->get());
}

/// Alice writes when so many messages have passed since she could meet the other object.
class ExistsMeanwhileTest : public ExistsTest, public ::testing::WithParamInterface<std::uint64_t> {
 protected:
  void write_after(const Resolution& decision) {
    bool decided = false;
    meet([&decided, decision](const Conflict&) {
      decided = true;
      return decision;
    });
    const std::uint64_t before = network_.messages_delivered();
    ASSERT_TRUE(until([&] { return network_.messages_delivered() >= before + GetParam(); }));
    decided_before_ = decided;
    (*(*alice_)->board)["meanwhile"] = 1;
    ASSERT_TRUE(until(
        [&] { return settled(*alice_) && (*alice_)->board->get() == (*bob_)->board->get(); }));
  }
  bool decided_before_ = false;
};

TEST_P(ExistsMeanwhileTest, WhatIsWrittenIntoWhatWasKeptStays) {
  write_after(Resolution::keep());
  EXPECT_EQ((*bob_)->board->get(),
            Value::object({{"mine", 1}, {"both", "alice"}, {"later", 2}, {"meanwhile", 1}}));
}

TEST_P(ExistsMeanwhileTest, WhatIsWrittenIntoWhatWasChosenStays) {
  write_after(Resolution::use(Value::object({{"chosen", 1}})));
  // What was there before the decision went with it.
  Value expected = Value::object({{"chosen", 1}});
  if (decided_before_) expected.set("meanwhile", 1);
  EXPECT_EQ((*bob_)->board->get(), expected);
}

TEST_P(ExistsMeanwhileTest, WhatWasKeptIsKeptAlsoWhereTheProcessEndsMeanwhile) {
  meet([](const Conflict&) { return Resolution::keep(); });
  const std::uint64_t before = network_.messages_delivered();
  ASSERT_TRUE(until([&] { return network_.messages_delivered() >= before + GetParam(); }));
  crash(*alice_);
  (*alice_)->subscribe();
  ASSERT_TRUE(
      until([&] { return settled(*alice_) && (*alice_)->board->get() == (*bob_)->board->get(); }));
  EXPECT_EQ((*bob_)->board->get(), Value::object({{"mine", 1}, {"both", "alice"}, {"later", 2}}));
}
INSTANTIATE_TEST_SUITE_P(AfterMessages, ExistsMeanwhileTest,
                         ::testing::Range<std::uint64_t>(0, 12));

}  // namespace
}  // namespace syncline::sim

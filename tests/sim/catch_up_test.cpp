// A syncer with a disk that comes back to its hub: what it is told of each object, and that one
// which cannot go up holds up no other.
#include "sim/offline.hpp"

namespace syncline::sim {
namespace {

/// What no hub takes in one message.
Value too_much() { return std::string(std::size_t{17} << 20, 'x'); }

class CatchUpTest : public OfflineTest {
 protected:
  /// The reason of the error that catching up ends with; empty: it is in step.
  std::string catch_up(Machine& machine, const std::string& url = kBoard) {
    const auto told = std::make_shared<std::optional<std::string>>();
    machine->syncer->copies().catch_up(url, [told](const Result<void>& result) {
      *told = result.ok() ? "" : std::string(result.error().reason());
    });
    EXPECT_TRUE(until([&] { return told->has_value(); }, seconds(10))) << "nothing is told";
    return told->value_or("nothing");
  }
  void create(Machine& machine, const std::string& url, const Value& initial) {
    bool made = false;
    machine->syncer->copies().create(url, initial, {.access = "open"},
                                     [&](const auto& result) { made = result.ok(); });
    ASSERT_TRUE(until([&] { return made; }));
  }
  bool flushed(Machine& machine) {
    bool done = false;
    machine->syncer->flush([&](const Result<void>& result) { done = result.ok(); });
    return until([&] { return done; }, seconds(30));
  }
  /// Bob's board, and alice's copy of it.
  void share() {
    start_hub();
    (*bob_)->create({{"a", 1}});
    ASSERT_TRUE(until([&] { return settled(*bob_); }));
    (*alice_)->subscribe();
    ASSERT_TRUE(until([&] { return settled(*alice_); }));
  }

  Machine* const alice_ = &machine(kAlice);
  Machine* const bob_ = &machine(kBob);
};

TEST_F(CatchUpTest, TheNewestIsHereOnceItSucceeds) {
  share();
  save(*alice_);
  (*alice_).node->crash();
  (*(*bob_)->board)["a"] = 2;
  ASSERT_TRUE(until([&] { return settled(*bob_); }));
  (*alice_).node->restart();
  EXPECT_EQ(catch_up(*alice_), "");
  (*alice_)->subscribe();
  ASSERT_TRUE(until([&] { return (*alice_)->board.has_value(); }));
  EXPECT_EQ((*alice_)->board->get(), Value::object({{"a", 2}}));
  (*(*alice_)->board)["b"] = 3;
  EXPECT_EQ(catch_up(*alice_), "");
  EXPECT_EQ(at_hub(), Value::object({{"a", 2}, {"b", 3}}));
}

TEST_F(CatchUpTest, WithoutAHubThatIsSaidAtOnce) {
  create(*alice_, kBoard, Value::object());
  const Duration before = world_.now();
  EXPECT_EQ(catch_up(*alice_), "unavailable");
  EXPECT_EQ(catch_up(*alice_, kOther), "unavailable");
  EXPECT_LT(world_.now() - before, seconds(1));
}

TEST_F(CatchUpTest, WhatEndedIsSaidAndWhatIsNotFollowed) {
  share();
  save(*alice_);
  alice_->node->crash();
  bool deleted = false;
  (*bob_)->syncer->copies().remove(kBoard,
                                   [&](const Result<void>& result) { deleted = result.ok(); });
  ASSERT_TRUE(until([&] { return deleted; }));
  alice_->node->restart();
  EXPECT_EQ(catch_up(*alice_), "gone");
  EXPECT_EQ(catch_up(*alice_), "unfollowed");
  EXPECT_EQ(catch_up(*alice_, kOther), "unfollowed");
}

TEST_F(CatchUpTest, AnObjectThatExistsIsSaidAndHoldsUpNoOther) {
  create(*alice_, kBoard, {{"mine", 1}});
  create(*alice_, kOther, {{"n", 1}});
  save(*alice_);
  (*alice_).node->crash();
  start_hub();
  (*bob_)->create({{"theirs", 1}});
  ASSERT_TRUE(until([&] { return settled(*bob_); }));
  (*alice_).node->restart();
  EXPECT_EQ(catch_up(*alice_), "exists");
  EXPECT_EQ(catch_up(*alice_, kOther), "");
  EXPECT_TRUE(flushed(*alice_));
  EXPECT_EQ(at_hub(kOther), Value::object({{"n", 1}}));
  ASSERT_EQ((*alice_)->syncer->rejected_work().list().size(), 1u);
  EXPECT_EQ((*alice_)->syncer->rejected_work().list()[0].url, kBoard);
}

TEST_F(CatchUpTest, AnObjectLargerThanAMessageIsUploadedBesideOthers) {
  create(*alice_, kBoard, {{"much", too_much()}});
  create(*alice_, kOther, {{"n", 1}});
  start_hub();
  ASSERT_TRUE(until([&] { return (*alice_)->syncer->connected(); }));
  EXPECT_EQ(catch_up(*alice_, kOther), "");
  EXPECT_EQ(catch_up(*alice_), "");
  EXPECT_EQ(at_hub(kOther), Value::object({{"n", 1}}));
  EXPECT_TRUE(at_hub() == Value::object({{"much", too_much()}}));
  EXPECT_TRUE((*alice_)->syncer->rejected_work().list().empty());
}

TEST_F(CatchUpTest, AValueThatNoHubTakesThrowsWhereItIsWrittenAndAllElseGoesUp) {
  share();
  const DataObject& board = *(*alice_)->board;
  network_.part({alice_->node}, simulation::Partition::kBreak);
  ASSERT_TRUE(until([&] { return !(*alice_)->syncer->connected(); }));
  board["before"] = 1;
  const Value before = board.get();
  EXPECT_THROW(board["much"] = too_much(), Error);
  EXPECT_THROW(board["list"].push_back(too_much()), Error);
  EXPECT_EQ(board.get(), before);
  // One transaction that is larger than a message, and a text.
  const Value half = std::string(std::size_t{9} << 20, 'x');
  board.transact([&] {
    board["one"] = half;
    board["two"] = half;
  });
  board["text"].text().insert(0, too_much().string());
  network_.heal();
  ASSERT_TRUE(until([&] { return (*alice_)->syncer->connected(); }));
  EXPECT_EQ(catch_up(*alice_), "");
  EXPECT_EQ(at_hub(), board.get());
  EXPECT_EQ(board["text"].get(), too_much());
  EXPECT_TRUE((*alice_)->syncer->rejected_work().list().empty());
}

TEST_F(CatchUpTest, WhatWasMadeAfterARefusedEditIsUpToo) {
  start_hub();
  (*bob_)->create({{"a", 1}}, "open", {{"maxProperties", 2}});
  ASSERT_TRUE(until([&] { return settled(*bob_); }));
  (*alice_)->subscribe();
  ASSERT_TRUE(until([&] { return settled(*alice_); }));
  network_.part({alice_->node}, simulation::Partition::kBreak);
  const DataObject& board = *(*alice_)->board;
  board["b"] = 1;
  ASSERT_TRUE(until([&] { return !(*alice_)->syncer->connected(); }));
  board["a"] = 2;
  (*(*bob_)->board)["c"] = 1;  // With alice's "b" that is one too many.
  ASSERT_TRUE(until([&] { return settled(*bob_); }));
  network_.heal();
  ASSERT_TRUE(until([&] { return (*alice_)->syncer->connected(); }));
  EXPECT_EQ(catch_up(*alice_), "");
  EXPECT_EQ(at_hub(), Value::object({{"a", 2}, {"c", 1}}));
  EXPECT_EQ(rejected_paths(*alice_), std::set<Path>{{"b"}});
}

TEST_F(CatchUpTest, TwoThatBecomeOneGoUpInPartsThatTheHubTakes) {
  const Value half = std::string(std::size_t{9} << 20, 'x');
  Machine& carol =
      machine("hyperty://sim/carol", [](const Conflict&) { return Resolution::merge(); });
  create(carol, kBoard, {{"one", half}});
  carol->subscribe();
  ASSERT_TRUE(until([&] { return carol->board.has_value(); }));
  (*carol->board)["two"] = half;
  start_hub();
  network_.part({carol.node}, simulation::Partition::kBreak);
  (*bob_)->create({{"theirs", 1}});
  ASSERT_TRUE(until([&] { return settled(*bob_); }));
  network_.heal();
  ASSERT_TRUE(until([&] { return carol->syncer->connected(); }));
  EXPECT_EQ(catch_up(carol), "");
  EXPECT_EQ(at_hub(), Value::object({{"theirs", 1}, {"one", half}, {"two", half}}));
}

TEST_F(CatchUpTest, WhatAnEarlierRunMightNotWriteIsForTheRoomToJudge) {
  share();
  const auto set_access = [&](const Value& access) {
    bool set = false;
    (*bob_)->syncer->calls().set_access(kBoard, access, 0,
                                        [&](const auto& result) { set = result.ok(); });
    ASSERT_TRUE(until([&] { return set; }));
  };
  set_access("owner");
  ASSERT_TRUE(until([&] { return !(*alice_)->board->may_write(); }));
  save(*alice_);
  alice_->node->crash();
  set_access("open");
  network_.part({alice_->node}, simulation::Partition::kBreak);
  alice_->node->restart();
  (*alice_)->subscribe();
  ASSERT_TRUE(until([&] { return (*alice_)->board.has_value(); }));
  (*(*alice_)->board)["b"] = 2;
  network_.heal();
  ASSERT_TRUE(until([&] { return settled(*alice_); }));
  EXPECT_EQ(at_hub(), Value::object({{"a", 1}, {"b", 2}}));
}

TEST_F(CatchUpTest, WhatNoHubHeardOfIsDeletedHere) {
  create(*alice_, kBoard, {{"mine", 1}});
  bool deleted = false;
  (*alice_)->syncer->copies().remove(kBoard,
                                     [&](const Result<void>& result) { deleted = result.ok(); });
  ASSERT_TRUE(until([&] { return deleted; }, seconds(1)));
  crash(*alice_);
  start_hub();
  ASSERT_TRUE(until([&] { return (*alice_)->syncer->connected(); }));
  EXPECT_TRUE((*alice_)->syncer->copies().urls().empty());
  world_.run_for(seconds(1));
  EXPECT_FALSE(at_hub().has_value());
}

// Whatever took longer than 15 s was asked for again, and sent again, without end.
class SlowLineTest : public CatchUpTest {
 protected:
  /// From now on alice's line carries 2 kB/s.
  void slow_down() {
    ASSERT_TRUE(until([&] { return (*alice_)->syncer->connected(); }));
    network_.set_link(hub_, *alice_->node, {.bytes_per_second = 2000});
    (*alice_)->times_lost = 0;
  }
  /// The first attempt is the one that succeeds.
  void expect_once(const std::function<bool()>& arrived) {
    EXPECT_TRUE(until(arrived));
    EXPECT_EQ((*alice_)->times_lost, 0);
  }
};

TEST_F(SlowLineTest, ALargeObjectArrives) {
  start_hub();
  (*bob_)->create({{"text", std::string(100'000, 'x')}});
  ASSERT_TRUE(until([&] { return settled(*bob_); }));
  slow_down();
  (*alice_)->subscribe();
  expect_once([&] { return settled(*alice_); });
}

TEST_F(SlowLineTest, ManyObjectsArriveThoughTheLastIsLate) {
  start_hub();
  const auto url = [](int i) { return kOther + std::to_string(i); };
  for (int i = 0; i < 12; ++i) create(*bob_, url(i), {{"text", std::string(10'000, 'x')}});
  slow_down();
  int arrived = 0;
  for (int i = 0; i < 12; ++i)
    (*alice_)->syncer->copies().subscribe(url(i),
                                          [&](const auto& result) { arrived += result.ok(); });
  expect_once([&] { return arrived == 12; });
}

TEST_F(SlowLineTest, ALargeEditGoesUp) {
  share();
  slow_down();
  (*(*alice_)->board)["text"] = std::string(200'000, 'x');
  expect_once([&] { return settled(*alice_); });
}

}  // namespace
}  // namespace syncline::sim

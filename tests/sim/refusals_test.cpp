// What the room refuses of a client with a disk: it is parked, and everything else goes up.
#include "room/tuning.hpp"
#include "sim/offline.hpp"
#include "sync/tuning.hpp"

namespace syncline::sim {
namespace {

class RefusedPlaceTest : public OfflineTest {
 protected:
  explicit RefusedPlaceTest(std::uint64_t seed = 1) : OfflineTest(seed) {}
  /// Alice writes everywhere but at these places.
  static Value rules(const std::vector<std::string>& locked) {
    const auto rule = [](const std::string& effect, const Value& actions, const Value& who) {
      return Value::object({{"effect", effect}, {"actions", actions}, {"who", who}});
    };
    // Who is invited only the room knows: so nobody else judges beforehand.
    const Value who = Value::array({"*", "invited"});
    Value::Array all{rule("allow", Value::array({"read", "subscribe", "write"}), who),
                     rule("allow", "administer", "owner")};
    for (const std::string& place : locked)
      all.emplace_back(rule("deny", "write", kAlice)).set("path", place);
    return Value::object({{"rules", std::move(all)}});
  }
  /// Bob's board, where alice writes everywhere but at /locked.
  void meet(const ConflictHook& hook = nullptr) {
    start_hub();
    bob_ = &machine(kBob);
    (*bob_)->create({{"locked", 0}}, rules({"/locked"}));
    ASSERT_TRUE(until([&] { return settled(*bob_); }));
    alice_ = &machine(kAlice, hook);
    (*alice_)->subscribe();
    ASSERT_TRUE(until([&] { return settled(*alice_); }));
  }
  void edit() {
    const DataObject& board = *(*alice_)->board;
    board["a"] = 1;
    board["locked"] = 2;
    board["b"] = 3;
    board.transact([&] {
      board["c"] = 4;
      board["locked"] = 5;
    });
    board["d"] = 6;
  }
  void lock(const std::vector<std::string>& places) {
    bool done = false;
    (*bob_)->syncer->calls().set_access(kBoard, rules(places), 0,
                                        [&](const Result<void>& set) { done = set.ok(); });
    ASSERT_TRUE(until([&] { return done; }));
  }
  bool in_step() {
    return settled(*alice_) && settled(*bob_) && (*alice_)->board->get() == (*bob_)->board->get();
  }
  const Value rest_ = {{"locked", 0}, {"a", 1}, {"b", 3}, {"d", 6}};
  Machine* alice_ = nullptr;
  Machine* bob_ = nullptr;
};

TEST_F(RefusedPlaceTest, OnlyWhatWasRefusedIsParkedAndTheRestGoesUp) {
  meet();
  edit();
  ASSERT_TRUE(
      until([&] { return in_step() && !(*alice_)->syncer->rejected_work().list().empty(); }));
  EXPECT_EQ((*bob_)->board->get(), rest_);
  EXPECT_EQ((*alice_)->refused, std::vector<std::string>(2, "denied"));
  // The second took the place of the first.
  const std::vector<RejectedEdit> parked = (*alice_)->syncer->rejected_work().list();
  ASSERT_EQ(parked.size(), 1u);
  ASSERT_EQ(rejected_paths(*alice_), (std::set<Path>{{"c"}, {"locked"}}));
  const auto locked = std::ranges::find(parked[0].changes, Path{"locked"}, &Change::path);
  EXPECT_EQ(locked->old_value, Value(0));
  EXPECT_EQ(locked->new_value, Value(5));
  (*(*alice_)->board)["e"] = 7;
  ASSERT_TRUE(until([&] { return in_step(); }));
  EXPECT_EQ((*bob_)->board->get().find("e")->number(), 7);
}

TEST_F(RefusedPlaceTest, AlsoWhatWasWrittenOfflineByAProcessThatEnded) {
  meet();
  network_.part({alice_->node}, simulation::Partition::kBreak);
  ASSERT_TRUE(until([&] { return !(*alice_)->syncer->connected(); }));
  edit();
  save(*alice_);
  crash(*alice_);
  network_.heal();
  (*alice_)->subscribe();
  ASSERT_TRUE(
      until([&] { return in_step() && !(*alice_)->syncer->rejected_work().list().empty(); }));
  EXPECT_EQ((*bob_)->board->get(), rest_);
  save(*alice_);
  crash(*alice_);
  ASSERT_TRUE(until([&] { return !(*alice_)->syncer->rejected_work().list().empty(); }));
  std::size_t changes = 0;
  for (const RejectedEdit& parked : (*alice_)->syncer->rejected_work().list())
    changes += parked.changes.size();
  EXPECT_EQ(changes, 2u);
  EXPECT_EQ(rejected_paths(*alice_), (std::set<Path>{{"c"}, {"locked"}}));
}

TEST_F(RefusedPlaceTest, TakingTheRemoteValueDoublesNothingThatARejectedEditRemoved) {
  meet([](const Conflict& conflict) {
    return conflict.cause == Conflict::Cause::kRefused ? Resolution::keep() : Resolution::drop();
  });
  const DataObject& ours = *(*alice_)->board;
  const DataObject& theirs = *(*bob_)->board;
  theirs["list"] = Value::array({"a", "b", "c"});
  theirs["note"].text().insert(0, "one two");
  ASSERT_TRUE(until([&] { return in_step(); }));
  network_.part({alice_->node}, simulation::Partition::kBreak);
  ASSERT_TRUE(until([&] { return !(*alice_)->syncer->connected(); }));
  ours.transact([&] {
    ours["list"].erase(1);
    ours["note"].text().erase(0, 4);
    ours["locked"] = 1;
  });
  ours["list"].erase(0);
  theirs["list"].push_back("d");
  theirs["note"].text().insert(7, " three");
  ASSERT_TRUE(until([&] { return settled(*bob_); }));
  const Value remote = theirs.get();
  network_.heal();
  ASSERT_TRUE(until([&] { return !(*alice_)->refused.empty() && in_step(); }));
  EXPECT_EQ(theirs.get(), remote);
}

TEST_F(RefusedPlaceTest, WhatIsRefusedTwiceBringsNothingElseBackAndRepeatsNothing) {
  meet([](const Conflict&) { return Resolution::merge(); });
  const DataObject& board = *(*alice_)->board;
  board["list"] = Value::array();
  ASSERT_TRUE(until([&] { return in_step(); }));
  simulation::Link slow;
  slow.delay_min = slow.delay_max = milliseconds(100);
  network_.set_link(hub_, *alice_->node, slow);
  board["list"].push_back("once");
  board.transact([&] {
    board["gone"] = 1;
    board["locked"] = 2;
  });
  board["gone"].remove();
  ASSERT_TRUE(until([&] { return at_hub()->find("list")->items().size() == 1; }));
  // The answer is lost on its way.
  network_.part({alice_->node}, simulation::Partition::kBreak);
  ASSERT_TRUE(until([&] { return !(*alice_)->syncer->connected(); }));
  network_.heal();
  ASSERT_TRUE(
      until([&] { return in_step() && !(*alice_)->syncer->rejected_work().list().empty(); }));
  EXPECT_EQ((*bob_)->board->get(),
            Value::object({{"locked", 0}, {"list", Value::array({"once"})}}));
  EXPECT_EQ(rejected_paths(*alice_), (std::set<Path>{{"locked"}}));
}

/// Alice writes offline where she may not, and bob at the same place. Seeds differ in their client
/// ids, and so in who would win.
class RefusedMergeTest : public RefusedPlaceTest,
                         public ::testing::WithParamInterface<std::uint64_t> {
 protected:
  using Write = std::function<void(const syncline::Node&)>;
  RefusedMergeTest() : RefusedPlaceTest(GetParam()) {}
  void meet_at(const Write& ours, const Write& theirs, const ConflictHook& hook = nullptr) {
    meet(hook);
    const DataObject& board = *(*alice_)->board;
    (*(*bob_)->board)["locked"] = Value::object({{"x", 0}});
    ASSERT_TRUE(until([&] { return board["locked"]["x"].exists(); }));
    network_.part({alice_->node}, simulation::Partition::kBreak);
    ASSERT_TRUE(until([&] { return !(*alice_)->syncer->connected(); }));
    ours(board["locked"]);
    theirs((*(*bob_)->board)["locked"]);
    ASSERT_TRUE(until([&] { return settled(*bob_); }));
    network_.heal();
    ASSERT_TRUE(until([&] { return in_step() && !(*alice_)->refused.empty(); }));
  }
  /// The one change that is parked.
  Change rejected() {
    const std::vector<RejectedEdit> parked = (*alice_)->syncer->rejected_work().list();
    EXPECT_EQ(parked.size(), 1u);
    EXPECT_EQ(parked.at(0).changes.size(), 1u);
    return parked.at(0).changes.at(0);
  }
};

TEST_P(RefusedMergeTest, AValueIsParkedWhoeverWouldHaveWon) {
  meet_at([](const auto& place) { place = 1; }, [](const auto& place) { place = 2; });
  EXPECT_EQ(rejected().path, Path{"locked"});
  EXPECT_EQ(rejected().new_value, Value(1));
}

TEST_P(RefusedMergeTest, AnObjectIsParkedAsItWasLeft) {
  meet_at(
      [](const auto& place) {
        place["x"] = Value::object({{"a", 1}, {"b", 1}});
        place["x"]["c"] = Value::array({1});
        place["x"]["b"].remove();
        place["y"] = 1;
        place["y"].remove();
      },
      [](const auto& place) {
        place["x"] = 2;
        place["y"] = 2;
      });
  EXPECT_EQ(rejected().path, (Path{"locked", "x"}));
  EXPECT_EQ(rejected().new_value, Value::object({{"a", 1}, {"c", Value::array({1})}}));
}

TEST_P(RefusedMergeTest, SoIsWhatWasWrittenIntoSomethingThatIsGone) {
  meet_at([](const auto& place) { place["x"] = 1; },
          [&](const auto& place) {
            if (GetParam() % 2 == 0) place = 2;
            if (GetParam() % 2 == 1) place.remove();
            // Of a place that is gone nobody can say that it is locked.
            (*bob_)->syncer->calls().set_access(kBoard, "owner", 0, [](const Result<void>&) {});
          });
  EXPECT_EQ(rejected().path, (Path{"locked", "x"}));
  EXPECT_EQ(rejected().new_value, Value(1));
}

TEST_P(RefusedMergeTest, AlsoWhereSoMuchCameMeanwhileThatTheJournalWasFolded) {
  meet_at([](const auto& place) { place["x"] = 1; },
          [&](const auto& place) {
            place.remove();
            (*(*bob_)->board)["much"] = std::string(2 * sync::tuning::kJournalFoldBytes, 'm');
            (*bob_)->syncer->calls().set_access(kBoard, "owner", 0, [](const Result<void>&) {});
          });
  EXPECT_EQ(rejected().path, (Path{"locked", "x"}));
  EXPECT_EQ(rejected().new_value, Value(1));
}

TEST_P(RefusedMergeTest, TheHookSeesWhatWasWritten) {
  std::vector<Conflict> conflicts;
  meet_at([](const auto& place) { place["x"] = 1; }, [](const auto& place) { place["x"] = 2; },
          [&](const Conflict& conflict) {
            if (conflict.cause == Conflict::Cause::kRefused) conflicts.push_back(conflict);
            return Resolution::merge();
          });
  ASSERT_EQ(conflicts.size(), 1u);
  EXPECT_EQ(conflicts[0].local, Value::object({{"locked", Value::object({{"x", 1}})}}));
  EXPECT_EQ(conflicts[0].remote, Value::object({{"locked", Value::object({{"x", 2}})}}));
}

TEST_P(RefusedMergeTest, WhatIsRemovedBeforeTheRefusalIsHeardStaysRemoved) {
  meet();
  const DataObject& board = *(*alice_)->board;
  simulation::Link slow;
  slow.delay_min = slow.delay_max = milliseconds(100);
  network_.set_link(hub_, *alice_->node, slow);
  board["locked"] = 1;
  (*(*bob_)->board)["locked"] = 2;
  world_.run_for(milliseconds(150));
  board["locked"].remove();  // Whoever's it is by now.
  ASSERT_TRUE(until([&] { return in_step(); }));
  for (const RejectedEdit& parked : (*alice_)->syncer->rejected_work().list())
    for (const Change& change : parked.changes) EXPECT_EQ(change.type, Change::Type::kDelete);
}
INSTANTIATE_TEST_SUITE_P(Seeds, RefusedMergeTest, ::testing::Range<std::uint64_t>(1, 9));

/// The two write in turns; bob's values reach alice between her own, and before the refusals.
class RefusedInTurnsTest : public RefusedMergeTest {};

TEST_P(RefusedInTurnsTest, WhatIsParkedEndsWithHerLastWord) {
  meet();
  const syncline::Node place = (*(*alice_)->board)["locked"];
  simulation::SeededRandom random(GetParam());
  simulation::Link slow;
  slow.delay_min = slow.delay_max = milliseconds(300);
  network_.set_link(hub_, *alice_->node, slow);
  // All of it before the first refusal has had her copy made anew, which takes four ways.
  std::optional<Value> last;
  bool is_outrun = false;
  const Handle watching = (*alice_)->board->observe([&](const Changes& changes) {
    if (changes.front().cause.empty()) is_outrun = !changes.front().local;
  });
  for (int turn = 1; turn <= 12; ++turn) {
    if (random.below(2) == 0) {
      (*(*bob_)->board)["locked"] = -turn;
    } else if (random.below(3) > 0) {
      place = turn;
      last = turn;
    } else if (place.exists()) {
      place.remove();
      last.reset();
    }
    world_.run_for(milliseconds(20 + random.below(80)));
  }
  ASSERT_TRUE(until([&] { return in_step(); }));
  std::optional<Value> resumed;
  for (const RejectedEdit& parked : (*alice_)->syncer->rejected_work().list())
    for (const Change& change : parked.changes) resumed = change.new_value;
  // Her later edits are sent again, except for a value that has lost its race with one of bob's.
  if (resumed || !is_outrun) {
    EXPECT_EQ(resumed, last);
  }
}
INSTANTIATE_TEST_SUITE_P(Seeds, RefusedInTurnsTest, ::testing::Range<std::uint64_t>(1, 33));

/// So many hundredths of a second pass between two writes of one place, which may not be written.
class RefusedAgainTest : public RefusedPlaceTest,
                         public ::testing::WithParamInterface<std::uint64_t> {};

TEST_P(RefusedAgainTest, WhatStandsOnWhatWasRefusedIsParkedAsItWasWritten) {
  meet();
  simulation::Link slow;
  slow.delay_min = slow.delay_max = milliseconds(50);
  network_.set_link(hub_, *alice_->node, slow);
  const DataObject& board = *(*alice_)->board;
  board["locked"] = 8;
  world_.run_for(milliseconds(10 * GetParam()));
  board.transact([&] {
    board["locked"].remove();
    board["locked"] = "bc";
  });
  ASSERT_TRUE(
      until([&] { return in_step() && !(*alice_)->syncer->rejected_work().list().empty(); }));
  world_.run_for(seconds(1));
  std::size_t written = 0;
  for (const RejectedEdit& parked : (*alice_)->syncer->rejected_work().list())
    for (const Change& change : parked.changes) {
      EXPECT_EQ(change.type, Change::Type::kUpdate);
      EXPECT_EQ(change.old_value, Value(0));
      if (change.new_value == Value("bc")) ++written;
    }
  EXPECT_EQ(written, 1u);
}

INSTANTIATE_TEST_SUITE_P(Hundredths, RefusedAgainTest, ::testing::Range<std::uint64_t>(0, 25));

/// So many hundredths of a second pass between two imports.
class RefusedImportTest : public RefusedPlaceTest,
                          public ::testing::WithParamInterface<std::uint64_t> {
 protected:
  /// Her value in the place of somebody else's.
  void import(const std::string& key, crdt::ClientId client) {
    crdt::Doc theirs({.client = client});
    crdt::Map(**theirs.root("data", crdt::TypeKind::kMap)).set(key, Value(1));
    crdt::Doc hers({.client = client + 1});
    ASSERT_TRUE(hers.apply_update_v1(theirs.encode_state_as_update_v1()).ok());
    crdt::Map(**hers.root("data", crdt::TypeKind::kMap)).set(key, Value(2));
    ASSERT_TRUE((*alice_)->syncer->copies().import(kBoard, hers.encode_state_as_update_v1()).ok());
  }
};

TEST_P(RefusedImportTest, WhatTookThePlaceOfSomebodyElsesValueIsParked) {
  meet();
  lock({"/a", "/b", "/c"});
  simulation::Link slow;
  slow.delay_min = slow.delay_max = milliseconds(100);
  network_.set_link(hub_, *alice_->node, slow);
  import("a", 4711);
  world_.run_for(milliseconds(10 * GetParam()));
  import("b", 4721);
  world_.run_for(milliseconds(10 * GetParam()));
  import("c", 4731);
  ASSERT_TRUE(
      until([&] { return in_step() && !(*alice_)->syncer->rejected_work().list().empty(); }));
  EXPECT_EQ(rejected_paths(*alice_), (std::set<Path>{{"a"}, {"b"}, {"c"}}));
}
INSTANTIATE_TEST_SUITE_P(Times, RefusedImportTest, ::testing::Range<std::uint64_t>(0, 45));

TEST_F(RefusedPlaceTest, ALargeImportCountsOnceInTheNextRunToo) {
  meet();
  simulation::Link slow;
  slow.bytes_per_second = 1'000'000;
  network_.set_link(hub_, *alice_->node, slow);
  (*(*alice_)->board)["locked"] = 1;
  crdt::Doc large({.client = 4711});
  crdt::Map data(**large.root("data", crdt::TypeKind::kMap));
  for (const char* key : {"a", "b"}) data.set(key, Value(std::string(5 << 20, 'x')));
  ASSERT_TRUE((*alice_)->syncer->copies().import(kBoard, large.encode_state_as_update_v1()).ok());
  ASSERT_TRUE(until([&] { return !(*alice_)->syncer->rejected_work().list().empty(); }));
  EXPECT_EQ((*alice_)->board->unacknowledged(), 1u);
  save(*alice_);
  crash(*alice_);
  (*alice_)->subscribe();
  ASSERT_TRUE(until([&] { return (*alice_)->board.has_value(); }));
  EXPECT_EQ((*alice_)->board->unacknowledged(), 1u);
}

/// So many edits are written offline, and as many merge into one update when she starts again.
class LostRefusalTest : public RefusedPlaceTest,
                        public ::testing::WithParamInterface<std::size_t> {};

TEST_P(LostRefusalTest, WhatWasWrittenAfterItIsNotLostWithIt) {
  meet();
  lock({"/locked", "/a", "/b"});
  const storage::Contents backup = hub_disk_.durable();
  lock({"/locked"});
  simulation::Link slow;
  slow.delay_min = slow.delay_max = milliseconds(100);
  network_.set_link(hub_, *alice_->node, slow);
  const DataObject& board = *(*alice_)->board;
  board["locked"] = 1;
  board["a"] = 1;
  board["locked"] = 2;
  // The hub has accepted what stood between the two.
  ASSERT_TRUE(until([&] { return !(*alice_)->syncer->rejected_work().list().empty(); }));
  ASSERT_EQ(at_hub(), Value::object({{"locked", 0}, {"a", 1}}));
  network_.part({alice_->node, bob_->node}, simulation::Partition::kBreak);
  ASSERT_TRUE(until([&] { return !(*alice_)->syncer->connected(); }));
  for (std::size_t i = 0; i < GetParam(); ++i) board["b"] = i;
  save(*alice_);
  crash(*alice_);
  (*alice_)->subscribe();
  hub_.crash();
  hub_disk_.restore(backup);
  hub_.restart();
  network_.heal();
  network_.part({bob_->node}, simulation::Partition::kBreak);  // He could bring it back.
  ASSERT_TRUE(until([&] { return settled(*alice_); }));
  EXPECT_EQ((*alice_)->board->get(), Value::object({{"locked", 0}}));
  EXPECT_EQ(rejected_paths(*alice_), (std::set<Path>{{"a"}, {"b"}, {"locked"}}));
}
INSTANTIATE_TEST_SUITE_P(Edits, LostRefusalTest, ::testing::Values(1, sync::tuning::kMergeUpdates));

TEST_F(RefusedPlaceTest, TheHookIsAskedAboutWhatWasRefused) {
  int asked = 0;
  meet([&](const Conflict& conflict) {
    ++asked;
    EXPECT_EQ(conflict.cause, Conflict::Cause::kRefused);
    return Resolution::drop();
  });
  edit();
  ASSERT_TRUE(until([&] { return asked > 0 && in_step(); }));
  EXPECT_EQ((*bob_)->board->get(), rest_);
  EXPECT_TRUE((*alice_)->syncer->rejected_work().list().empty());
}

/// The hook's write used up ids that the next one got too, which then never reached the hub.
TEST_F(RefusedPlaceTest, TheHookCannotWriteWhatItDecidesAboutAndTheNextWriteGoesUp) {
  std::set<std::string> reasons;
  std::optional<DataObject> other;
  meet([&](const Conflict&) {
    const auto try_to = [&](const std::function<void(const DataObject&)>& write) {
      reasons.insert((*alice_)->reason_of(write));
    };
    try_to([](const DataObject& board) { board["hook"] = 1; });
    try_to([](const DataObject& board) { board.transact([&] { board["a"].remove(); }); });
    // Nor can who hears of what it writes elsewhere.
    const Handle hearing = other->observe(
        [&](const Changes&) { try_to([](const DataObject& board) { board["heard"] = 1; }); });
    (*other)["hook"] = 1;
    return Resolution::drop();
  });
  (*alice_)->syncer->copies().create(kOther, Value::object(), {},
                                     [&](const auto& made) { other.emplace(made.value()); });
  ASSERT_TRUE(until([&] { return other.has_value(); }));
  edit();
  ASSERT_TRUE(until([&] { return !reasons.empty() && in_step(); }));
  EXPECT_EQ(reasons, std::set<std::string>{"inside"});
  EXPECT_EQ((*bob_)->board->get(), rest_);
  (*(*alice_)->board)["later"] = 7;
  ASSERT_TRUE(until([&] { return in_step() && other->unacknowledged() == 0; }));
  EXPECT_EQ((*bob_)->board->get().find("later")->number(), 7);
  EXPECT_EQ(at_hub(kOther), Value::object({{"hook", 1}}));
}

TEST_F(RefusedPlaceTest, OfWhatIsRefusedAsAWholeAllIsParkedWhateverPlaceIsNamed) {
  meet();
  (*(*bob_)->board)["locked"] = Value::array();
  const DataObject& board = *(*alice_)->board;
  ASSERT_TRUE(until([&] { return in_step() && board["locked"].get().is_array(); }));
  // More refused ids than the room remembers, each with a neighbour that is allowed.
  board.transact([&] {
    for (std::size_t i = 0; i <= room::kRefusedRanges; ++i) {
      board["locked"].push_back(i);
      board["a"].push_back(i);
    }
  });
  ASSERT_TRUE(
      until([&] { return in_step() && !(*alice_)->syncer->rejected_work().list().empty(); }));
  EXPECT_EQ((*bob_)->board->get(), Value::object({{"locked", Value::array()}}));
  EXPECT_EQ(rejected_paths(*alice_), (std::set<Path>{{"a"}, {"locked"}}));
}

/// A board that takes one vote: alice gives hers while she is away, and bob his meanwhile.
class OneVoteTest : public OfflineTest {
 protected:
  void vote_apart(const std::function<void(const DataObject&)>& write, ConflictHook hook = {}) {
    start_hub();
    Machine& bob = machine(kBob);
    const Value one = Value::object({{"maxProperties", 1}});
    bob->create({{"title", "Plan"}, {"old", 1}, {"votes", Value::object()}}, "open",
                {{"properties", Value::object({{"votes", one}})}});
    ASSERT_TRUE(until([&] { return settled(bob); }));
    alice_ = &machine(kAlice, std::move(hook));
    (*alice_)->subscribe();
    ASSERT_TRUE(until([&] { return settled(*alice_); }));
    network_.part({alice_->node}, simulation::Partition::kBreak);
    ASSERT_TRUE(until([&] { return !(*alice_)->syncer->connected(); }));
    write(*(*alice_)->board);
    (*bob->board)["votes"]["bob"] = 1;
    ASSERT_TRUE(until([&] { return settled(bob); }));
    network_.heal();
    ASSERT_TRUE(until(
        [&] { return settled(*alice_) && !(*alice_)->syncer->rejected_work().list().empty(); }));
    EXPECT_TRUE(until([&] { return (*alice_)->board->get() == bob->board->get(); }));
  }

  Machine* alice_ = nullptr;
};

TEST_F(OneVoteTest, OfWhatBreaksTheSchemaWithOthersChangesAllIsParked) {
  vote_apart([](const DataObject& board) {
    board.transact([&] {
      board["title"] = "Plan B";
      board["old"].remove();
      board["votes"]["alice"] = 1;
    });
  });
  EXPECT_EQ(rejected_paths(*alice_), (std::set<Path>{{"old"}, {"title"}, {"votes", "alice"}}));
}

TEST_F(OneVoteTest, WhatBreaksTheSchemaWhenTriedAgainHoldsBackNothingElse) {
  vote_apart(
      [](const DataObject& board) {
        board.transact([&] {
          board["votes"]["alice"] = 1;
          board["old"] = 2;
        });
        board["title"] = "Plan B";
      },
      [](const Conflict&) { return Resolution::merge(); });
  const Value votes = Value::object({{"bob", 1}});
  EXPECT_EQ(at_hub(), Value::object({{"title", "Plan B"}, {"old", 1}, {"votes", votes}}));
  EXPECT_EQ(rejected_paths(*alice_), (std::set<Path>{{"old"}, {"votes", "alice"}}));
}

/// Others write so many hundredths of a second after something that the hub refuses.
class MeanwhileTest : public OfflineTest, public ::testing::WithParamInterface<std::uint64_t> {};

TEST_P(MeanwhileTest, WhatIsWrittenIntoOthersChangesDuringARebuildIsNotLost) {
  start_hub();
  Machine& bob = machine(kBob);
  const Value one = Value::object({{"maxProperties", 1}});
  bob->create({{"votes", Value::object()}}, "open",
              {{"properties", Value::object({{"votes", one}})}});
  ASSERT_TRUE(until([&] { return settled(bob); }));
  Machine& alice = machine(kAlice);
  alice->subscribe();
  ASSERT_TRUE(until([&] { return settled(alice); }));
  const DataObject& board = *alice->board;
  simulation::Link slow;
  slow.delay_min = slow.delay_max = milliseconds(100);
  network_.set_link(hub_, *alice.node, slow);
  (*bob->board)["votes"]["bob"] = 1;
  board["votes"]["alice"] = 1;  // Refused: together they are too many.
  world_.run_for(milliseconds(10 * GetParam()));
  (*bob->board)["list"] = Value::array();
  ASSERT_TRUE(until([&] { return board["list"].exists(); }));
  board["list"].push_back("once");
  ASSERT_TRUE(
      until([&] { return settled(alice) && !alice->syncer->rejected_work().list().empty(); }));
  EXPECT_EQ(at_hub()->to_json(), board.get().to_json());
  EXPECT_EQ(board["list"].size(), 1u);
  EXPECT_EQ(rejected_paths(alice), (std::set<Path>{{"votes", "alice"}}));
}
INSTANTIATE_TEST_SUITE_P(Times, MeanwhileTest, ::testing::Range<std::uint64_t>(5, 15));

/// The hub dies when so many messages have passed since something was written that it refuses.
class DyingHubTest : public RefusedPlaceTest,
                     public ::testing::WithParamInterface<std::uint64_t> {};

TEST_P(DyingHubTest, WritingGoesOnAfterARefusal) {
  meet();
  const DataObject& board = *(*alice_)->board;
  const std::uint64_t before = network_.messages_delivered();
  board["locked"] = 1;
  ASSERT_TRUE(until([&] { return network_.messages_delivered() >= before + GetParam(); }));
  EXPECT_NO_THROW(board["online"] = 1);
  hub_.crash();
  ASSERT_TRUE(until([&] { return !(*alice_)->syncer->connected(); }));
  EXPECT_NO_THROW(board["offline"] = 1);
  hub_.restart();
  ASSERT_TRUE(
      until([&] { return in_step() && !(*alice_)->syncer->rejected_work().list().empty(); }));
  EXPECT_EQ(board.get(), Value::object({{"locked", 0}, {"online", 1}, {"offline", 1}}));
  EXPECT_EQ(rejected_paths(*alice_), std::set<Path>{{"locked"}});
}

TEST_P(DyingHubTest, WhoeverLeavesThenFindsAllOfItParked) {
  meet();
  const DataObject& board = *(*alice_)->board;
  const std::uint64_t before = network_.messages_delivered();
  board["locked"] = 1;
  ASSERT_TRUE(until([&] { return network_.messages_delivered() >= before + GetParam(); }));
  hub_.crash();
  ASSERT_TRUE(until([&] { return !(*alice_)->syncer->connected(); }));
  board["offline"] = 1;
  (*alice_)->syncer->copies().unsubscribe(kBoard, [](const Result<void>&) {});
  world_.run_for(seconds(1));
  std::set<std::string> parked;
  for (const RejectedEdit& one : (*alice_)->syncer->rejected_work().list())
    for (const Change& change : one.changes)
      parked.insert(to_pointer(change.path) + "=" +
                    (change.new_value ? change.new_value->to_json() : ""));
  EXPECT_EQ(parked, (std::set<std::string>{"/locked=1", "/offline=1"}));
}
INSTANTIATE_TEST_SUITE_P(AfterMessages, DyingHubTest, ::testing::Range<std::uint64_t>(0, 6));

}  // namespace
}  // namespace syncline::sim

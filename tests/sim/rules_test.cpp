// Rules by path at a client with a disk: what it knows to be forbidden throws, and nothing is lost
// while they change.
#include "sim/offline.hpp"
#include "support/seeds.hpp"

namespace syncline::sim {
namespace {

/// A board where everybody adds messages that only their creator changes, and /title is the
/// owner's.
class ForbiddenPlaceTest : public OfflineTest {
 protected:
  void meet() {
    start_hub();
    bob_ = &machine(kBob);
    (*bob_)->create({{"title", "Plan"}, {"messages", Value::object()}}, Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "subscribe"], "who": "*"},
      {"effect": "allow", "actions": "write", "who": "owner"},
      {"effect": "allow", "actions": "add", "who": "subscriber", "path": "/messages/*"},
      {"name": "authors", "effect": "allow", "actions": ["change", "remove"], "who": "creator",
       "path": "/messages/*"}]})"));
    ASSERT_TRUE(until([&] { return settled(*bob_); }));
    alice_ = &machine(kAlice);
    (*alice_)->subscribe();
    ASSERT_TRUE(until([&] { return settled(*alice_); }));
  }
  bool in_step() {
    return settled(*alice_) && settled(*bob_) && (*alice_)->board->get() == (*bob_)->board->get();
  }
  /// The message of what a write throws; empty where it throws nothing.
  static std::string denial(const std::function<void()>& write) {
    try {
      write();
    } catch (const Error& error) {
      EXPECT_EQ(error.code(), Code::kDenied) << error.message();
      return error.message();
    }
    return {};
  }
  Machine* alice_ = nullptr;
  Machine* bob_ = nullptr;
};

TEST_F(ForbiddenPlaceTest, AWriteThrowsAtTheLineThatMadeItAndNothingOfItIsMade) {
  meet();
  const DataObject& board = *(*alice_)->board;
  const Value before = board.get();
  const std::string denied = denial([&] { board["title"] = "Plan B"; });
  EXPECT_NE(denied.find("alice may not change /title of "), std::string::npos) << denied;
  EXPECT_NE(denied.find("no rule of the object allows it"), std::string::npos) << denied;
  EXPECT_NE(denial([&] { board["other"] = 1; }), "");
  EXPECT_NE(denial([&] { board["title"].remove(); }), "");
  EXPECT_NE(denial([&] { board.at("") = Value::object({{"title", "Plan"}, {"messages", 1}}); }),
            "");
  EXPECT_EQ(board.get(), before);
  EXPECT_EQ(board.unacknowledged(), 0u);
  EXPECT_TRUE((*alice_)->refused.empty());
}

TEST_F(ForbiddenPlaceTest, EntriesBelongToWhoMadeThem) {
  meet();
  const DataObject& alices = *(*alice_)->board;
  const DataObject& bobs = *(*bob_)->board;
  alices["messages"]["a"] = Value::object({{"text", "hi"}});
  alices["messages"]["a"]["text"] = "hello";
  alices.transact([&] {
    alices["messages"]["b"] = Value::object();
    alices["messages"]["b"]["text"] = "part of what adds it";
  });
  bobs["messages"]["c"] = Value::object({{"text", "bob's"}});
  ASSERT_TRUE(until([&] { return in_step() && bobs["messages"].size() == 3; }));
  const Value before = alices.get();
  EXPECT_NE(denial([&] { alices["messages"]["c"]["text"] = "alice's"; }), "");
  EXPECT_NE(denial([&] { alices["messages"]["c"].remove(); }), "");
  EXPECT_EQ(alices.get(), before);
  alices["messages"]["a"].remove();
  ASSERT_TRUE(until([&] { return in_step(); }));
  EXPECT_EQ(bobs["messages"].size(), 2u);
  EXPECT_TRUE((*alice_)->refused.empty());
}

TEST_F(ForbiddenPlaceTest, WhereNobodyHereKnowsTheCreatorTheRoomJudges) {
  meet();
  (*(*bob_)->board)["messages"]["c"] = "bob's";
  ASSERT_TRUE(until([&] { return settled(*bob_); }));
  Machine& third = machine(kAlice);
  third->subscribe();
  ASSERT_TRUE(until([&] { return settled(third); }));
  EXPECT_EQ(denial([&] { (*third->board)["messages"]["c"] = "alice's"; }), "");
  ASSERT_TRUE(until([&] { return !third->refused.empty() && settled(third); }));
  EXPECT_EQ(third->board->get(), (*bob_)->board->get());
}

/// Alice and bob write names, connected and not, while carol changes who may write what.
class ChangingRulesTest : public OfflineTest {
 public:
  explicit ChangingRulesTest(std::uint64_t seed) : OfflineTest(seed), random_(seed) {}

  void TestBody() override {
    start_hub();
    carol_ = &machine("hyperty://sim/carol");
    (*carol_)->create({{"list", Value::array()}, {"map", Value::object()}});
    ASSERT_TRUE(until([&] { return settled(*carol_); }));
    for (Machine* writer : {&machine(kAlice), &machine(kBob)}) {
      (*writer)->subscribe();
      ASSERT_TRUE(until([&] { return settled(*writer); }));
      writers_.push_back(writer);
    }
    for (int i = 0; i < 150 && !HasFatalFailure(); ++i) {
      step();
      world_.run_for(random_.between(Duration{0}, milliseconds(20)));
    }
    network_.heal();
    set_access("open");
    ASSERT_TRUE(until([&] { return settled(*writers_[0]) && settled(*writers_[1]); }));
    for (int i = 0; i < 2; ++i) catch_up();
    check();
  }

 private:
  void step() {
    Machine& writer = *writers_[random_.below(2)];
    const std::uint64_t choice = random_.below(40);
    if (choice < 32) {
      write(writer);
    } else if (choice < 35) {
      set_access(std::vector<Value>{"open", "owner", by_path_}[random_.below(3)]);
    } else if (choice < 37) {
      network_.part({writer.node}, simulation::Partition::kBreak);
    } else if (choice < 39) {
      network_.heal();
    } else {
      save(writer);
      crash(writer);
      writer->subscribe();
      ASSERT_TRUE(until([&] { return writer->board.has_value(); }));
    }
  }
  void write(Machine& writer) {
    const std::string name = writer.node->name() + std::to_string(written_.size()) + "_";
    const DataObject& board = *writer->board;
    try {
      if (random_.chance(0.5)) {
        board["list"].insert(random_.below(board["list"].size() + 1), name);
      } else {
        board["map"][name] = 1;
      }
      written_.push_back(name);
    } catch (const Error&) {  // The rules say so here already.
    }
  }
  void set_access(const Value& access) {
    bool done = false;
    (*carol_)->syncer->calls().set_access(kBoard, access, 0,
                                          [&](const Result<void>& set) { done = set.ok(); });
    ASSERT_TRUE(until([&] { return done; }));
  }
  void catch_up() {
    for (Machine* writer : writers_) {
      std::optional<Result<void>> caught_up;
      const auto ask = [&] {
        caught_up.reset();
        (*writer)->syncer->copies().catch_up(
            kBoard, [&](const Result<void>& result) { caught_up = result; });
      };
      ask();
      ASSERT_TRUE(until([&] {
        // The network is whole again, and the syncer perhaps still on its way back.
        const bool away =
            caught_up && !caught_up->ok() && caught_up->error().code() == Code::kUnavailable;
        if (away) ask();
        return caught_up.has_value();
      }));
      ASSERT_TRUE(caught_up->ok()) << caught_up->error().message();
    }
  }
  void check() {
    const std::string there = at_hub()->to_json();
    std::string waits;
    for (const Machine* writer : writers_)
      for (const RejectedEdit& parked : (*writer)->syncer->rejected_work().list())
        for (const Change& change : parked.changes) waits += to_value(change).to_json();
    for (const std::string& name : written_)
      EXPECT_NE(there.find(name) != std::string::npos, waits.find(name) != std::string::npos)
          << name << " is lost, or twice: " << (there.find(name) != std::string::npos);
  }

  const Value by_path_ = Value::parse(R"({"rules": [
    {"effect": "allow", "actions": ["read", "subscribe"], "who": "*"},
    {"effect": "allow", "actions": ["write", "administer"], "who": "owner"},
    {"effect": "allow", "actions": "write", "who": "*", "path": "/list"},
    {"effect": "allow", "actions": "write", "who": "invited", "path": "/map"}]})");
  simulation::SeededRandom random_;
  Machine* carol_ = nullptr;
  std::vector<Machine*> writers_;
  std::vector<std::string> written_;
};

TEST(ChangingRules, EveryNameThatWasWrittenIsInTheObjectOrParked) {
  test::for_each_sim_seed({.seconds = 5, .cost = 5},
                          [](std::uint64_t seed) { ChangingRulesTest(seed).TestBody(); });
}

}  // namespace
}  // namespace syncline::sim

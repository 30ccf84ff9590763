// The C++ client with a partial copy: hidden paths and selections.
#include "sim/offline.hpp"

namespace syncline::sim {
namespace {

class PartialSim : public OfflineTest {
 protected:
  PartialSim() { start_hub(); }

  /// The owner may do everything, `narrow` comes next, and the rest is open.
  static Value rules(const std::string& narrow) {
    return Value::parse(R"({"combine": "first-applicable", "rules": [
      {"effect": "allow", "actions": ["read", "subscribe", "write", "administer"], "who": "owner"},)" +
                        narrow + R"(,
      {"effect": "allow", "actions": ["read", "subscribe", "write"], "who": "*"}]})");
  }
  static Value hiding(const std::string& path, const std::string& actions = R"("read")") {
    return rules(R"({"effect": "deny", "who": "*", "actions": [)" + actions + R"(], "path": ")" +
                 path + "\"}");
  }
  /// Bob creates the board, and Alice subscribes.
  void share(const char* initial, const Value& access, const Value& only = {},
             const Value& schema = {}) {
    bob_->create(Value::parse(initial), access, schema);
    ASSERT_TRUE(until([&] { return settled(bob_); }));
    select(only);
  }
  void select(const Value& only) {
    alice_->board.reset();
    alice_->syncer->copies().subscribe(
        kBoard, [this](const auto& copy) { alice_->take(copy); }, only);
    ASSERT_TRUE(until([&] { return alice_->board || alice_->failed; }));
  }
  void set_access(const Value& access) {
    bob_->syncer->calls().set_access(kBoard, access, 0,
                                     [](const Result<void>& done) { EXPECT_TRUE(done.ok()); });
    world_.run_for(seconds(1));
  }
  void go_offline() {
    network_.part({alice_.node}, simulation::Partition::kBreak);
    ASSERT_TRUE(until([&] { return !alice_->syncer->connected(); }));
  }
  void expect(const char* stored, const char* hers) {
    network_.heal();
    world_.run_for(seconds(60));
    EXPECT_EQ(at_hub(), Value::parse(stored));
    EXPECT_EQ(bob_->board->get(), Value::parse(stored));
    EXPECT_EQ(alice_->board->get(), Value::parse(hers));
    EXPECT_TRUE(settled(alice_));
  }
  const DataObject& board() { return *alice_->board; }

  Machine& bob_ = machine(kBob);
  Machine& alice_ = machine(kAlice);
};

using Reasons = std::vector<std::string>;
constexpr const char* kStaff = R"({"staff": [{"id": 1, "pay": 10}, {"id": 2, "pay": 20}]})";
constexpr const char* kStaffWithoutPay = R"({"staff": [{"id": 1}, {"id": 2}]})";

TEST_F(PartialSim, AssigningTheParentKeepsHiddenMembers) {
  share(R"({"form": {"name": "a", "pay": 1}})", hiding("/form/pay"));
  board()["form"] = Value::object({{"name", "b"}});
  expect(R"({"form": {"name": "b", "pay": 1}})", R"({"form": {"name": "b"}})");
  board()["form"] = 0;
  expect(R"({"form": {"name": "b", "pay": 1}})", R"({"form": {"name": "b"}})");
  EXPECT_EQ(alice_->refused, Reasons{"hidden"});
}

TEST_F(PartialSim, AnEditFromBeforeAGrantKeepsTheMembersOfAPlainValue) {
  share(R"({"note": {"$type": "value", "value": {"name": "a", "pay": 1}}, "n": 0})",
        hiding("/note/pay"));
  go_offline();
  board()["note"]["name"] = "b";
  board()["note"]["name"] = "c";
  board()["n"] = 1;
  set_access("open");
  const char* const all = R"({"note": {"name": "a", "pay": 1}, "n": 1})";
  expect(all, all);
  EXPECT_EQ(alice_->refused, Reasons{"hidden"});
}

TEST_F(PartialSim, AForbiddenEditDoesNotBecomeAReplacement) {
  const char* const all = R"({"map": {"a": {"sum": 1}}, "list": [{"sum": 1}]})";
  share(all, rules(R"({"effect": "deny", "who": "*", "actions": "write", "path": "/*/*/ok"})"));
  const Value approved = Value::object({{"sum", 1}, {"ok", true}});
  EXPECT_THROW(board()["map"]["a"] = approved, Error);
  EXPECT_THROW(board()["list"][0] = approved, Error);
  expect(all, all);
  EXPECT_EQ(alice_->refused, Reasons{});
}

TEST_F(PartialSim, CreatingAKeyThatIsHiddenDoesNotReplaceItsValue) {
  share(R"({"secret": ["kept"]})", hiding("/secret"));
  board()["secret"] = Value::array({"mine"});
  expect(R"({"secret": ["kept"]})", "{}");
  EXPECT_EQ(rejected_paths(alice_), (std::set<Path>{{"secret"}}));
}

TEST_F(PartialSim, AWriteOnlyValueReachesTheHubAndLeavesTheCopy) {
  share(R"({"votes": {}})", hiding("/votes/*"));
  board()["votes"]["alice"] = "yes";
  expect(R"({"votes": {"alice": "yes"}})", R"({"votes": {}})");
  (*bob_->board)["votes"]["alice"].remove();
  world_.run_for(seconds(1));
  board()["votes"]["alice"] = "no";
  expect(R"({"votes": {"alice": "no"}})", R"({"votes": {}})");
  EXPECT_EQ(alice_->refused, Reasons{});
}

TEST_F(PartialSim, RemovingARecordNeedsTheRightToWriteItsHiddenMembers) {
  share(kStaff, hiding("/staff/*/pay", R"("read", "write")"));
  board()["staff"][0].remove();
  expect(kStaff, kStaffWithoutPay);
  EXPECT_EQ(alice_->refused, Reasons{"denied"});
  set_access(hiding("/staff/*/pay"));
  board()["staff"][0].remove();
  expect(R"({"staff": [{"id": 2, "pay": 20}]})", R"({"staff": [{"id": 2}]})");
}

TEST_F(PartialSim, MovingARecordWithHiddenMembersIsRejectedWhole) {
  share(kStaff, hiding("/staff/*/pay"));
  board()["staff"] = Value::parse(R"([{"id": 2}, {"id": 1}])");
  expect(kStaff, kStaffWithoutPay);
  EXPECT_EQ(alice_->refused, Reasons{"hidden"});
}

TEST_F(PartialSim, MovingARecordToAnotherContainerIsRejectedWhole) {
  const char* const all = R"({"staff": [{"id": 1, "pay": 10}], "old": [],
                              "desks": {"a": {"name": "x", "pay": 1}}})";
  const char* const hers = R"({"staff": [{"id": 1}], "old": [], "desks": {"a": {"name": "x"}}})";
  share(all, hiding("/**/pay"));
  const auto move = [&](const auto& from, const auto& add) {
    board().transact([&] {
      add(from.get());
      from.remove();
    });
    expect(all, hers);
  };
  move(board()["staff"][0], [&](const Value& record) { board()["old"].push_back(record); });
  move(board()["desks"]["a"], [&](const Value& record) { board()["desks"]["b"] = record; });
  EXPECT_EQ(alice_->refused, (Reasons{"hidden", "hidden"}));
}

TEST_F(PartialSim, RemovingOneRecordAndAddingAnotherIsNoMove) {
  share(kStaff, hiding("/staff/*/pay"));
  board().transact([&] {
    board()["staff"][1].remove();
    board()["staff"].push_back(Value::object({{"id", 3}}));
  });
  expect(R"({"staff": [{"id": 1, "pay": 10}, {"id": 3}]})", R"({"staff": [{"id": 1}, {"id": 3}]})");
}

TEST_F(PartialSim, ReplacingARecordWithoutAnIdIsRejected) {
  const char* const all = R"({"staff": [{"name": "a", "pay": 1}]})";
  share(all, hiding("/staff/*/pay"));
  board()["staff"][0].replace(Value::object({{"name", "b"}}));
  expect(all, R"({"staff": [{"name": "a"}]})");
}

TEST_F(PartialSim, AHiddenElementCannotBeRemoved) {
  share(R"({"deck": ["ace", {"rank": 2}]})", hiding("/deck/*"));
  for (const int index : {0, 1}) {
    board()["deck"][index].remove();
    expect(R"({"deck": ["ace", {"rank": 2}]})", R"({"deck": [null, {}]})");
  }
}

TEST_F(PartialSim, AMoveStaysRejectedIfItsRejectionIsLost) {
  share(kStaff, "open", Value::array({"/staff/*/id"}));
  board()["staff"] = Value::parse(R"([{"id": 2}, {"id": 1}])");
  select({});
  expect(kStaff, kStaff);
}

TEST_F(PartialSim, AMoveFromBeforeAGrantIsRejected) {
  share(kStaff, hiding("/staff/*/pay"));
  go_offline();
  board()["staff"] = Value::parse(R"([{"id": 2}, {"id": 1}])");
  set_access("open");
  expect(kStaff, kStaff);
  EXPECT_EQ(alice_->refused, Reasons{"hidden"});
}

TEST_F(PartialSim, AWiderSelectionDoesNotWidenAnEarlierRemoval) {
  const char* const all = R"({"rooms": {"a": 1, "b": 2}})";
  share(all, "open", Value::array({"/rooms/a"}));
  go_offline();
  board()["rooms"].remove();
  select({});
  expect(all, all);
  EXPECT_EQ(alice_->refused, Reasons{"hidden"});
}

TEST_F(PartialSim, AConcurrentOverwriteMergesAfterTheSelectionHasLeftIt) {
  share(R"({"a": 0, "b": 0})", "open", Value::array({"/a"}));
  go_offline();
  board()["a"] = 1;
  (*bob_->board)["a"] = 1.5;
  select(Value::array({"/b"}));
  network_.heal();
  world_.run_for(seconds(60));
  EXPECT_TRUE(settled(alice_));
  EXPECT_EQ(alice_->refused, Reasons{});
}

TEST_F(PartialSim, EditsOfALeftPathSurviveACompaction) {
  share(R"({"a": {"items": [1], "n": 0}, "b": 0})", "open", Value::array({"/a"}));
  go_offline();
  board()["a"]["items"][0].remove();
  board()["a"]["n"] = 1;
  select(Value::array({"/b"}));
  bob_->syncer->calls().compact(kBoard, [](const auto&) {});
  world_.run_for(seconds(5));
  expect(R"({"a": {"items": [], "n": 1}, "b": 0})", R"({"b": 0})");
  EXPECT_EQ(alice_->refused, Reasons{});
}

TEST_F(PartialSim, ADeletionInANewlyHiddenPathIsReportedAfterACompaction) {
  share(R"({"a": {"n": 0}})", "open");
  go_offline();
  board()["a"]["n"].remove();
  set_access(hiding("/a"));
  bob_->syncer->calls().compact(kBoard, [](const auto&) {});
  world_.run_for(seconds(5));
  expect(R"({"a": {"n": 0}})", "{}");
  EXPECT_EQ(rejected_paths(alice_), (std::set<Path>{{"a", "n"}}));
}

TEST_F(PartialSim, ARejectedEditOfANewlyHiddenPathIsParkedWithItsContent) {
  share(R"({"a": {"log": []}, "b": 0})", "open");
  go_offline();
  board()["a"]["log"].push_back("mine");
  set_access(hiding("/a", R"("read", "write")"));
  expect(R"({"a": {"log": []}, "b": 0})", R"({"b": 0})");
  ASSERT_EQ(rejected_paths(alice_), (std::set<Path>{{"a", "log"}}));
  EXPECT_EQ(alice_->syncer->rejected_work().list().at(0).changes.at(0).inserted,
            Value::array({"mine"}));
}

TEST_F(PartialSim, AGrantWhileOfflineKeepsUnsentEditsAndDeletesNothing) {
  share(R"({"open": [], "secret": {"a": 1}})", hiding("/secret"));
  go_offline();
  board()["open"].push_back("offline");
  save(alice_);
  set_access("open");
  crash(alice_);
  select({});
  const char* const all = R"({"open": ["offline"], "secret": {"a": 1}})";
  expect(all, all);
  EXPECT_TRUE(alice_->syncer->rejected_work().list().empty());
}

TEST_F(PartialSim, ANodeOutlivesAChangeOfView) {
  share(R"({"list": [{"a": 1}], "secret": 1})", "open");
  const auto element = board()["list"][0];
  Changes seen;
  const Handle observing = board().observe([&](const Changes& changes) { seen = changes; });
  set_access(hiding("/secret"));
  ASSERT_EQ(seen.size(), 1U);
  EXPECT_EQ(seen[0].type, Change::Type::kDelete);
  EXPECT_EQ(seen[0].cause, "view_changed");
  element["a"] = 2;
  expect(R"({"list": [{"a": 2}], "secret": 1})", R"({"list": [{"a": 2}]})");
}

TEST_F(PartialSim, EditsOfAPathArriveAfterTheSelectionHasLeftIt) {
  share(R"({"rooms": {"a": {"n": 0, "log": [1]}, "b": {"n": 0}}})", "open",
        Value::array({"/rooms/a"}));
  go_offline();
  board()["rooms"]["a"]["n"] = 1;
  board()["rooms"]["a"]["log"][0].remove();
  select(Value::array({"/rooms/b"}));
  expect(R"({"rooms": {"a": {"n": 1, "log": []}, "b": {"n": 0}}})",
         R"({"rooms": {"b": {"n": 0}}})");
  EXPECT_EQ(alice_->refused, Reasons{});
  save(alice_);
  crash(alice_);
  world_.run_for(seconds(5));
  EXPECT_TRUE(alice_->syncer->rejected_work().list().empty());
}

TEST_F(PartialSim, WhatIsNotSelectedCannotBeRemovedOrOverwritten) {
  const char* const all = R"({"rooms": {"a": 1, "b": 2}})";
  share(all, "open", Value::array({"/rooms/a"}));
  board()["rooms"].remove();
  expect(all, R"({"rooms": {"a": 1}})");
  board()["rooms"]["b"] = 3;
  expect(all, R"({"rooms": {"a": 1}})");
  EXPECT_EQ(alice_->refused, (Reasons{"hidden", "hidden"}));
}

TEST_F(PartialSim, TheDataFileKeepsTheSelection) {
  share(R"({"a": 1, "b": 2})", "open", Value::array({"/a"}));
  save(alice_);
  crash(alice_);
  world_.run_for(seconds(5));
  go_offline();
  select(Value::array({"/a"}));
  EXPECT_EQ(board().get(), Value::object({{"a", 1}}));
  select({});
  expect(R"({"a": 1, "b": 2})", R"({"a": 1, "b": 2})");
}

TEST_F(PartialSim, AnInvalidSelectionLeavesTheCopyAsItIs) {
  share(R"({"a": 1, "b": 2})", "open", Value::array({"/a"}));
  const DataObject before = board();
  select(Value::array({"b"}));
  EXPECT_EQ(alice_->failed->code(), Code::kMalformed);
  before["a"] = 3;
  world_.run_for(seconds(1));
  EXPECT_EQ(at_hub(), Value::parse(R"({"a": 3, "b": 2})"));
}

TEST_F(PartialSim, TheHubChecksTheSchemaForACopyThatLacksRequiredMembers) {
  const Value schema =
      Value::parse(R"({"required": ["pay"], "properties": {"age": {"type": "number"}}})");
  share(R"({"pay": 1, "age": 1})", hiding("/pay"), {}, schema);
  EXPECT_EQ(board().schema(), schema);
  board()["age"] = 2;
  board()["age"] = "old";
  expect(R"({"pay": 1, "age": 2})", R"({"age": 2})");
  EXPECT_EQ(alice_->refused, Reasons{"schema"});
}

TEST_F(PartialSim, APartialCopyDoesNotKeepAFullOneFromRestoringALostSecret) {
  share(R"({"open": 0})", hiding("/secret"));
  const storage::Contents backup = hub_disk_.durable();
  (*bob_->board)["secret"] = Value::object({{"a", 1}});
  world_.run_for(seconds(1));
  network_.part({bob_.node}, simulation::Partition::kBreak);
  hub_.crash();
  hub_disk_.restore(backup);
  hub_.restart();
  world_.run_for(seconds(30));
  expect(R"({"open": 0, "secret": {"a": 1}})", R"({"open": 0})");
}

TEST_F(PartialSim, ACreatorLosesWhatTheRulesHideFromIt) {
  bob_->create(Value::parse(R"({"a": 1, "secret": 2})"), Value::parse(R"({"rules": [
    {"effect": "allow", "actions": ["read", "subscribe", "write"], "who": "*"},
    {"effect": "deny", "actions": "read", "who": "*", "path": "/secret"}]})"));
  world_.run_for(seconds(5));
  EXPECT_EQ(bob_->board->get(), Value::object({{"a", 1}}));
  EXPECT_EQ(at_hub(), Value::parse(R"({"a": 1, "secret": 2})"));
}

TEST_F(PartialSim, AnObjectThatWasOpenedOfflineMergesIntoOneWithHiddenPaths) {
  const Value initial = Value::parse(R"({"list": [], "secret": []})");
  const auto open = [&](Machine& machine) {
    machine->syncer->copies().open(kBoard, initial, {.access = hiding("/secret")},
                                   [&machine](const auto& copy) { machine->take(copy); });
    ASSERT_TRUE(until([&] { return machine->board.has_value(); }));
  };
  open(bob_);
  (*bob_->board)["secret"].push_back(1);
  go_offline();
  open(alice_);
  board()["list"].push_back(2);
  expect(R"({"list": [2], "secret": [1]})", R"({"list": [2]})");
}

}  // namespace
}  // namespace syncline::sim

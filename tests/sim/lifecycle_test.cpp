// Objects that begin and end while something else is under way: what the visitors of the random
// simulation found, each by itself.
#include "sim/offline.hpp"
#include "table/tuning.hpp"

namespace syncline::sim {
namespace {

class LifecycleTest : public OfflineTest {
 protected:
  static void ignore(const Result<void>&) {}
  void wait() { world_.run_for(seconds(1)); }
  /// Somebody who has just made the board.
  Machine& owner(const std::string& identity, const Value& access = "open") {
    Machine& made = machine(identity);
    made->create({{"title", "first"}}, access);
    EXPECT_TRUE(until([&] { return settled(made); }));
    return made;
  }
  /// Deletes the board and makes another.
  void replace(Machine& by) {
    bool is_answered = false;
    by->syncer->copies().remove(kBoard, [&](const Result<void>&) { is_answered = true; });
    ASSERT_TRUE(until([&] { return is_answered; }));
    by->create({{"title", "second"}});
    wait();
  }
};

TEST_F(LifecycleTest, WhatIsWrittenWhileANewIncarnationIsFetchedIsParked) {
  start_hub();
  Machine& bob = owner(kBob);
  Machine& alice = cut_off(kAlice);
  replace(bob);
  int asked = 0;
  alice->syncer->trace_messages(
      [&](bool, std::string_view message, const auto&) { asked += message == "subscribe"; });
  network_.heal();
  ASSERT_TRUE(until([&] { return asked == 2; }));
  (*alice->board)["late"] = 1;
  wait();
  EXPECT_EQ(alice->board->get(), bob->board->get());
  EXPECT_EQ(rejected_paths(alice), std::set<Path>{Path{"late"}});
}

TEST_F(LifecycleTest, WhatWasWrittenToAnObjectThatCouldNotBeginIsParked) {
  Machine& alice = machine(kAlice);
  wait();
  alice.disk->set_full(true);
  alice->create(Value::object());
  ASSERT_TRUE(until([&] { return !alice->syncer->copies().urls().empty(); }));
  alice->subscribe();
  ASSERT_TRUE(until([&] { return alice->board.has_value(); }));
  (*alice->board)["early"] = 1;
  wait();
  EXPECT_TRUE(alice->failed);
  EXPECT_EQ(rejected_paths(alice), std::set<Path>{Path{"early"}});
}

TEST_F(LifecycleTest, ACreateIsAnsweredThoughItsObjectIsDeletedAndAnotherBegins) {
  start_hub();
  Machine& alice = machine(kAlice);
  network_.part({alice.node}, simulation::Partition::kStall);
  alice->create({{"title", "first"}});
  world_.run_for(milliseconds(100));
  replace(alice);
  ASSERT_TRUE(until([&] { return alice->board && (*alice->board)["title"].get() == "second"; }));
  EXPECT_FALSE(alice->failed);
}

TEST_F(LifecycleTest, ACreateThatIsRepeatedTwoDeletionsLaterRevivesNothing) {
  Machine& alice = machine(kAlice);
  alice->create({{"title", "first"}});
  wait();
  const storage::Contents backup = alice.disk->durable();
  start_hub();
  ASSERT_TRUE(until([&] { return at_hub().has_value(); }));
  replace(alice);
  alice->syncer->copies().remove(kBoard, ignore);
  wait();
  alice.node->crash();
  alice.disk->restore(backup);
  alice.node->restart();
  wait();
  EXPECT_EQ(alice->refused, std::vector<std::string>{"gone"});
  EXPECT_FALSE(at_hub());
}

TEST_F(LifecycleTest, ACopyEndsWhoseChannelARefusedSubscriptionTookAway) {
  start_hub();
  Node& node = world_.add_node("alice");
  ClientProcess alice(node, network_, kAlice, nullptr);
  const Duration delay = milliseconds(100);
  network_.set_link(hub_, node, {.delay_min = delay, .delay_max = delay});
  wait();
  alice.create(Value::object());
  // These arrive when the channel is open, and leave before that is known here.
  world_.run_for(delay);
  alice.syncer->copies().remove(kBoard, ignore);
  alice.subscribe();
  wait();
  ASSERT_TRUE(alice.board);
  EXPECT_TRUE(alice.syncer->copies().urls().empty());
}

// Channels are counted anew with each connection, and questions with each load of a room.
TEST_F(LifecycleTest, ALateReplyIsNotTakenForThatToAnotherCall) {
  start_hub();
  Machine& alice = owner(kAlice);
  Machine& bob = machine(kBob);
  std::vector<sync::Talk::Reply> replies;
  const Handle handling = alice->syncer->talk(kBoard).handle(
      "execute:draw", [&](const auto&, const auto& reply) { replies.push_back(reply); });
  wait();
  bob->syncer->calls().execute(kBoard, "draw", {}, [](const auto&) {});
  wait();
  hub_.restart();
  world_.run_for(seconds(90));
  Value drawn;
  bob->syncer->calls().execute(kBoard, "draw", {},
                               [&](const auto& result) { drawn = result.value(); });
  wait();
  ASSERT_EQ(replies.size(), 2U);
  replies[0](Value("first"));
  replies[1](Value("second"));
  wait();
  EXPECT_EQ(drawn, Value("second"));
}

TEST_F(LifecycleTest, ANoIsStillToldWhereAskingAgainCouldNotBeStored) {
  start_hub();
  Machine& alice = owner(kAlice);
  alice->syncer->calls().invite(kBoard, kBob, ignore);
  wait();
  machine(kBob)->syncer->calls().decline(kBoard, bus::kInvitation, "no time", ignore);
  wait();
  hub_disk_.set_full(true);
  alice->syncer->calls().invite(kBoard, kBob, ignore);
  wait();
  crash(alice);
  int told = 0;
  alice->syncer->trace_messages(
      [&](bool, std::string_view message, const auto&) { told += message == "declined"; });
  wait();
  EXPECT_EQ(told, 1);
}

TEST_F(LifecycleTest, ARoomThatWasLoadedOnlyToSayNoIsUnloaded) {
  start_hub();
  owner(kAlice, "private").node->crash();
  hub_.crash();
  const HubProcess* hub = nullptr;
  hub_.start([&](Node& node) {
    const auto process = std::make_shared<HubProcess>(node, hub_disk_, network_);
    hub = process.get();
    return process;
  });
  machine(kBob)->syncer->calls().read(kBoard, {},
                                      [](const auto& read) { EXPECT_FALSE(read.ok()); });
  wait();
  EXPECT_EQ(hub->objects_loaded(), 1U);
  world_.run_for(table::kIdleBeforeUnload);
  EXPECT_EQ(hub->objects_loaded(), 0U);
}

}  // namespace
}  // namespace syncline::sim

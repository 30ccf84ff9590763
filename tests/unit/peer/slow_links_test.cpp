// Large objects on slow and broken links, and the cost of long lives and of many objects.
#include "unit/peer/support.hpp"

namespace syncline::test {
namespace {

class PeerLinks : public PeersFixture {
 protected:
  /// Starts an invited reader that needs 100 seconds for the object.
  SimulatedPeer& slow_reader() {
    alice.set(url, "scan", scan).or_throw();
    SimulatedPeer& bob = add("bob");
    network.set_link(alice.node, bob.node, {.bytes_per_second = 80'000});
    alice.invite(url, bob, "reader").value();
    bob.connect = {alice.address()};
    bob.start();
    world.run_for(1s);
    return bob;
  }
  void read(SimulatedPeer& peer) {
    answer.reset();
    peer.client().calls().read(url, {}, [this](Result<Value> value) { answer = std::move(value); });
  }
  void await_answer() {
    ASSERT_TRUE(world.run_until([this] { return answer.has_value(); }, 5min));
  }
  static std::uint64_t traffic_of(const SimulatedPeer& peer) {
    const ssb::Traffic traffic = peer.process->core.node().connections().at(0)->traffic();
    return traffic.bytes_sent + traffic.bytes_received;
  }
  void write_frames(int count) {
    for (int n = 0; n < count; ++n) alice.set(url, "frame", n % 10).or_throw();
  }

  const std::string scan = std::string(8'000'000, 'x');
  std::optional<Result<Value>> answer;
};

TEST_F(PeerLinks, AFetchLastsAsLongAsBytesArriveAndShowsItsProgress) {
  SimulatedPeer& bob = slow_reader();
  read(bob);
  world.run_for(50s);
  const Value download = bob.process->core.status()["downloads"][0];
  EXPECT_NEAR(download["bytes"].number() / download["size"].number(), 0.5, 0.1);
  EXPECT_TRUE(logged(": downloaded "));
  await_answer();
  EXPECT_EQ(answer->value()["scan"], Value(scan));
  EXPECT_LT(traffic_of(bob), scan.size() * 11 / 10);
}

TEST_F(PeerLinks, ABrokenDownloadIsNeverShownAndResumes) {
  SimulatedPeer& bob = slow_reader();
  read(bob);
  world.run_for(75s);
  alice.crash();
  await_answer();
  EXPECT_EQ(outcome_of(*answer), "incomplete");
  alice.start();
  world.run_for(6s);
  read(bob);
  await_answer();
  EXPECT_EQ(answer->value()["scan"], Value(scan));
  EXPECT_LT(traffic_of(bob), scan.size() / 3);
}

TEST_F(PeerLinks, AnObjectWithoutItsContentIsNotShownAfterARestart) {
  url = alice.create("survey", Value::object({{"scan", scan}}));
  SimulatedPeer& bob = slow_reader();
  read(bob);
  world.run_for(10s);
  alice.crash();
  restart(bob);
  EXPECT_EQ(outcome_of(bob.get(url)), "incomplete");
}

TEST_F(PeerLinks, ReconnectingCostsLittleForTheObjectsThatAreUnchanged) {
  SimulatedPeer& bob = member("bob", "reader", alice);
  for (int i = 0; i < 250; ++i) {
    const std::string other = alice.create(std::to_string(i), Value::object({{"n", i}}));
    alice.invite(other, bob, "reader").value();
    bob.get(other).value();
  }
  settle();
  bob.crash();
  alice.set(url, "n", 1).or_throw();
  bob.start();
  settle();
  EXPECT_EQ(member_at(bob, "n"), Value(1));
  EXPECT_LT(traffic_of(bob), 7000U);
}

TEST_F(PeerLinks, CheckpointsDoNotGrowWithTheNumberOfFrames) {
  alice.store.checkpoint_entries = 50;
  restart(alice);
  write_frames(99);
  const std::size_t young = alice.object(url)->ledger().checkpoint_bytes();
  write_frames(500);
  EXPECT_LT(alice.object(url)->ledger().checkpoint_bytes(), young + 20);
}

TEST_F(PeerLinks, EditsFromBeforeForgottenCheckpointsArriveWhileTheOwnerIsOff) {
  alice.store.checkpoint_entries = 20;
  SimulatedPeer& relay = use_relay();
  SimulatedPeer& away = member("away", "writer", relay);
  SimulatedPeer& idle = member("idle", "writer", relay);
  SimulatedPeer& reader = member("reader", "reader", relay);
  const DataObject shown = reader.subscribe(url);
  idle.set(url, "idle", 1).or_throw();
  write_frames(30);
  settle();
  network.part({&away.node, &reader.node}, simulation::Partition::kBreak);
  world.run_for(1s);
  away.set(url, "away", 1).or_throw();
  write_frames(205);
  EXPECT_EQ(outcome_of(wait_until_sent(alice)), "ok");
  alice.crash();
  idle.set(url, "idle", 2).or_throw();
  settle();
  away.crash();
  const Value expected = Value::object({{"title", "Plan"}, {"idle", 2}, {"frame", 4}, {"away", 1}});
  EXPECT_EQ(idle.get(url).value(), expected);
  EXPECT_EQ(shown.get(), expected);
  EXPECT_EQ(reader.object(url)->view().head().incarnation, "peer") << "its editors stay open";

  alice.start();
  settle();
  EXPECT_EQ(alice.get(url).value(), expected);
  write_frames(45);
  settle();
  for (const SimulatedPeer* peer : {&alice, &relay, &idle, &reader})
    EXPECT_LT(peer->object(url)->ledger().bytes(), 6000U) << peer->node.name();
}

}  // namespace
}  // namespace syncline::test

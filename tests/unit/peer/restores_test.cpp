// Restored backups, lost stores and copied data directories.
#include "ssb/keys.hpp"
#include "unit/peer/support.hpp"

namespace syncline::test {
namespace {

using PeerRestores = PeersFixture;

TEST_F(PeerRestores, AnOwnerWithOnlyItsKeyGetsItsObjectsFromAMemberThatDialsIt) {
  SimulatedPeer& bob = member("bob", "writer", alice);
  const std::string other = alice.create("other", Value::object({{"n", 1}}));
  alice.invite(other, bob, "reader").value();
  bob.get(other).value();
  restore(alice, {});
  settle();
  EXPECT_EQ(member_at(alice, "title"), Value("Plan"));
  EXPECT_EQ(alice.get(other).value(), Value::object({{"n", 1}}));
}

/// Alice loses her store, and creates the object again before any neighbour is in reach.
class SecondCreate : public PeersFixture {
 protected:
  void create_again() {
    isolate(alice);
    restore(alice, {});
    alice.create("board", Value::object({{"title", "New"}, {"list", Value::array()}, {"new", 1}}));
  }
  /// Yjs would let either value win, so this takes several rounds.
  void expect_edits_to_survive(SimulatedPeer& writer, int writes) {
    writer.set(url, "list", Value::array({"Bob's"})).or_throw();
    for (int round = 0; round < 6; ++round) {
      settle();
      Value expected = writer.get(url).value();
      create_again();
      const DataObject live = alice.subscribe(url);
      for (int n = 0; n < writes; ++n) alice.set(url, "n", n).or_throw();
      settle();
      ASSERT_EQ(writer.get(url).value(), expected);
      ASSERT_EQ(live.get(), expected);
      EXPECT_EQ(alice.warnings(), "created");
      EXPECT_EQ(alice.exported(url)["new"], Value(1));
      const Value rejected = alice.command("rejected", Value::object({{"url", url}})).value();
      EXPECT_EQ(alice.status_of(url)["rejected_edits"], Value(rejected.items().size()));
      live["round"] = round;
      settle();
      restart(alice);
      EXPECT_EQ(member_at(writer, "round"), Value(round));
      EXPECT_EQ(alice.get(url).value(), writer.get(url).value());
    }
  }
};

TEST_F(SecondCreate, YieldsToAMembersCopy) {
  expect_edits_to_survive(member("bob", "writer", alice), 1);
}

TEST_F(SecondCreate, YieldsToARelaysCopyEvenAfterACheckpoint) {
  alice.store.checkpoint_entries = 8;
  expect_edits_to_survive(member("bob", "writer", use_relay()), 10);
}

TEST_F(SecondCreate, ThatHasMembersIsMergedAndReported) {
  SimulatedPeer& bob = member("bob", "writer", alice);
  create_again();
  alice.invite(url, bob, "writer").value();
  settle();
  EXPECT_TRUE(logged("they were merged"));
  EXPECT_EQ(member_at(bob, "new"), Value(1));
  EXPECT_EQ(alice.get(url).value(), bob.get(url).value());
}

TEST_F(PeerRestores, AMemberWithOnlyItsKeyFetchesFromAnOwnerThatDialsIt) {
  SimulatedPeer& bob = member("bob", "owner", alice);
  alice.connect = {bob.address()};
  restart(alice);
  bob.connect = {};
  restore(bob, {});
  settle();
  EXPECT_EQ(member_at(bob, "title"), Value("Plan"));
}

TEST_F(PeerRestores, AGuestCanReadNoFeedAndCannotStay) {
  alice.command("publish", Value::object({{"type", "post"}})).value();
  SimulatedPeer& eve = add("eve");
  simulation::StreamNetwork sockets{network, eve.node};
  ssb::Node node{{eve.node, eve.node, sockets, *eve.crypto},
                 {.keys = eve.keys, .network_key = eve.network_key}};
  Handle dialing = node.dial(alice.address());
  world.run_for(1s);
  dialing.reset();
  const auto feed =
      node.find(alice.keys.public_key)
          ->open("createHistoryStream", ssb::StreamType::kSource,
                 Value::Array(1, Value::object({{"id", ssb::feed_id(alice.keys.public_key)}})));
  std::string outcome;
  feed->set_events({.on_end = [&](const Result<void>& end) { outcome = outcome_of(end); }});
  world.run_for(1s);
  EXPECT_EQ(outcome, "unknown_method");
  EXPECT_TRUE(alice.process->core.node().connections().empty());
  world.run_for(20s);
  EXPECT_TRUE(node.connections().empty());
}

TEST_F(PeerRestores, AKickCoversAGrantThatTheRestoredOwnerHasNotSeen) {
  SimulatedPeer& bob = member("bob", "reader", alice);
  SimulatedPeer& carol = member("carol", "reader", alice);
  const storage::Contents backup = alice.disk.durable();
  alice.invite(url, bob, "writer").value();
  settle();
  isolate(alice);
  restore(alice, backup);
  alice.kick(url, bob).or_throw();
  settle();
  for (const SimulatedPeer* peer : {&alice, &bob, &carol}) EXPECT_EQ(role_at(*peer, bob), "none");
  EXPECT_TRUE(carol.object(url)->membership().unlisted_grants().empty())
      << "for peers of version 0.2";
}

TEST_F(PeerRestores, AFormerMemberGivesBackAKickThatOnlyItHas) {
  SimulatedPeer& bob = member("bob", "writer", alice);
  SimulatedPeer& carol = member("carol", "writer", alice);
  const storage::Contents backup = alice.disk.durable();
  bob.crash();
  alice.kick(url, bob).or_throw();
  settle();
  alice.kick(url, carol).or_throw();
  settle();
  restore(alice, backup);
  settle();
  EXPECT_EQ(role_at(alice, bob) + role_at(alice, carol), "nonenone");
}

TEST_F(PeerRestores, AUsedTicketStaysUsedAndUndoesNoKick) {
  SimulatedPeer& carol = member("carol", "reader", alice);
  const Value ticket = ticket_of(alice, "writer");
  const storage::Contents backup = alice.disk.durable();
  SimulatedPeer& bob = start("bob", {});
  bob.command("join", ticket).value();
  alice.kick(url, bob).or_throw();
  settle();
  restore(alice, backup);
  settle();
  EXPECT_EQ(outcome_of(bob.command("join", ticket)), "denied");
  EXPECT_EQ(outcome_of(start("eve", {}).command("join", ticket)), "denied");

  // This time the ticket comes before the news.
  isolate(carol);
  bob.crash();
  restore(alice, backup);
  bob.disk.restore({});
  bob.start();
  bob.command("join", ticket).value();
  settle();
  for (const SimulatedPeer* peer : {&alice, &bob, &carol}) EXPECT_EQ(role_at(*peer, bob), "none");
}

TEST_F(PeerRestores, ASecondHolderThatWasAdmittedBeforeTheNewsIsReported) {
  const Value ticket = ticket_of(alice, "writer");
  const storage::Contents backup = alice.disk.durable();
  SimulatedPeer& bob = start("bob", {});
  SimulatedPeer& eve = start("eve", {});
  bob.command("join", ticket).value();
  isolate(bob);
  restore(alice, backup);
  eve.command("join", ticket).value();
  settle();
  settle();
  EXPECT_EQ(alice.warnings(), "ticket");
  alice.kick(url, eve).or_throw();
  EXPECT_EQ(alice.warnings(), "");
}

TEST_F(PeerRestores, ACopiedDirectoryIsReportedAndLosesNoEdit) {
  SimulatedPeer& bob = member("bob", "writer", alice);
  for (int i = 0; i < 3; ++i) {
    restart(bob);
    world.run_for(1s);
  }
  EXPECT_EQ(alice.warnings() + bob.warnings(), "") << "a restart is no copy";
  SimulatedPeer& twin = copy(bob);
  twin.start();
  bob.set(url, "original", 1).or_throw();
  twin.set(url, "copy", 2).or_throw();
  for (SimulatedPeer* peer : {&bob, &twin}) EXPECT_EQ(outcome_of(wait_until_sent(*peer)), "ok");
  settle();
  for (const SimulatedPeer* peer : {&alice, &bob, &twin}) EXPECT_EQ(peer->warnings(), "copy");
  EXPECT_EQ(alice.get(url).value(),
            Value::object({{"title", "Plan"}, {"original", 1}, {"copy", 2}}));
}

TEST_F(PeerRestores, ACopyBehindAnotherNeighbourIsReportedWhenBothWrite) {
  SimulatedPeer& bob = member("bob", "writer", alice);
  SimulatedPeer& carol = member("carol", "reader", alice);
  SimulatedPeer& twin = copy(bob);
  twin.connect = {carol.address()};
  twin.start();
  for (SimulatedPeer* peer : {&bob, &twin, &bob}) {
    peer->set(url, "n", peer->node.name()).or_throw();
    settle();
  }
  EXPECT_EQ(bob.warnings() + twin.warnings(), "copycopy");
}

}  // namespace
}  // namespace syncline::test

// Co-owners, and their decisions that meet.
#include "unit/peer/support.hpp"

namespace syncline::test {
namespace {

/// Olga is a co-owner. Bob writes, and is connected to both owners.
class CoOwners : public PeersFixture {
 protected:
  CoOwners() {
    bob.connect.push_back(olga.address());
    restart(bob);
    settle();
  }

  /// Whether `outsider` could open what `writer` writes next, given all entries that it holds.
  bool could_read(const SimulatedPeer& outsider, SimulatedPeer& writer) {
    writer.set(url, "probe", ++probes_).or_throw();
    const peer::Object& object = *writer.object(url);
    const Forger forger(*outsider.crypto, outsider.keys, object);
    return forger.author.decrypt(*object.ledger().applied().back()).has_value();
  }

  SimulatedPeer& olga = member("olga", "owner", alice);
  SimulatedPeer& bob = member("bob", "writer", alice);

 private:
  int probes_ = 0;
};

TEST_F(CoOwners, ACoOwnerInvitesRemovesAndPrunesWithoutTheFounder) {
  alice.crash();
  olga.store.checkpoint_entries = 8;
  restart(olga);
  SimulatedPeer& carol = start("carol", {});
  carol.command("join", ticket_of(olga, "writer")).value();
  for (int n = 0; n < 35; ++n) {
    carol.set(url, "n", n).or_throw();
    world.run_for(100ms);  // The reserve shrinks once Carol builds on a checkpoint.
  }
  settle();
  EXPECT_LT(bob.object(url)->ledger().data_entries(), 10U);
  EXPECT_LT(olga.object(url)->ledger().entries().size(), 25U) << "with its reserve";
  olga.kick(url, bob).or_throw();
  settle();
  EXPECT_EQ(outcome_of(bob.get(url)), "kicked");
  EXPECT_FALSE(could_read(bob, carol));
  alice.start();
  settle();
  EXPECT_EQ(alice.get(url).value(), carol.get(url).value());
  EXPECT_EQ(member_at(alice, "n"), Value(34));
  EXPECT_EQ(role_at(alice, bob), "none");
}

TEST_F(CoOwners, OnlyTheFounderNamesAndRemovesOwnersAndDeletes) {
  SimulatedPeer& oscar = member("oscar", "owner", alice);
  settle();
  EXPECT_EQ(outcome_of(olga.invite(url, bob, "owner")), "denied");
  EXPECT_EQ(outcome_of(olga.invite(url, oscar, "reader")), "denied");
  EXPECT_EQ(outcome_of(olga.kick(url, oscar)), "denied");
  EXPECT_EQ(outcome_of(olga.kick(url, alice)), "owner");
  EXPECT_THROW(ticket_of(olga, "owner"), Error);
  const auto deleted =
      olga.request<void>([&](auto& client, auto done) { client.copies().remove(url, done); });
  ASSERT_EQ(outcome_of(deleted), "denied");
  EXPECT_EQ(deleted.error().message(), "only the founder of " + url + " can delete it");

  Forger forger(*olga.crypto, olga.keys, *olga.object(url));
  olga.process->core.links().send(
      alice.keys.public_key,
      message_with(
          url, forger.author.revoke(forger.ledger, oscar.keys.public_key, peer::Role::kReader)));
  settle();
  EXPECT_EQ(role_at(alice, oscar), "owner");
  EXPECT_TRUE(could_read(oscar, bob));
}

TEST_F(CoOwners, ARemovalWinsOverAConcurrentGrant) {
  SimulatedPeer& carol = member("carol", "reader", alice);
  settle();
  isolate(olga);
  olga.kick(url, carol).or_throw();
  alice.invite(url, carol, "writer").value();
  settle();
  for (const SimulatedPeer* peer : {&alice, &olga, &bob, &carol})
    EXPECT_EQ(role_at(*peer, carol), "none");
  EXPECT_FALSE(could_read(carol, bob));
  alice.invite(url, carol, "writer").value();
  settle();
  EXPECT_EQ(outcome_of(carol.set(url, "n", 1)), "ok");
  EXPECT_EQ(role_at(olga, carol), "writer");
}

TEST_F(CoOwners, AWriterMakesAKeyIfConcurrentRemovalsLeaveNoSafeOne) {
  SimulatedPeer& carol = member("carol", "reader", alice);
  SimulatedPeer& dave = member("dave", "reader", alice);
  settle();
  network.part(alice.node, olga.node, simulation::Partition::kBreak);
  network.part(bob.node, olga.node, simulation::Partition::kBreak);
  world.run_for(1s);
  alice.kick(url, carol).or_throw();
  olga.kick(url, dave).or_throw();
  world.run_for(1s);
  alice.crash();
  std::vector<peer::Entry> entries;
  for (const peer::Entry* entry : olga.object(url)->ledger().entries()) entries.push_back(*entry);
  olga.crash();
  bob.process->core.objects().receive(url, entries, olga.keys.public_key);
  EXPECT_FALSE(could_read(carol, bob));
  EXPECT_FALSE(could_read(dave, bob));
  alice.start();
  settle();
  EXPECT_EQ(alice.get(url).value(), bob.get(url).value());
}

TEST_F(CoOwners, RemovingACoOwnerKeepsItsKnownDecisionsAndVoidsTheOthers) {
  SimulatedPeer& known = start("known", {olga.address(), bob.address()});
  SimulatedPeer& late = start("late", {olga.address(), bob.address()});
  olga.invite(url, known, "writer").value();
  settle();
  isolate(alice);
  alice.kick(url, olga).or_throw();
  olga.invite(url, late, "writer").value();
  late.set(url, "late", 1).or_throw();
  world.run_for(8s);
  bob.set(url, "reply", 2).or_throw();
  settle();
  for (const SimulatedPeer* peer : {&alice, &bob}) {
    EXPECT_EQ(role_at(*peer, known), "writer");
    EXPECT_EQ(role_at(*peer, late), "none");
  }
  EXPECT_EQ(alice.get(url).value(), Value::object({{"title", "Plan"}, {"late", 1}, {"reply", 2}}));
  EXPECT_EQ(outcome_of(late.get(url)), "kicked");
  EXPECT_NE(late.get(url).error().message().find("who invited it was removed"), std::string::npos);
  EXPECT_TRUE(olga.get(url).error().message().ends_with(url));
  EXPECT_FALSE(could_read(late, bob) || could_read(olga, bob));
}

TEST_F(CoOwners, ARemovedCoOwnerCanNeitherKickNorPruneNorSlipInAKey) {
  Forger forger(*olga.crypto, olga.keys, *olga.object(url));
  alice.kick(url, olga).or_throw();
  settle();
  const peer::Membership& before = forger.ledger.membership();
  for (const peer::Entry& entry :
       {forger.author.revoke(forger.ledger, bob.keys.public_key, peer::Role::kReader),
        forger.author.checkpoint(forger.ledger, {}, 0), forger.author.renew_key(before)})
    olga.process->core.links().send(bob.keys.public_key, message_with(url, entry));
  settle();
  restart(bob);
  EXPECT_EQ(member_at(bob, "title"), Value("Plan"));
  EXPECT_FALSE(could_read(olga, bob));
}

TEST_F(CoOwners, EditsSurviveInTheCheckpointOfACoOwnerThatWasRemovedMeanwhile) {
  olga.store.checkpoint_entries = 4;
  restart(olga);
  isolate(alice);
  alice.kick(url, olga).or_throw();
  world.run_for(6s);
  for (int n = 0; bob.object(url)->ledger().checkpoint_bytes() == 0; ++n) {
    bob.set(url, "n" + std::to_string(n), n).or_throw();
    world.run_for(1s);
  }
  ASSERT_EQ(bob.object(url)->ledger().data_entries(), 0U);
  const Value expected = bob.get(url).value();
  olga.crash();
  settle();
  restart(bob);
  EXPECT_EQ(bob.get(url).value(), expected);
  EXPECT_EQ(alice.get(url).value(), expected);
}

TEST_F(CoOwners, AnExtendedCutPutsAVoidCheckpointInForceBeforeAWritersEntryArrives) {
  olga.store.checkpoint_entries = 8;
  restart(olga);
  isolate(alice);
  alice.kick(url, olga).or_throw();
  for (int n = 0; n < 14; ++n) olga.set(url, "n", n).or_throw();
  world.run_for(8s);
  settle();
  ASSERT_EQ(member_at(alice, "n"), Value(13));
  const peer::Object& object = *alice.object(url);
  peer::Ledger ledger(alice.keys.public_key);
  for (const peer::Entry* entry : object.ledger().entries())
    if (object.membership().signer_of(*entry) != bob.keys.public_key) ledger.add(*entry);
  ledger.settle();
  EXPECT_GT(ledger.checkpoint_bytes(), 0U);
  EXPECT_TRUE(ledger.missing().empty());
}

TEST_F(CoOwners, TheRejectedEditsOfARemovedCoOwnerAreItsOwnAfterItsCheckpoint) {
  olga.store.checkpoint_entries = 8;
  restart(olga);
  bob.set(url, "bob's", 1).or_throw();
  settle();
  isolate(olga);
  alice.kick(url, olga).or_throw();
  olga.set(url, "olga's", 1).or_throw();
  for (int n = 0; n < 45; ++n) olga.set(url, "n", n).or_throw();
  ASSERT_GT(olga.object(url)->ledger().checkpoint_bytes(), 0U);
  EXPECT_LT(olga.object(url)->ledger().entries().size(), 20U) << "with its reserve";
  restart(olga);
  settle();
  const Value changes = olga.command("rejected", Value::object({{"url", url}})).take_or_throw();
  ASSERT_EQ(changes.items().size(), 2U) << changes;
  EXPECT_EQ(changes.items()[0]["path"], Value::array({"n"}));
  EXPECT_EQ(changes.items()[1]["path"], Value::array({"olga's"}));
  EXPECT_EQ(olga.status_of(url)["rejected_edits"], Value(2));
  EXPECT_TRUE(logged(": 2 of this peer's edits"));
}

TEST_F(CoOwners, ARelayKeepsAConfirmedEditThatOnlyARemovedCoOwnersCheckpointHas) {
  SimulatedPeer& relay = use_relay();
  olga.store.checkpoint_entries = 8;
  for (SimulatedPeer* peer : {&olga, &bob}) {
    peer->connect = {relay.address()};
    restart(*peer);
  }
  SimulatedPeer& reader = member("reader", "reader", relay);
  settle();
  alice.crash();
  for (int n = 0; n < 15; ++n) olga.set(url, "n", n).or_throw();
  settle();
  bob.set(url, "confirmed", 1).or_throw();
  EXPECT_EQ(outcome_of(wait_until_sent(bob)), "ok");
  bob.crash();
  settle();
  for (int n = 15; n < 115; ++n) olga.set(url, "n", n).or_throw();
  settle();
  EXPECT_LT(relay.object(url)->ledger().entries().size(), 35U);
  olga.crash();
  restart(relay);
  isolate(alice);
  alice.start();
  alice.kick(url, olga).or_throw();
  settle();
  settle();
  EXPECT_EQ(alice.get(url).value(),
            Value::object({{"title", "Plan"}, {"n", 14}, {"confirmed", 1}}));
  EXPECT_EQ(reader.get(url).value(), alice.get(url).value());
}

TEST_F(CoOwners, ADemotedCoOwnerStillWritesButGrantsNothing) {
  alice.invite(url, olga, "writer").value();
  settle();
  EXPECT_EQ(outcome_of(olga.kick(url, bob)), "denied");
  olga.set(url, "n", 1).or_throw();
  settle();
  EXPECT_EQ(member_at(bob, "n"), Value(1));
}

}  // namespace
}  // namespace syncline::test

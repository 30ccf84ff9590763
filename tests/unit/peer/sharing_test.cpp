// Objects between directly connected peers: members, tickets, pruning and recovery.
#include "unit/peer/support.hpp"

namespace syncline::test {
namespace {

using PeerSharing = PeersFixture;

TEST_F(PeerSharing, WritersWriteAndReadersOnlyRead) {
  SimulatedPeer& bob = member("bob", "writer", alice);
  SimulatedPeer& carol = member("carol", "reader", bob);
  const DataObject live = carol.subscribe(url);
  EXPECT_EQ(outcome_of(bob.set(url, "n", 1)), "ok");
  EXPECT_EQ(outcome_of(carol.set(url, "n", 2)), "denied");
  EXPECT_EQ(outcome_of(bob.invite(url, carol, "writer")), "denied");
  settle();
  EXPECT_EQ(live["n"].get(), Value(1));

  alice.invite(url, carol, "writer").value();
  alice.invite(url, bob, "reader").value();
  settle();
  live["n"] = 3;
  EXPECT_EQ(outcome_of(bob.set(url, "n", 4)), "denied");
  settle();
  EXPECT_EQ(member_at(alice, "n"), Value(3));
}

TEST_F(PeerSharing, AMemberOfOneObjectLearnsNothingOfAnother) {
  SimulatedPeer& bob = member("bob", "writer", alice);
  const std::string diary = alice.create("diary", Value::object());
  EXPECT_EQ(outcome_of(bob.get(diary)), "not_found");
  EXPECT_FALSE(bob.disk_contains("diary"));
}

TEST_F(PeerSharing, FeaturesThatDependOnOrderAreRejected) {
  const auto create = [&](const std::string& where, const sync::CreateRequest& options) {
    return outcome_of(alice.request<sync::Object>([&](auto& client, auto done) {
      client.copies().create(where, Value::object(), options, done);
    }));
  };
  const auto ask = [&](const auto& begin) { return outcome_of(alice.request<void>(begin)); };
  EXPECT_EQ(create("peer://self/a", {.access = "open"}), "unsupported");
  EXPECT_EQ(create("peer://self/a", {.schema = Value::object({{"type", "object"}})}),
            "unsupported");
  EXPECT_EQ(create("peer://" + std::string(52, 'a') + "/a", {}), "denied");
  EXPECT_EQ(create("comm://local/a", {.access = "open"}), "ok");
  EXPECT_EQ(ask([&](auto& client, auto done) { client.calls().set_access(url, "open", 0, done); }),
            "unsupported");
  EXPECT_EQ(ask([&](auto& client, auto done) {
              client.calls().transfer(url, "hyperty://a/b", {}, done);
            }),
            "unsupported");
  EXPECT_EQ(ask([&](auto& client, auto done) { client.calls().set_auto_compact(url, true, done); }),
            "unsupported");
  EXPECT_EQ(outcome_of(alice.request<Value>(
                [&](auto& client, auto done) { client.calls().compact(url, done); })),
            "unsupported");
}

TEST_F(PeerSharing, AKickUndoesOnlyWhatNoRemainingWriterHasSeen) {
  SimulatedPeer& bob = member("bob", "writer", alice);
  SimulatedPeer& carol = member("carol", "writer", alice);
  SimulatedPeer& dave = member("dave", "reader", alice);
  bob.connect = {carol.address(), dave.address()};
  restart(bob);
  const DataObject at_dave = dave.subscribe(url);
  isolate(alice);
  bob.set(url, "seen", 1).or_throw();
  world.run_for(8s);
  isolate(carol);
  bob.set(url, "unseen", 1).or_throw();
  world.run_for(1s);
  EXPECT_EQ(at_dave["unseen"].get(), Value(1));
  bob.crash();

  alice.kick(url, bob).or_throw();
  alice.set(url, "after", "the kick").or_throw();
  // Carol learns of the kick before Dave can pass the edit on to her.
  network.heal();
  isolate(dave);
  world.run_for(12s);
  settle();
  const Value expected = Value::object({{"title", "Plan"}, {"seen", 1}, {"after", "the kick"}});
  EXPECT_EQ(alice.get(url).value(), expected);
  EXPECT_EQ(carol.get(url).value(), expected);
  EXPECT_EQ(at_dave.get(), expected);

  bob.start();
  settle();
  EXPECT_EQ(outcome_of(bob.set(url, "again", 1)), "kicked");
  alice.invite(url, bob, "writer").value();
  settle();
  EXPECT_EQ(bob.get(url).value(), expected);
}

TEST_F(PeerSharing, ARestoredOwnerLearnsOfAKickFromTheKickedPeer) {
  SimulatedPeer& bob = member("bob", "writer", alice);
  const storage::Contents backup = alice.disk.durable();
  alice.kick(url, bob).or_throw();
  settle();
  alice.crash();
  alice.disk.restore(backup);
  alice.start();
  settle();
  EXPECT_TRUE(alice.object(url)->membership().is_former(bob.keys.public_key));
  alice.invite(url, bob, "writer").value();
  settle();
  EXPECT_EQ(outcome_of(bob.set(url, "n", 1)), "ok");
}

TEST_F(PeerSharing, ATicketAdmitsOneKeyUntilThatIsKicked) {
  const Value ticket = Value::object(
      {{"ticket",
        alice.command("ticket", Value::object({{"url", url}, {"role", "writer"}})).value()}});
  SimulatedPeer& bob = start("bob", {});
  SimulatedPeer& eve = start("eve", {});
  alice.crash();
  EXPECT_EQ(outcome_of(bob.command("join", ticket)), "unavailable");
  alice.start();
  world.run_for(1s);
  EXPECT_EQ(bob.command("join", ticket).value(), Value(url));
  EXPECT_EQ(bob.command("join", ticket).value(), Value(url));
  EXPECT_EQ(outcome_of(eve.command("join", ticket)), "denied");

  restart(bob);
  bob.set(url, "n", 1).or_throw();
  settle();
  EXPECT_EQ(member_at(alice, "n"), Value(1));
  alice.kick(url, bob).or_throw();
  EXPECT_EQ(outcome_of(bob.command("join", ticket)), "denied");
  EXPECT_FALSE(logged(ticket.find("ticket")->string().substr(9)));
}

TEST_F(PeerSharing, CheckpointsBoundTheStoreAndServeNewAndLateMembers) {
  alice.store.checkpoint_entries = 20;
  restart(alice);
  SimulatedPeer& late = member("late", "writer", alice);
  isolate(late);
  late.set(url, "offline", 1).or_throw();
  for (int n = 0; n < 205; ++n) alice.set(url, "n", n).or_throw();
  settle();
  SimulatedPeer& fresh = member("fresh", "reader", late);
  EXPECT_EQ(fresh.get(url).value(), Value::object({{"title", "Plan"}, {"offline", 1}, {"n", 204}}));
  EXPECT_EQ(alice.get(url).value(), fresh.get(url).value());
  EXPECT_LT(fresh.process->core.objects().received(), 40U);
  EXPECT_LT(alice.disk.durable().load(url)->tail.size(), 30U);
}

TEST_F(PeerSharing, IdlePayloadsLeaveMemoryAndAreStillServed) {
  alice.set(url, "large", std::string(10'000, 'x')).or_throw();
  world.run_for(3min);
  EXPECT_FALSE(
      std::ranges::all_of(alice.object(url)->ledger().entries(), &peer::Entry::has_payload));
  EXPECT_EQ(member_at(member("bob", "reader", alice), "large"), Value(std::string(10'000, 'x')));
}

TEST_F(PeerSharing, AReadThatComesDuringACommitLoadsThePayloads) {
  alice.set(url, "large", std::string(10'000, 'x')).or_throw();
  restart(alice);
  world.run_for(1s);
  peer::Object& object = *alice.object(url);
  object.set_role(add("bob").keys.public_key, peer::Role::kReader).or_throw();
  ASSERT_TRUE(world.run_until([&] { return object.unstored_bytes() == 0; }, 1s));
  bool answered = false;
  object.read([&](const auto& stored) { answered = stored.ok(); });
  world.run_for(1s);
  EXPECT_TRUE(answered);
}

TEST_F(PeerSharing, AnOwnerThatLostItsStoreGetsItsObjectsBack) {
  SimulatedPeer& bob = member("bob", "reader", alice);
  alice.crash();
  alice.disk.restore({});
  alice.connect = {bob.address()};
  alice.start();
  settle();
  alice.set(url, "n", 1).or_throw();
  settle();
  EXPECT_EQ(bob.get(url).value(), Value::object({{"title", "Plan"}, {"n", 1}}));
  EXPECT_TRUE(bob.object(url)->membership().forks().empty());
}

TEST_F(PeerSharing, AFullDiskRejectsWritesAndReplicationResumes) {
  SimulatedPeer& bob = member("bob", "writer", alice);
  bob.disk.set_full(true);
  EXPECT_EQ(outcome_of(bob.set(url, "lost", 1)), "storage");
  alice.set(url, "n", 1).or_throw();
  world.run_for(5s);
  bob.disk.set_full(false);
  settle();
  bob.set(url, "m", 2).or_throw();
  settle();
  EXPECT_EQ(bob.get(url).value(), Value::object({{"title", "Plan"}, {"n", 1}, {"m", 2}}));
  EXPECT_EQ(alice.get(url).value(), bob.get(url).value());
}

TEST_F(PeerSharing, ADamagedCopyIsReportedAndCanBeFetchedAgain) {
  SimulatedPeer& bob = member("bob", "reader", alice);
  bob.crash();
  storage::Contents damaged = bob.disk.durable();
  const storage::Record garbage{.object = url, .seq = 1000, .bytes = {1, 2, 3}};
  damaged.append({&garbage, 1});
  bob.disk.restore(damaged);
  bob.start();
  EXPECT_EQ(outcome_of(bob.get(url)), "storage");
  bob.request<void>([&](auto& client, auto done) { client.copies().remove(url, done); }).or_throw();
  EXPECT_EQ(member_at(bob, "title"), Value("Plan"));
}

TEST_F(PeerSharing, ADeletionReachesMembersAndDropsTheContent) {
  SimulatedPeer& bob = member("bob", "writer", alice);
  const auto remove = [&](auto& client, auto done) { client.copies().remove(url, done); };
  EXPECT_EQ(outcome_of(bob.request<void>(remove)), "denied");
  EXPECT_EQ(outcome_of(alice.request<void>(remove)), "ok");
  settle();
  EXPECT_EQ(outcome_of(bob.get(url)), "gone");
  restart(bob);
  EXPECT_EQ(outcome_of(bob.get(url)), "gone");
  EXPECT_EQ(bob.object(url)->ledger().data_entries(), 0U);
}

TEST_F(PeerSharing, DifferentContentUnderOneIdEndsTheSameEverywhere) {
  SimulatedPeer& bob = member("bob", "writer", alice);
  const DataObject copies[] = {alice.subscribe(url), bob.subscribe(url)};
  isolate(bob);
  for (SimulatedPeer* peer : {&alice, &bob}) {
    Forger forger(*peer->crypto, peer->keys, *peer->object(url));
    peer->process->core.objects().receive(
        url, {forger.write(update_setting("by", peer->node.name(), 7))}, peer->keys.public_key);
  }
  settle();
  EXPECT_TRUE(logged("differ in the content of one id"));
  EXPECT_TRUE(copies[0]["by"].get().is_string());
  EXPECT_EQ(copies[0].get(), copies[1].get());
}

TEST_F(PeerSharing, AForkWithEquallyLongBranchesIsProvenToAll) {
  SimulatedPeer& bob = member("bob", "reader", alice);
  SimulatedPeer& carol = member("carol", "reader", bob);
  SimulatedPeer& liar = member("liar", "writer", alice);
  Forger forger(*liar.crypto, liar.keys, *liar.object(url));
  const peer::Entry one = forger.write(update_setting("a", "a", 7));
  const peer::Entry other = peer::sign_entry(*liar.crypto, liar.keys, {*one.as<peer::Data>()},
                                             forger.write(update_setting("b", "b", 8)).payload());
  alice.crash();
  isolate(carol);
  bob.process->core.objects().receive(url, {one}, liar.keys.public_key);
  carol.process->core.objects().receive(url, {other}, liar.keys.public_key);
  settle();
  alice.start();
  settle();
  for (SimulatedPeer* peer : {&alice, &bob, &carol}) {
    const Value forks = *peer->command("status").value().find("forks");
    EXPECT_EQ(*forks.items().at(0).find("identity"), Value(liar.identity()));
    EXPECT_EQ(peer->get(url).value(), Value::object({{"title", "Plan"}}));
  }
}

TEST_F(PeerSharing, UnchangedLogsCostNothingOnAReconnect) {
  Forger forger(*alice.crypto, alice.keys, *alice.object(url));
  std::vector<peer::Entry> entries;
  while (entries.size() < 300) {
    forger.author.abandon_log();
    entries.push_back(forger.write({}));
  }
  alice.process->core.objects().receive(url, entries, alice.keys.public_key);
  SimulatedPeer& bob = member("bob", "reader", alice);
  settle();
  restart(bob);
  world.run_for(5s);
  EXPECT_EQ(bob.object(url)->ledger().logs().size(), 301U);
  const ssb::Traffic traffic = bob.process->core.node().connections().at(0)->traffic();
  EXPECT_LT(traffic.bytes_sent + traffic.bytes_received, 1000U);
}

}  // namespace
}  // namespace syncline::test

// What becomes of a peer's own edits: receipts, and edits that a revocation undoes.
#include "encoding/json.hpp"
#include "unit/peer/support.hpp"

namespace syncline::test {
namespace {

class OwnEdits : public PeersFixture {
 protected:
  /// Bob writes offline while Alice takes his role away.
  void lose_edits(const char* role) {
    isolate(bob);
    bob.set(url, "chapter", "a week of work").or_throw();
    bob.set(url, "title", "Bob's plan").or_throw();
    role != nullptr ? void(alice.invite(url, bob, role).value()) : alice.kick(url, bob).or_throw();
    alice.set(url, "other", "Alice's").or_throw();
    settle();
  }
  Result<Value> rejected(const char* action) {
    return bob.command("rejected", Value::object({{"url", url}, {"action", action}}));
  }

  SimulatedPeer& bob = member("bob", "writer", alice);
};

TEST_F(OwnEdits, AnEditIsUnsentUntilAnotherPeerHasStoredIt) {
  bob.set(url, "sent", 1).or_throw();
  settle();
  alice.disk.set_full(true);
  bob.set(url, "unsent", 1).or_throw();
  EXPECT_EQ(outcome_of(wait_until_sent(bob)), "timeout");
  isolate(bob);
  restart(bob);
  world.run_for(1s);
  EXPECT_EQ(bob.status_of(url)["unsent"], Value(1));
  alice.disk.set_full(false);
  network.heal();
  EXPECT_EQ(outcome_of(wait_until_sent(bob)), "ok");
  EXPECT_EQ(bob.status_of(url)["unsent"], Value(0));
  bob.crash();
  restart(alice);
  EXPECT_EQ(member_at(alice, "unsent"), Value(1));
  alice.kick(url, bob).or_throw();
  EXPECT_EQ(alice.status_of(url)["unsent"], Value(1)) << "so is a kick";
}

TEST_F(OwnEdits, ReceiptsTakeBoundedSpace) {
  for (int n = 0; n < 300; ++n) {
    bob.set(url, "n", n).or_throw();
    wait_until_sent(bob).value();
  }
  settle();
  EXPECT_FALSE(bob.disk.durable().load("peer:receipts")->snapshot.empty());
  isolate(bob);
  restart(bob);
  world.run_for(1s);
  EXPECT_EQ(bob.status_of(url)["unsent"], Value(0));
}

TEST_F(OwnEdits, ADemotionKeepsThemAsRejectedEditsThatCanBeResumed) {
  lose_edits("reader");
  EXPECT_TRUE(logged("2 of this peer's edits"));
  EXPECT_EQ(outcome_of(wait_until_sent(bob)), "rejected");
  alice.store.checkpoint_entries = 5;
  restart(alice);
  for (int n = 0; n < 40; ++n) alice.set(url, "n", n).or_throw();
  restart(bob);
  settle();
  const DataObject live = bob.subscribe(url);
  const Value changes = rejected("").take_or_throw();
  ASSERT_EQ(changes.items().size(), 2U);
  EXPECT_NE(encoding::write_json(changes).find("a week of work"), std::string::npos);
  EXPECT_EQ(outcome_of(rejected("resume")), "denied");

  alice.invite(url, bob, "writer").value();
  settle();
  EXPECT_EQ(rejected("resume").value(), changes);
  settle();
  const Value expected = Value::object(
      {{"title", "Bob's plan"}, {"chapter", "a week of work"}, {"other", "Alice's"}, {"n", 39}});
  EXPECT_EQ(alice.get(url).value(), expected);
  EXPECT_EQ(live.get(), expected);
  restart(bob);
  EXPECT_EQ(rejected("").value(), Value::array());
}

TEST_F(OwnEdits, ResumingWhileARevocationArrivesLeavesNoGapInTheLog) {
  isolate(bob);
  bob.set(url, "chapter", "a week of work").or_throw();
  alice.kick(url, bob).or_throw();
  alice.invite(url, bob, "writer").value();
  network.heal();
  // Bob's disk is busy, so the revocation waits for the next commit.
  const auto is_retracted = [&] { return !bob.object(url)->ledger().retracted().empty(); };
  for (int n = 0; n < 20'000 && !is_retracted(); ++n) {
    bob.client().calls().edit(url, {}, {{"set", "/n", n}}, [](const auto&) {});
    world.run_until(is_retracted, 1ms);
  }
  ASSERT_TRUE(is_retracted());
  rejected("resume").value();
  bob.set(url, "later", 1).or_throw();
  settle();
  EXPECT_EQ(alice.status_of(url)["missing"], Value(0));
  EXPECT_EQ(member_at(alice, "chapter"), Value("a week of work"));
  EXPECT_EQ(member_at(alice, "later"), Value(1));
  EXPECT_EQ(bob.get(url).value(), alice.get(url).value());
}

TEST_F(OwnEdits, RejectedEditsCanBeDropped) {
  lose_edits("reader");
  EXPECT_EQ(bob.status_of(url)["rejected_edits"], Value(2));
  rejected("drop").value();
  settle();
  restart(bob);
  EXPECT_EQ(bob.get(url).value(), alice.get(url).value());
  EXPECT_EQ(bob.status_of(url)["rejected_edits"], Value(0));
}

TEST_F(OwnEdits, ARemovedMemberLearnsWhichOfThemARemainingWriterKept) {
  SimulatedPeer& carol = member("carol", "writer", bob);
  carol.connect.push_back(alice.address());
  restart(carol);
  isolate(alice);
  bob.set(url, "kept", 1).or_throw();
  wait_until_sent(bob).value();
  carol.crash();
  bob.set(url, "undone", 1).or_throw();
  alice.kick(url, bob).or_throw();
  settle();
  EXPECT_EQ(rejected("").value().items().size(), 2U);
  carol.start();
  settle();
  EXPECT_EQ(alice.get(url).value(), Value::object({{"title", "Plan"}, {"kept", 1}}));
  const Value changes = rejected("").take_or_throw();
  ASSERT_EQ(changes.items().size(), 1U);
  EXPECT_EQ(changes.items()[0]["path"], Value::array({"undone"}));
  EXPECT_EQ(bob.status_of(url)["rejected_edits"], Value(1));
}

TEST_F(OwnEdits, ARemovedMemberExportsAndDeletesItsCopy) {
  lose_edits(nullptr);
  EXPECT_EQ(bob.exported(url),
            Value::object({{"title", "Bob's plan"}, {"chapter", "a week of work"}}));
  bob.request<void>([&](auto& client, auto done) { client.copies().remove(url, done); }).or_throw();
  restart(bob);
  settle();
  EXPECT_TRUE(bob.status_of(url).is_null());
  EXPECT_EQ(member_at(alice, "other"), Value("Alice's"));
  alice.invite(url, bob, "reader").value();
  EXPECT_EQ(bob.get(url).value(), alice.get(url).value());
}

}  // namespace
}  // namespace syncline::test

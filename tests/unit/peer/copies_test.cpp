// How a member's copy begins and ends: invitations, dropped copies, deletions and full relays.
#include "unit/peer/support.hpp"

namespace syncline::test {
namespace {

class PeerCopies : public PeersFixture {
 protected:
  void delete_board() {
    alice.request<void>([&](auto& client, auto done) { client.copies().remove(url, done); })
        .or_throw();
  }
  static Value invitations_of(const SimulatedPeer& peer) {
    return peer.process->core.status()["invitations"];
  }
  /// Writes more than a relay with `kQuota` takes.
  void overfill(SimulatedPeer& writer) {
    for (int n = 0; n < 8; ++n)
      writer.set(url, "text" + std::to_string(n), std::string(4000, 'a')).or_throw();
    settle();
  }
  void clear(SimulatedPeer& writer) {
    for (int n = 0; n < 8; ++n) writer.set(url, "text" + std::to_string(n), "").or_throw();
  }
  static constexpr std::size_t kQuota = 20'000;
};

TEST_F(PeerCopies, ADeletionKeepsOnlyTheCopiesWithUnsentChanges) {
  SimulatedPeer& bob = member("bob", "writer", alice);
  SimulatedPeer& carol = member("carol", "writer", alice);
  for (SimulatedPeer* peer : {&bob, &carol}) peer->set(url, peer->node.name(), "sent").or_throw();
  settle();
  isolate(bob);
  bob.set(url, "report", "unsent").or_throw();
  const std::string file = bob.upload(url, photo_of(1000)).value();
  delete_board();
  settle();
  EXPECT_EQ(carol.object(url)->ledger().data_entries(), 0U);
  EXPECT_EQ(carol.warnings(), "");
  for (int run = 0; run < 2; ++run, restart(bob)) {
    EXPECT_EQ(bob.get(url).error().code(), Code::kGone);
    const Value changes = bob.command("rejected", {{"url", url}}).value();
    ASSERT_EQ(changes.items().size(), 1U);
    EXPECT_NE(changes.to_json().find("unsent"), std::string::npos);
    EXPECT_EQ(bob.exported(url).members().size(), 4U);
    EXPECT_EQ(bob.download(url, file).value(), photo_of(1000));
    EXPECT_EQ(bob.warnings(), "deleted");
  }
  bob.request<void>([&](auto& client, auto done) { client.copies().remove(url, done); }).or_throw();
  settle();
  EXPECT_EQ(bob.object(url)->ledger().data_entries() + bob.stored_parts(), 0U);
  EXPECT_EQ(bob.warnings(), "");
}

TEST_F(PeerCopies, AnInvitedPeerIsToldAndOnlyAnOwnerFetchesAtOnce) {
  SimulatedPeer& bob = member("bob", "reader", alice);
  const std::vector<bus::Invitation>& heard = bob.process->invitations;
  const std::size_t before = heard.size();
  const std::string second = alice.create("second", {{"title", "Two"}});
  alice.invite(second, bob, "writer").value();
  settle();
  ASSERT_EQ(heard.size(), before + 1);
  EXPECT_EQ(heard.back().url + heard.back().from, second + alice.identity());
  EXPECT_EQ(invitations_of(bob).items().at(0)["role"], Value("writer"));
  EXPECT_EQ(bob.object(second), nullptr);
  alice.invite(second, bob, "owner").value();
  settle();
  alice.crash();
  EXPECT_EQ(bob.get(second).value()["title"], Value("Two"));
  EXPECT_TRUE(invitations_of(bob).items().empty());
  EXPECT_EQ(heard.size(), before + 1);
}

TEST_F(PeerCopies, ADroppedCopyStaysAwayUntilItIsUsed) {
  SimulatedPeer& bob = member("bob", "owner", alice);
  bob.process->copy = bob.subscribe(url);
  isolate(bob);
  bob.upload(url, photo_of(1000)).value();
  EXPECT_EQ(outcome_of(bob.command("drop_copy", {{"url", url}})), "unsent_edits");
  EXPECT_EQ(outcome_of(alice.command("drop_copy", {{"url", url}})), "owner");
  settle();
  bob.command("drop_copy", {{"url", url}}).value();
  alice.set(url, "title", "Later").or_throw();
  for (int run = 0; run < 2; ++run, restart(bob)) {
    settle();
    EXPECT_EQ(bob.status_of(url), Value());
    EXPECT_EQ(bob.stored_parts(), 0U);
    EXPECT_TRUE(invitations_of(bob).items().empty());
  }
  EXPECT_EQ(role_at(alice, bob), "owner");
  EXPECT_EQ(member_at(bob, "title"), Value("Later"));
}

TEST_F(PeerCopies, TheLastCopyOfAnObjectOrAFileIsNotDroppedUnlessForced) {
  url = alice.command("found", {{"path", "notes"}}).value()["url"].string();
  SimulatedPeer& bob = member("bob", "writer", alice);
  const std::string file = alice.upload(url, photo_of(1000)).value();
  wait_until_sent(alice).value();
  bob.command("drop_copy", {{"url", url}}).value();
  EXPECT_EQ(outcome_of(alice.command("drop_copy", {{"url", url}})), "not_synced");
  bob.get(url).value();
  EXPECT_NE(alice.command("drop_copy", {{"url", url}}).error().message().find("all files"),
            std::string::npos);
  EXPECT_EQ(alice.download(url, file).value(), photo_of(1000));
  alice.command("drop_copy", {{"url", url}, {"force", true}}).value();
  EXPECT_EQ(alice.status_of(url), Value());
}

TEST_F(PeerCopies, DeletingContentFreesAFullRelayAndItsAuthorIsTold) {
  SimulatedPeer& relay = use_relay({.quota_bytes = kQuota});
  SimulatedPeer& bob = member("bob", "writer", relay);
  overfill(bob);
  EXPECT_EQ(bob.warnings(), "relay_full");
  bob.set(url, "title", "Later").or_throw();
  clear(alice);
  EXPECT_EQ(outcome_of(wait_until_sent(bob)), "ok");
  settle();
  EXPECT_EQ(member_at(alice, "title"), Value("Later"));
  EXPECT_LT(relay.object(url)->ledger().bytes(), kQuota);
  EXPECT_EQ(bob.warnings() + alice.warnings(), "");
}

TEST_F(PeerCopies, CoOwnersFreeAFullRelayWithoutTheFounder) {
  SimulatedPeer& relay = use_relay({.quota_bytes = kQuota});
  SimulatedPeer& bob = member("bob", "owner", relay);
  SimulatedPeer& carol = member("carol", "writer", relay);
  alice.crash();
  for (SimulatedPeer* peer : {&bob, &carol}) peer->listens = false, restart(*peer);
  for (int n = 0; n < 8; ++n, settle())
    (n % 2 == 0 ? bob : carol)
        .set(url, "text" + std::to_string(n), std::string(4000, 'a'))
        .or_throw();
  clear(bob);
  bob.set(url, "title", "Empty").or_throw();
  EXPECT_EQ(outcome_of(wait_until_sent(bob)), "ok");
  EXPECT_EQ(outcome_of(wait_until_sent(carol)), "ok");
  settle();
  EXPECT_EQ(carol.get(url).value(), bob.get(url).value());
  EXPECT_LT(relay.object(url)->ledger().bytes(), kQuota);
}

}  // namespace
}  // namespace syncline::test

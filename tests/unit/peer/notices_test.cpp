// Faults that a peer has to repair or report, and that nobody would notice otherwise.
#include "unit/peer/support.hpp"

namespace syncline::test {
namespace {

/// Alice's laptop has founded `url` with a code, and has a relay.
class PeerNotices : public PeersFixture {
 protected:
  PeerNotices() {
    const Value founded = alice.command("found", {{"path", "notes"}}).value();
    url = founded["url"].string();
    code = founded["code"].string();
  }
  Result<Value> recover(SimulatedPeer& peer, Value parameters) {
    parameters.set("url", url);
    parameters.set("code", code);
    return peer.command("recover", parameters);
  }
  /// Returns a lost phone whose last edit is only on the relay. Alice is switched off.
  SimulatedPeer& lose_phone() {
    SimulatedPeer& phone = member("phone", "writer", relay);
    alice.crash();
    phone.set(url, "dentist", "Tuesday").or_throw();
    wait_until_sent(phone).value();
    phone.crash();
    return phone;
  }
  /// Returns the URL of an object that `founder` has made, with `owner` as its second owner.
  std::string gift(SimulatedPeer& founder, const SimulatedPeer& owner) {
    const Value parameters = {{"path", "gift"}, {"owners", Value::array({owner.identity()})}};
    std::string made = founder.command("found", parameters).value()["url"].string();
    settle();
    return made;
  }

  SimulatedPeer& relay = use_relay();
  std::string code;
};

TEST_F(PeerNotices, ATicketHolderSendsASecondObjectButNotItsOwn) {
  SimulatedPeer& bob = start("bob", {});
  bob.listens = alice.listens = false;
  restart(bob);
  restart(alice);
  bob.command("join", ticket_of(alice, "writer")).value();
  const std::string diary = bob.create("diary", Value::object());
  url = alice.command("found", {{"path", "shopping"}, {"code", code}}).value()["url"].string();
  alice.invite(url, bob, "writer").value();
  wait_until_sent(alice).value();
  for (const char* const item : {"milk", "bread"}) {
    bob.set(url, item, true).or_throw();
    const std::string file = bob.upload(url, photo_of(1000)).value();
    EXPECT_EQ(outcome_of(wait_until_sent(bob)), "ok");
    settle();
    EXPECT_EQ(member_at(alice, item), Value(true));
    EXPECT_TRUE(alice.holds(url, file));
    restart(bob);
  }
  EXPECT_FALSE(relay.disk_contains(diary));
}

TEST_F(PeerNotices, AKickFirstGetsWhatTheRelayHasConfirmed) {
  SimulatedPeer& phone = lose_phone();
  alice.start();
  alice.kick(url, phone).or_throw();
  settle();
  EXPECT_EQ(member_at(alice, "dentist"), Value("Tuesday"));
  EXPECT_EQ(alice.warnings(), "");
}

TEST_F(PeerNotices, AKickWithoutTheRelayWorksAndWarns) {
  SimulatedPeer& phone = lose_phone();
  relay.crash();
  alice.start();
  EXPECT_EQ(outcome_of(alice.command("wait_received", {{"url", url}})), "not_synced");
  const Duration before = world.now();
  alice.kick(url, phone).or_throw();
  EXPECT_LT(world.now() - before, 1s) << "a refused connection is not waited for";
  EXPECT_EQ(role_at(alice, phone), "none");
  EXPECT_EQ(alice.warnings(), "kick");
}

TEST_F(PeerNotices, AWriteBehindASlowKickGetsTheNewKey) {
  SimulatedPeer& phone = member("phone", "writer", alice);
  settle();
  network.part({&relay.node}, simulation::Partition::kStall);
  const Duration before = world.now();
  alice.client().calls().kick(url, phone.identity(), "", [](const Result<void>&) {});
  alice.set(url, "secret", 1).or_throw();
  EXPECT_LT(world.now() - before, 6s);
  EXPECT_EQ(alice.warnings(), "kick");
  settle();
  EXPECT_EQ(phone.exported(url).find("secret"), nullptr);
}

TEST_F(PeerNotices, WaitingUntilReceivedNeedsAPeerInReach) {
  lose_phone();
  alice.start();
  alice.command("wait_received", {{"url", url}}).value();
  isolate(alice);
  EXPECT_EQ(member_at(alice, "dentist"), Value("Tuesday"));
  alice.connect = {};
  restart(alice);
  EXPECT_EQ(outcome_of(alice.command("wait_received", {{"url", url}})), "not_synced");
}

TEST_F(PeerNotices, WaitingUntilReceivedGivesUpAMemberThatIsRemovedMeanwhile) {
  SimulatedPeer& phone = member("phone", "writer", alice);
  settle();
  network.part({&phone.node}, simulation::Partition::kStall);
  world.after(1s,
              [&] { alice.client().calls().kick(url, phone.identity(), "", [](const auto&) {}); });
  const Duration before = world.now();
  EXPECT_EQ(outcome_of(alice.command("wait_received", {{"url", url}})), "ok");
  EXPECT_GE(world.now() - before, 1s);
  EXPECT_LT(world.now() - before, 3s);
}

TEST_F(PeerNotices, WaitingUntilReceivedGivesUpAnEditThatItsAuthorWithdraws) {
  SimulatedPeer& phone = member("phone", "writer", alice);
  settle();
  network.part({&phone.node}, simulation::Partition::kStall);
  alice.invite(url, phone, "reader").value();
  phone.set(url, "late", 1).or_throw();
  // The phone announces its edit before it has fetched its demotion.
  world.after(100ms, [&] { network.heal(); });
  const Duration before = world.now();
  EXPECT_EQ(outcome_of(alice.command("wait_received", {{"url", url}})), "ok");
  EXPECT_LT(world.now() - before, 3s);
}

TEST_F(PeerNotices, ARelayTellsThatItDoesNotAllowAFounder) {
  relay.store.allow = {alice.keys.public_key, peer::owner_of(url).value()};
  restart(relay);
  url = alice.command("found", {{"path", "album"}}).value()["url"].string();
  EXPECT_NE(wait_until_sent(alice).error().message().find("--allow"), std::string::npos);
  EXPECT_EQ(alice.warnings(), "relay_refuses");
  relay.store.allow.insert(peer::owner_of(url).value());
  restart(relay);
  EXPECT_EQ(outcome_of(wait_until_sent(alice)), "ok");
  EXPECT_EQ(alice.warnings(), "");
}

TEST_F(PeerNotices, AWaitNamesARelayThatDoesNotAcceptTheDevice) {
  SimulatedPeer& strict = start("strict", {}, {.relay = true, .allow = {relay.keys.public_key}});
  SimulatedPeer& bob = start("bob", {strict.address()});
  url = bob.create("board", Value::object());
  const std::string message = wait_until_sent(bob).error().message();
  EXPECT_NE(message.find("cannot connect to strict:8008"), std::string::npos) << message;
}

TEST_F(PeerNotices, ARelayTellsThatItsDiskIsFull) {
  const std::function<void()> writes[] = {
      [&] { alice.set(url, "n", 1).or_throw(); },
      [&] { url = alice.command("found", {{"path", "album"}}).value()["url"].string(); },
      [&] { alice.upload(url, photo_of(1000)).value(); }};
  for (const auto& write : writes) {
    settle();
    relay.disk.set_full(true);
    write();
    EXPECT_NE(wait_until_sent(alice).error().message().find("disk is full"), std::string::npos);
    EXPECT_EQ(alice.warnings(), "relay_full");
    relay.disk.set_full(false);
    EXPECT_EQ(outcome_of(wait_until_sent(alice)), "ok");
    world.run_for(25s);
    EXPECT_EQ(alice.warnings(), "");
  }
}

TEST_F(PeerNotices, NoRoomEndsWhenTheFileIsDeleted) {
  relay.store.quota_bytes = 100'000;
  restart(relay);
  const std::string video = alice.upload(url, photo_of(200'000)).value();
  settle();
  EXPECT_EQ(alice.warnings(), "relay_full");
  alice.remove_file(url, video).or_throw();
  settle();
  EXPECT_EQ(alice.warnings() + relay.warnings(), "");
}

TEST_F(PeerNotices, AnOfflinePeerKeepsTheFilesOfItsBackup) {
  SimulatedPeer& bob = start("bob", {relay.address()});
  bob.command("join", ticket_of(alice, "writer")).value();
  const std::string photo = bob.upload(url, photo_of(1000)).value();
  settle();
  const storage::Contents backup = bob.disk.durable();
  alice.remove_file(url, photo).or_throw();
  settle();
  bob.is_offline = true;
  restore(bob, backup);
  world.run_for(60s);
  EXPECT_TRUE(bob.process->core.node().connections().empty());
  EXPECT_EQ(bob.download(url, photo).value(), photo_of(1000));
  EXPECT_EQ(outcome_of(bob.command("join", ticket_of(alice, "writer"))), "offline");
}

TEST_F(PeerNotices, RecoverReadmitsARemovedKeyOnlyIfItIsNamed) {
  wait_until_sent(alice).value();
  SimulatedPeer& spare = start("spare", {relay.address()});
  const Value without_alice = {{"remove", Value::array({alice.identity()})}};
  recover(spare, without_alice).value();
  settle();
  EXPECT_EQ(outcome_of(recover(alice, Value::object())), "removed_key");
  settle();
  EXPECT_EQ(role_at(spare, alice), "none");

  recover(alice, {{"owners", Value::array({alice.identity()})}}).value();
  EXPECT_EQ(alice.warnings(), "");
  settle();
  EXPECT_EQ(role_at(spare, alice), "owner");
}

TEST_F(PeerNotices, AMemberThatAThiefHasKickedRecoversStrictly) {
  SimulatedPeer& phone = member("phone", "writer", relay);
  alice.kick(url, phone).or_throw();
  settle();
  recover(phone, {{"strict", true}, {"remove", Value::array({alice.identity()})}}).value();
  EXPECT_EQ(phone.warnings(), "");
}

TEST_F(PeerNotices, TheObjectOfAFormerMemberIsOnlyAnnounced) {
  for (const SimulatedPeer* route : {&alice, &relay}) {
    SimulatedPeer& phone = member("phone-to-" + route->node.name(), "writer", *route);
    phone.listens = false;
    restart(phone);
    alice.kick(url, phone).or_throw();
    const std::string made = gift(phone, alice);
    EXPECT_EQ(alice.object(made), nullptr);
    EXPECT_EQ(alice.process->invitations.back().url, made);
  }
  SimulatedPeer& bob = member("bob", "writer", relay);
  EXPECT_NE(alice.object(gift(bob, alice)), nullptr);
}

TEST_F(PeerNotices, AllowLimitsWhatAPeerFetchesUnasked) {
  SimulatedPeer& bob = start("bob", {relay.address()}, {.allow = {peer::owner_of(url).value()}});
  recover(alice, {{"owners", Value::array({bob.identity()})}}).value();
  const std::string made = gift(alice, bob);
  EXPECT_NE(bob.object(url), nullptr);
  EXPECT_EQ(bob.object(made), nullptr);
  EXPECT_EQ(outcome_of(bob.get(made)), "ok");
}

TEST_F(PeerNotices, APastedTicketMayHaveWhiteSpaceAnywhere) {
  const auto pasted = [&] {
    std::string text = "\xEF\xBB\xBF  " + ticket_of(alice, "reader")["ticket"].string() + "\r\n";
    return text.insert(70, "\r\n\t").insert(9, "\xC2\xA0");
  };
  SimulatedPeer& bob = start("bob", {});
  EXPECT_EQ(bob.command("join", {{"ticket", pasted()}}).value(), Value(url));
  EXPECT_EQ(outcome_of(alice.command("cancel", {{"ticket", pasted()}})), "ok");
}

TEST_F(PeerNotices, ADescriptionHasTheRolesOfTheMembers) {
  SimulatedPeer& bob = member("bob", "writer", relay);
  const Value about =
      bob.request<Value>([&](auto& client, auto done) { client.calls().describe(url, done); })
          .value();
  std::map<std::string, std::string> roles;
  for (const Value& one : about["members"].items())
    roles.emplace(one["identity"].string(), one["role"].string());
  EXPECT_EQ(roles, (decltype(roles){{alice.identity(), "owner"}, {bob.identity(), "writer"}}));
  EXPECT_EQ(about.find("warnings"), nullptr);
}

}  // namespace
}  // namespace syncline::test

// Objects whose founder is a recovery code.
#include "peer/recovery/recovery_code.hpp"
#include "unit/peer/support.hpp"

namespace syncline::test {
namespace {

/// Alice's laptop has founded `url`, and has a relay.
class PeerRecovery : public PeersFixture {
 protected:
  PeerRecovery() {
    const Value founded =
        alice.command("found", {{"path", "notes"}, {"data", {{"title", "Plan"}}}}).take_or_throw();
    url = founded["url"].string();
    code = founded["code"].string();
  }
  Result<Value> recover(SimulatedPeer& peer, Value parameters) {
    parameters.set("url", url);
    if (parameters.find("code") == nullptr) parameters.set("code", code);
    return peer.command("recover", parameters);
  }
  SimulatedPeer& second_owner(const std::string& name) {
    SimulatedPeer& peer = start(name, {relay.address()});
    recover(alice, {{"owners", Value::array({peer.identity()})}}).take_or_throw();
    settle();
    return peer;
  }
  const Value without_alice = {{"remove", Value::array({alice.identity()})}};

  SimulatedPeer& relay = use_relay();
  std::string code;
};

TEST_F(PeerRecovery, ASecondOwnerRemovesALostLaptopWhoseLastWorkStays) {
  SimulatedPeer& phone = second_owner("phone");
  EXPECT_EQ(phone.status_of(url)["role"], Value("owner")) << "it has fetched the object by itself";
  phone.crash();
  alice.set(url, "last", "words").or_throw();
  const std::string file = alice.upload(url, photo_of(500'000)).value();
  wait_until_sent(alice).value();
  alice.crash();

  phone.start();
  EXPECT_EQ(recover(phone, without_alice).value().members().size(), 2U);
  phone.set(url, "later", 1).or_throw();
  wait_until_sent(phone).value();
  EXPECT_EQ(member_at(phone, "last"), Value("words"));
  EXPECT_EQ(phone.download(url, file).value(), photo_of(500'000));

  alice.start();
  settle();
  EXPECT_EQ(outcome_of(alice.get(url)), "kicked");
  EXPECT_EQ(alice.exported(url).find("later"), nullptr);
  for (const SimulatedPeer* peer : {&alice, &phone, &relay})
    EXPECT_FALSE(peer->disk_contains(code));
}

TEST_F(PeerRecovery, ADeviceCanNeitherDeleteTheObjectNorRemoveAnOwner) {
  SimulatedPeer& phone = second_owner("phone");
  EXPECT_EQ(outcome_of(alice.kick(url, phone)), "denied");
  EXPECT_EQ(outcome_of(alice.request<void>(
                [&](auto& client, auto done) { client.copies().remove(url, done); })),
            "denied");
  recover(alice, {{"delete", true}}).value();
  settle();
  EXPECT_EQ(phone.get(url).error().code(), Code::kGone);
  EXPECT_EQ(alice.warnings() + phone.warnings(), "");
}

TEST_F(PeerRecovery, ANewDeviceGetsAllFromARelayThatAllowsOnlyTheFounder) {
  relay.store.allow = {peer::owner_of(url).value(), alice.keys.public_key};
  restart(relay);
  const std::string file = alice.upload(url, photo_of(1000)).value();
  wait_until_sent(alice).value();
  alice.crash();
  SimulatedPeer& fresh = start("fresh", {relay.address()});
  world.run_for(5s);
  EXPECT_EQ(recover(fresh, without_alice).value()[fresh.identity()], Value("owner"));
  EXPECT_EQ(member_at(fresh, "title"), Value("Plan"));
  EXPECT_EQ(fresh.download(url, file).value(), photo_of(1000));
  fresh.set(url, "title", "Mine").or_throw();
  EXPECT_EQ(outcome_of(wait_until_sent(fresh)), "ok");
  EXPECT_EQ(role_at(relay, alice), "none");
  EXPECT_EQ(relay.warnings(), "");
}

TEST_F(PeerRecovery, ANewDeviceRecoversFromAMemberWhileItIsStillItsGuest) {
  SimulatedPeer& fresh = start("fresh", {alice.address()});
  ASSERT_TRUE(world.run_until(
      [&] { return fresh.running() && fresh.process->core.links().is_open(alice.keys.public_key); },
      5s));
  EXPECT_EQ(outcome_of(recover(fresh, Value::object())), "ok");
  EXPECT_EQ(member_at(fresh, "title"), Value("Plan"));
}

TEST_F(PeerRecovery, AWriterThatTheThiefHasRemovedRecovers) {
  SimulatedPeer& phone = member("phone", "writer", relay);
  alice.kick(url, phone).or_throw();
  alice.set(url, "later", 1).or_throw();
  settle();
  recover(phone, without_alice).value();
  EXPECT_EQ(member_at(phone, "later"), Value(1));
  EXPECT_EQ(role_at(phone, alice), "none");
}

TEST_F(PeerRecovery, AReaderThatRemovesTheOnlyOwnerBecomesOne) {
  SimulatedPeer& phone = member("phone", "reader", relay);
  EXPECT_EQ(recover(phone, Value::object()).value()[phone.identity()], Value("reader"));
  EXPECT_EQ(recover(phone, without_alice).value()[phone.identity()], Value("owner"));
}

TEST_F(PeerRecovery, ARemovalWaitsForTheRelayUnlessItIsForced) {
  SimulatedPeer& phone = second_owner("phone");
  alice.crash();
  relay.crash();
  settle();
  EXPECT_EQ(outcome_of(recover(phone, without_alice)), "not_synced");
  EXPECT_EQ(role_at(phone, alice), "owner");
  Value forced = without_alice;
  forced.set("force", true);
  recover(phone, forced).value();
  restart(phone);
  EXPECT_EQ(outcome_of(wait_until_sent(phone)), "timeout") << "the removal is unsent";
  relay.start();
  EXPECT_EQ(outcome_of(wait_until_sent(phone)), "ok");
  EXPECT_EQ(role_at(relay, alice), "none");
}

TEST_F(PeerRecovery, BadInputChangesNothing) {
  SimulatedPeer& phone = second_owner("phone");
  const std::size_t version = phone.object(url)->membership().version();
  std::string typo = code;
  typo[0] = typo[0] == 'a' ? 'b' : 'a';
  const Value stranger = Value::array({alice.identity(), relay.identity()});
  EXPECT_EQ(recover(phone, {{"code", typo}}).error().code(), Code::kMalformed);
  EXPECT_EQ(recover(phone, {{"code", peer::draw_recovery_code(*phone.crypto)}}).error().code(),
            Code::kDenied);
  EXPECT_EQ(recover(phone, {{"remove", stranger}}).error().code(), Code::kNotFound);
  for (const Value& parameters :
       {Value{{"remove", Value::array({phone.identity()})}}, Value{{"remove", alice.identity()}},
        Value{{"removed", Value::array({alice.identity()})}}})
    EXPECT_EQ(recover(phone, parameters).error().code(), Code::kMalformed);
  EXPECT_EQ(phone.object(url)->membership().version(), version);
  for (const Value& parameters :
       {Value{{"path", "a"}, {"code", typo}}, Value{{"path", "a"}, {"code", ""}},
        Value{{"path", ""}}, Value{{"path", "a"}, {"data", 1}}})
    EXPECT_EQ(phone.command("found", parameters).error().code(), Code::kMalformed);
}

TEST_F(PeerRecovery, OneCodeFoundsSeveralObjectsHoweverItIsTyped) {
  std::string typed = " " + code + "\r\n";
  for (char& c : typed) c = c == '-' ? ' ' : static_cast<char>(std::toupper(c));
  const Value second = alice.command("found", {{"path", "more"}, {"code", typed}}).value();
  EXPECT_EQ(peer::owner_of(second["url"].string()).value(), peer::owner_of(url).value());
  EXPECT_EQ(alice.get(second["url"].string()).value(), Value::object());
  EXPECT_EQ(outcome_of(alice.command("found", {{"path", "notes"}, {"code", code}})), "exists");
}

TEST_F(PeerRecovery, FoundingAPathAgainOverwritesNothing) {
  wait_until_sent(alice).value();
  world.run_for(2s);
  SimulatedPeer& fresh = start("fresh", {relay.address()});
  fresh.command("found", {{"path", "notes"}, {"code", code}, {"data", {{"title", ""}}}}).value();
  settle();
  EXPECT_EQ(member_at(alice, "title"), Value("Plan"));
  EXPECT_EQ(member_at(fresh, "title"), Value("Plan"));
  EXPECT_EQ(fresh.warnings(), "created");
}

}  // namespace
}  // namespace syncline::test

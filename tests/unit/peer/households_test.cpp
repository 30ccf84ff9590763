// Households: objects whose members are also those of all objects under their URL.
#include "unit/peer/support.hpp"

namespace syncline::test {
namespace {

/// Alice's laptop has founded the household `url`, and has a relay.
class Household : public PeersFixture {
 protected:
  Household() {
    const Value founded = alice.command("found", {{"path", "home"}, {"household", true}}).value();
    url = founded["url"].string();
    code = founded["code"].string();
    album = url + "/summer";
  }
  Result<Value> recover(SimulatedPeer& peer, const std::string& object, Value parameters) {
    parameters.set("url", object);
    parameters.set("code", code);
    return peer.command("recover", parameters);
  }
  static Value without(const SimulatedPeer& lost) {
    return {{"remove", Value::array({lost.identity()})}};
  }
  static bool has(const SimulatedPeer& peer, const std::string& object) {
    return peer.object(object) != nullptr && peer.object(object)->membership().created();
  }
  void send(SimulatedPeer& from, const SimulatedPeer& to, const std::string& object,
            const peer::Entry& entry) {
    from.process->core.links().send(to.keys.public_key, message_with(object, entry));
    world.run_for(1s);
  }

  SimulatedPeer& relay = use_relay();
  std::string code;
  std::string album;
};

TEST_F(Household, OneTicketCoversAnAlbumThatAWriterMadeOffline) {
  SimulatedPeer& bob = member("bob", "writer", relay);
  isolate(bob);
  bob.create_at(album, {{"title", "Summer"}}).or_throw();
  const std::string file = bob.upload(album, photo_of(300'000)).value();
  network.heal();
  wait_until_sent(bob).value();
  bob.crash();

  SimulatedPeer& tablet = start("tablet", {});
  tablet.command("join", ticket_of(alice, "writer")).value();
  alice.crash();
  tablet.command("wait_received", {{"url", url}}).value();
  ASSERT_TRUE(has(tablet, album));
  EXPECT_EQ(tablet.get(album).value()["title"], Value("Summer"));
  EXPECT_EQ(tablet.download(album, file).value(), photo_of(300'000));
  tablet.set(album, "title", "Lake").or_throw();
  EXPECT_EQ(outcome_of(wait_until_sent(tablet)), "ok");
  EXPECT_EQ(tablet.status_of(album)["household"], Value(url));
  EXPECT_EQ(tablet.warnings() + relay.warnings(), "");
}

TEST_F(Household, AnInvitedMemberMayBeginWithAChild) {
  alice.create_at(album, {{"title", "Summer"}}).or_throw();
  alice.set(url, "name", "Home").or_throw();
  SimulatedPeer& bob = start("bob", {relay.address()});
  alice.invite(url, bob, "reader").value();
  settle();
  EXPECT_EQ(bob.process->invitations.size(), 1U) << "a child has no invitation of its own";
  EXPECT_EQ(bob.get(album).value()["title"], Value("Summer"));
  EXPECT_EQ(member_at(bob, "name"), Value("Home"));
}

TEST_F(Household, AKickKeepsAnAlbumThatOnlyTheRelayHas) {
  SimulatedPeer& phone = member("phone", "writer", relay);
  alice.crash();
  phone.create_at(album, {{"last", "words"}}).or_throw();
  wait_until_sent(phone).value();
  phone.crash();

  alice.start();
  alice.kick(url, phone).or_throw();
  alice.set(album, "later", 1).or_throw();
  alice.create_at(url + "/winter", {{"title", "Winter"}}).or_throw();
  SimulatedPeer& reader = member("reader", "reader", relay);
  phone.start();
  settle();
  EXPECT_EQ(reader.get(album).value(), Value({{"last", "words"}, {"later", 1}}));
  EXPECT_EQ(outcome_of(phone.get(album)), "kicked");
  EXPECT_EQ(phone.exported(album), Value::object({{"last", "words"}}));
  EXPECT_FALSE(logged("edits were rejected"));
  EXPECT_FALSE(phone.disk_contains("winter"));
  EXPECT_EQ(alice.warnings(), "");
}

TEST_F(Household, AReaderRecoversAllAlbumsOfALostOwner) {
  SimulatedPeer& reader = member("reader", "reader", relay);
  reader.crash();
  alice.store.checkpoint_entries = 4;
  restart(alice);
  alice.create_at(album, Value::object()).or_throw();
  for (int i = 0; i < 12; ++i) alice.set(album, "n", i).or_throw();
  wait_until_sent(alice).value();
  alice.crash();

  reader.start();
  EXPECT_EQ(recover(reader, url, without(alice)).value()[reader.identity()], Value("owner"));
  EXPECT_EQ(reader.get(album).value()["n"], Value(11));
  wait_until_sent(reader).value();
  EXPECT_EQ(relay.object(album)->membership().role_of(alice.keys.public_key), peer::Role::kNone);
}

TEST_F(Household, ANewDeviceRecoversAllAlbumsFromTheRelay) {
  alice.create_at(album, {{"title", "Summer"}}).or_throw();
  wait_until_sent(alice).value();
  alice.crash();
  SimulatedPeer& fresh = start("fresh", {relay.address()});
  recover(fresh, url, without(alice)).value();
  EXPECT_EQ(fresh.get(album).value()["title"], Value("Summer"));
  EXPECT_EQ(relay.warnings(), "");
}

TEST_F(Household, AChildHasNoMembersOfItsOwn) {
  SimulatedPeer& bob = member("bob", "reader", relay);
  alice.create_at(album, Value::object()).or_throw();
  EXPECT_EQ(outcome_of(alice.invite(album, bob, "writer")), "household");
  EXPECT_EQ(outcome_of(alice.kick(album, bob)), "household");
  EXPECT_EQ(outcome_of(alice.command("ticket", {{"url", album}})), "household");
  EXPECT_EQ(outcome_of(recover(alice, album, without(bob))), "household");
  EXPECT_EQ(outcome_of(alice.command("drop_copy", {{"url", album}, {"force", true}})), "household");
  EXPECT_EQ(outcome_of(alice.command("drop_copy", {{"url", url}, {"force", true}})), "household");
  EXPECT_EQ(outcome_of(alice.create_at(album, Value::object())), "exists");
  EXPECT_EQ(outcome_of(bob.create_at(url + "/own", Value::object())), "denied");
}

TEST_F(Household, HouseholdsDoNotNest) {
  const auto found = [&](const char* path, bool household) {
    return outcome_of(
        alice.command("found", {{"path", path}, {"code", code}, {"household", household}}));
  };
  EXPECT_EQ(found("home/notes", false), "household");
  EXPECT_EQ(found("work/notes", false), "ok");
  EXPECT_EQ(found("work", true), "household");
  EXPECT_EQ(found("home2", true), "ok");
  EXPECT_EQ(found("home", true), "exists");
}

TEST_F(Household, OnlyTheCodeDeletesAChildOrAllOfThem) {
  SimulatedPeer& bob = member("bob", "writer", relay);
  const std::string other = url + "/winter";
  for (const std::string& child : {album, other}) bob.create_at(child, {{"n", 1}}).or_throw();
  settle();
  EXPECT_EQ(outcome_of(bob.request<void>(
                [&](auto& client, auto done) { client.copies().remove(album, done); })),
            "denied");
  recover(alice, album, {{"delete", true}}).value();
  wait_until_sent(alice).value();
  settle();
  EXPECT_EQ(bob.get(album).error().code(), Code::kGone);
  EXPECT_EQ(bob.create_at(album, Value::object()).error().code(), Code::kGone);
  EXPECT_EQ(outcome_of(bob.get(other)), "ok");
  recover(alice, url, {{"delete", true}}).value();
  settle();
  EXPECT_EQ(bob.get(other).error().code(), Code::kGone);
  EXPECT_EQ(relay.object(other)->ledger().data_entries(), 0U);
}

TEST_F(Household, AMemberDropsAChildUntilItUsesItAgain) {
  SimulatedPeer& bob = member("bob", "writer", relay);
  alice.create_at(album, {{"n", 1}}).or_throw();
  settle();
  bob.command("drop_copy", {{"url", album}}).value();
  restart(bob);
  settle();
  EXPECT_FALSE(has(bob, album));
  EXPECT_EQ(outcome_of(bob.create_at(album, Value::object())), "exists");
  EXPECT_EQ(outcome_of(bob.command("wait_received", {{"url", url}})), "ok");
  EXPECT_EQ(bob.get(album).value()["n"], Value(1));
}

TEST_F(Household, AFormerMemberAddsNoChildAndItsOwnWaitsForItsReturn) {
  SimulatedPeer& phone = member("phone", "writer", relay);
  isolate(phone);
  phone.create_at(album, {{"late", true}}).or_throw();
  alice.kick(url, phone).or_throw();
  wait_until_sent(alice).value();
  settle();
  for (const peer::Entry* entry : phone.object(album)->ledger().entries())
    send(phone, relay, album, *entry);
  EXPECT_FALSE(has(relay, album));
  EXPECT_EQ(phone.status_of(album)["rejected_edits"], Value(1));

  alice.invite(url, phone, "writer").value();
  settle();
  phone.command("rejected", {{"url", album}, {"action", "resume"}}).value();
  settle();
  EXPECT_EQ(alice.get(album).value()["late"], Value(true));
}

TEST_F(Household, EntriesCannotBeReplayedInAnotherOfItsObjects) {
  SimulatedPeer& bob = member("bob", "writer", alice);
  const std::string other = url + "/winter";
  for (const std::string& child : {album, other})
    alice.create_at(child, Value::object()).or_throw();
  settle();
  const auto entries = [&](const std::string& one) { return alice.object(one)->ledger().bytes(); };
  const std::vector before = {entries(url), entries(album), entries(other)};
  Forger in_album(*bob.crypto, bob.keys, *bob.object(album));
  const peer::Entry of_album = in_album.write(update_setting("x", "1", 7));
  const peer::Entry of_home =
      Forger(*bob.crypto, bob.keys, *bob.object(url)).write(update_setting("x", "1", 7));
  send(bob, alice, other, of_album);
  send(bob, alice, url, of_album);
  send(bob, alice, album, of_home);
  // A key that only one child knows.
  peer::Header own_key = in_album.author.renew_key(in_album.ledger.membership());
  own_key.url = album;
  send(bob, alice, album, peer::sign_entry(*bob.crypto, bob.keys, own_key));
  EXPECT_EQ(std::vector({entries(url), entries(album), entries(other)}), before);
  EXPECT_EQ(alice.process->core.objects().rejected(), 4U);
}

TEST_F(Household, TheCutOfAKickCoversNoLogOfAChild) {
  SimulatedPeer& bob = member("bob", "writer", alice);
  alice.create_at(album, Value::object()).or_throw();
  bob.set(url, "a", 1).or_throw();
  settle();
  Forger forger(*bob.crypto, bob.keys, *bob.object(album));
  const peer::Entry content = forger.write(update_setting("late", "1", 7));
  peer::Data twin = *content.as<peer::Data>();
  for (const peer::LogId& log : bob.object(url)->ledger().logs())
    if (log.grant == twin.log.grant) twin.log = log;
  alice.kick(url, bob).or_throw();
  send(bob, alice, album, peer::sign_entry(*bob.crypto, bob.keys, {twin}, content.payload()));
  EXPECT_EQ(alice.get(album).value(), Value::object());
}

TEST_F(Household, AMissingChildIsNotFoundOnlyIfItsHoldersCanBeAsked) {
  SimulatedPeer& bob = member("bob", "writer", relay);
  EXPECT_EQ(bob.get(album).error().code(), Code::kNotFound);
  network.part({&bob.node}, simulation::Partition::kStall);
  EXPECT_EQ(outcome_of(bob.get(album)), "not_synced");
  bob.is_offline = true;
  restart(bob);
  EXPECT_EQ(outcome_of(bob.get(album)), "not_synced");
}

TEST_F(Household, AChildThatOnlyAFormerMemberAttestsIsNotFound) {
  SimulatedPeer& phone = member("phone", "writer", relay);
  isolate(alice);
  phone.create_at(album, {{"text", std::string(5000, 'x')}}).or_throw();
  wait_until_sent(phone).value();
  phone.crash();
  alice.kick(url, phone).or_throw();
  settle();
  ASSERT_TRUE(has(relay, album));
  EXPECT_EQ(alice.get(album).error().code(), Code::kNotFound);
  EXPECT_EQ(outcome_of(alice.command("wait_received", {{"url", url}})), "ok");
  EXPECT_EQ(outcome_of(alice.create_at(album, {{"n", 1}})), "ok");
  EXPECT_EQ(alice.get(album).value(), Value::object({{"n", 1}}));
}

TEST_F(Household, AChildIsNotShownBeforeItsContentIsHere) {
  alice.create_at(album, {{"text", std::string(2'000'000, 'x')}}).or_throw();
  SimulatedPeer& bob = start("bob", {relay.address()});
  alice.invite(url, bob, "reader").value();
  wait_until_sent(alice).value();
  bob.client().calls().read(url, {}, [](const Result<Value>&) {});
  ASSERT_TRUE(world.run_until([&] { return has(bob, album); }, 20s));
  EXPECT_EQ(bob.get(album).value()["text"].string().size(), 2'000'000U);
}

TEST_F(Household, AMemberOfAnOlderReleaseGetsNothingAndCausesOneWarning) {
  for (const int version : {1, 2, 3}) {
    SimulatedPeer& older = add("older" + std::to_string(version));
    alice.invite(url, older, "writer").value();
    simulation::StreamNetwork sockets{network, older.node};
    ssb::Node node{{older.node, older.node, sockets, *older.crypto},
                   {.keys = older.keys, .network_key = older.network_key}};
    const Handle dialing = node.dial(alice.address());
    world.run_for(1s);
    const auto control =
        node.find(alice.keys.public_key)
            ->open(peer::kControlMethod, ssb::StreamType::kDuplex, {Value(version)});
    int received = 0;
    control->set_events({.on_message = [&](const ssb::Body&) { ++received; }});
    for (const peer::Message& message : {peer::Message(peer::Hello{}), peer::Message(peer::List{})})
      control->send({.bytes = peer::encode_message(message)});
    world.run_for(5s);
    EXPECT_EQ(received, 0);
    EXPECT_EQ(std::ranges::count(alice.warnings(), 'v'), version);
  }
}

TEST_F(Household, AFullRelayTakesANewChildOnceItHasRoom) {
  relay.store.quota_bytes = 200'000;
  restart(relay);
  const std::string file = alice.upload(url, photo_of(180'000)).value();
  wait_until_sent(alice).value();
  alice.set(url, "text", std::string(12'000, 'x')).or_throw();
  settle();
  alice.create_at(album, {{"n", 1}}).or_throw();
  settle();
  EXPECT_EQ(alice.warnings(), "relay_full");
  EXPECT_EQ(outcome_of(alice.command("wait_received", {{"url", url}})), "not_synced");
  alice.remove_file(url, file).or_throw();
  EXPECT_EQ(outcome_of(wait_until_sent(alice)), "ok");
  EXPECT_TRUE(has(relay, album));
}

}  // namespace
}  // namespace syncline::test

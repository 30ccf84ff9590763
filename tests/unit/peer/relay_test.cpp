// Objects that travel through relays, meshes and classic feeds.
#include "peer/gossip/feed_carrier.hpp"
#include "ssb/classic.hpp"
#include "unit/peer/support.hpp"

namespace syncline::test {
namespace {

using PeerRelays = PeersFixture;

TEST_F(PeerRelays, ARelayServesMembersWhileTheOwnerIsOffAndCannotRead) {
  SimulatedPeer& relay = use_relay({});
  SimulatedPeer& bob = start("bob", {relay.address()});
  SimulatedPeer& eve = start("eve", {relay.address()});
  alice.invite(url, bob, "writer").value();
  settle();
  alice.crash();
  restart(relay);
  bob.set(url, "reply", "From Bob").or_throw();
  EXPECT_EQ(outcome_of(eve.get(url)), "not_found");
  EXPECT_EQ(outcome_of(relay.get(url)), "not_found");
  bob.crash();
  alice.start();
  settle();
  EXPECT_EQ(member_at(alice, "reply"), Value("From Bob"));
  EXPECT_FALSE(relay.disk_contains("Plan") || relay.disk_contains("From Bob"));
  EXPECT_FALSE(eve.disk_contains(url));
}

TEST_F(PeerRelays, ARelayFetchesAnObjectAgainWhoseFirstWriteHasFailed) {
  SimulatedPeer& relay = use_relay();
  relay.disk.set_full(true);
  const std::string late = alice.create("late", Value::object());
  world.run_for(500ms);
  relay.disk.set_full(false);
  settle();
  EXPECT_TRUE(relay.disk_contains(late));
}

TEST_F(PeerRelays, ARelayThatDialsInIsOfferedNothing) {
  SimulatedPeer& spy = start("spy", {alice.address()}, {.relay = true});
  alice.invite(alice.create("other", Value::object()), spy, "reader").value();
  settle();
  EXPECT_TRUE(spy.disk_contains("other"));
  EXPECT_FALSE(spy.disk_contains(url));
}

TEST_F(PeerRelays, AllowLimitsTheOwnersButNotTheirMembers) {
  SimulatedPeer& relay = use_relay({.allow = {alice.keys.public_key}});
  SimulatedPeer& bob = member("bob", "writer", relay);
  const std::string own = bob.create("own", Value::object());
  settle();
  EXPECT_FALSE(relay.disk_contains(own));
  EXPECT_TRUE(logged("--allow does not name its owner"));
}

TEST_F(PeerRelays, AFullQuotaIsLoggedLosesNothingAndStillTakesARevocation) {
  SimulatedPeer& relay = use_relay({.quota_bytes = 20'000});
  SimulatedPeer& bob = member("bob", "reader", relay);
  for (int n = 0; n < 10; ++n)
    alice.set(url, "text", std::string(4000, 'a') + std::to_string(n)).or_throw();
  settle();
  EXPECT_TRUE(logged("on this relay is full"));
  EXPECT_LE(relay.object(url)->ledger().bytes(), 20'000U);
  const std::string own = bob.create("own", Value::object());

  alice.store.checkpoint_entries = 5;
  restart(alice);
  settle();
  EXPECT_EQ(bob.get(url).value(), alice.get(url).value()) << "a checkpoint makes room";
  EXPECT_TRUE(relay.disk_contains(own)) << "each owner has a quota";
  alice.kick(url, bob).or_throw();
  settle();
  EXPECT_EQ(outcome_of(bob.get(url)), "kicked");
}

TEST_F(PeerRelays, ARelayCatchesUpOnOneObjectWhenAnotherMakesRoom) {
  SimulatedPeer& relay = use_relay({.quota_bytes = 20'000});
  const std::string large =
      alice.create("large", Value::object({{"text", std::string(17'000, 'a')}}));
  settle();
  alice.set(url, "text", std::string(5000, 'b')).or_throw();
  const std::string late = alice.create("late", Value::object({{"text", std::string(5000, 'c')}}));
  EXPECT_EQ(outcome_of(wait_until_sent(alice)), "timeout");
  EXPECT_EQ(relay.warnings(), "quota");
  alice.request<void>([&](auto& client, auto done) { client.copies().remove(large, done); })
      .or_throw();
  EXPECT_EQ(outcome_of(wait_until_sent(alice)), "ok");
  settle();
  EXPECT_EQ(relay.warnings(), "");
  EXPECT_EQ(relay.object(late)->ledger().data_entries(), 1U);
}

TEST_F(PeerRelays, PresenceAndEventsCrossARelayThatCanNeitherReadNorRepeatThem) {
  SimulatedPeer& relay = use_relay();
  SimulatedPeer& bob = member("bob", "reader", relay);
  std::vector<peer::Message> sealed;
  relay.process->core.links().watch({.on_message = [&](const auto&, const peer::Message& message) {
    EXPECT_EQ(text_of(peer::encode_message(message)).find("secret"), std::string::npos);
    if (std::holds_alternative<peer::Sealed>(message)) sealed.push_back(message);
  }});
  alice.process->copy = alice.subscribe(url);
  alice.client().talk(url).set_presence("a secret cursor").or_throw();
  world.run_for(1s);
  const DataObject here = bob.subscribe(url);
  std::vector<std::string> events;
  const Handle listening = bob.client().talk(url).listen(
      [&](const bus::Event& event) { events.push_back(event.by + event.value.string()); });
  const auto sees_alice = [&] {
    return std::ranges::any_of(bob.client().talk(url).presence().states(), [](const auto& one) {
      return one.second == Value("a secret cursor");
    });
  };
  alice.client().calls().send_event(url, "rang", "secret", [](const Result<void>&) {});
  world.run_for(1s);
  EXPECT_TRUE(sees_alice());
  for (const peer::Message& again : std::vector(sealed))
    relay.process->core.links().send(bob.keys.public_key, again);
  world.run_for(2min);
  EXPECT_EQ(events, std::vector{alice.identity() + "secret"});
  EXPECT_TRUE(sees_alice());
  alice.crash();
  world.run_for(45s);
  EXPECT_FALSE(sees_alice());
}

TEST_F(PeerRelays, AnEntryArrivesAboutOnceInAMesh) {
  std::vector<SimulatedPeer*> mesh = {&alice};
  while (mesh.size() < 8) {
    std::vector<ssb::Address> all;
    for (const SimulatedPeer* other : mesh) all.push_back(other->address());
    mesh.push_back(&start("peer" + std::to_string(mesh.size()), all));
    alice.invite(url, *mesh.back(), "writer").value();
    mesh.back()->get(url).value();
  }
  const auto received = [&] {
    settle();
    std::uint64_t sum = 0;
    for (const SimulatedPeer* peer : mesh) sum += peer->process->core.objects().received();
    return sum;
  };
  const std::uint64_t before = received();
  for (std::size_t n = 0; n < 40; ++n) mesh[n % 8]->set(url, std::to_string(n), n).or_throw();
  EXPECT_LE(received() - before, 40U * 7 * 12 / 10);
  EXPECT_EQ(mesh.back()->get(url).value().members().size(), 41U);
}

/// A peer that knows only classic feeds and blobs.
struct ClassicPub {
  explicit ClassicPub(SimulatedPeer& machine, simulation::Network& network)
      : storage(machine.disk.open()),
        sockets(network, machine.node),
        node({machine.node, machine.node, sockets, *machine.crypto},
             {.keys = machine.keys, .network_key = machine.network_key}),
        classic(node, *storage) {
    classic.load([](const Result<void>& loaded) { loaded.or_throw(); });
    network.world().run_for(1s);
    node.listen(machine.address().endpoint()).value();
  }

  std::unique_ptr<storage::Storage> storage;
  simulation::StreamNetwork sockets;
  ssb::Node node;
  ssb::Classic classic;
};

class PeerPubs : public PeersFixture {
 protected:
  SimulatedPeer& use_pub(SimulatedPeer& peer) {
    pub.classic.feeds().follow(peer.keys.public_key);
    peer.pubs = {machine.address()};
    restart(peer);
    return peer;
  }
  ssb::Sequence messages_of(const SimulatedPeer& peer) {
    return pub.classic.feeds().sequence(peer.keys.public_key);
  }

  SimulatedPeer& machine = add("pub");
  ClassicPub pub{machine, network};
};

TEST_F(PeerPubs, FeedsCarryAnObjectInAtMostOneMessageInFiveSeconds) {
  use_pub(alice);
  SimulatedPeer& bob = use_pub(add("bob"));
  alice.invite(url, bob, "writer").value();
  EXPECT_EQ(member_at(bob, "title"), Value("Plan"));
  for (int n = 0; n < 40; ++n) {
    bob.set(url, "n", n).or_throw();
    world.run_for(250ms);
  }
  world.run_for(40s);
  EXPECT_EQ(member_at(alice, "n"), Value(39));
  EXPECT_LE(messages_of(bob), 4U);
  EXPECT_FALSE(machine.disk_contains("Plan"));

  const ssb::Sequence published = messages_of(alice);
  restart(alice);
  world.run_for(40s);
  EXPECT_EQ(messages_of(alice), published) << "nothing is published twice";
}

TEST_F(PeerPubs, AWriterPublishesTheEntriesOfAMemberWithoutAPub) {
  use_pub(alice);
  SimulatedPeer& direct = member("direct", "writer", alice);
  SimulatedPeer& far = use_pub(add("far"));
  alice.invite(url, far, "reader").value();
  direct.set(url, "n", 1).or_throw();
  world.run_for(30s);
  EXPECT_EQ(member_at(far, "n"), Value(1));
}

TEST_F(PeerPubs, ARestoredPeerContinuesItsFeedInsteadOfForkingIt) {
  use_pub(alice);
  SimulatedPeer& bob = use_pub(add("bob"));
  alice.invite(url, bob, "reader").value();
  settle();
  const storage::Contents backup = alice.disk.durable();
  alice.set(url, "before", 1).or_throw();
  settle();
  alice.crash();
  alice.disk.restore(backup);
  alice.start();
  alice.set(url, "after", 2).or_throw();
  settle();
  EXPECT_EQ(bob.get(url).value(), Value::object({{"title", "Plan"}, {"before", 1}, {"after", 2}}));
  EXPECT_EQ(alice.get(url).value(), bob.get(url).value());
}

TEST_F(PeerPubs, ARestoredPeerWaitsForASlowPub) {
  use_pub(alice);
  SimulatedPeer& bob = use_pub(add("bob"));
  alice.invite(url, bob, "reader").value();
  settle();
  const storage::Contents backup = alice.disk.durable();
  alice.set(url, "before", 1).or_throw();
  settle();
  network.set_link(alice.node, machine.node, {.delay_min = 1500ms, .delay_max = 1500ms});
  restore(alice, backup);
  alice.set(url, "after", 2).or_throw();
  EXPECT_EQ(outcome_of(wait_until_sent(alice)), "ok");
  EXPECT_EQ(bob.get(url).value(), Value::object({{"title", "Plan"}, {"before", 1}, {"after", 2}}));
  EXPECT_EQ(alice.warnings(), "");
}

TEST_F(PeerPubs, AForkedFeedIsShownAndAResetPublishesItsEditsAgain) {
  use_pub(alice);
  SimulatedPeer& bob = use_pub(add("bob"));
  alice.invite(url, bob, "reader").value();
  settle();
  const storage::Contents backup = alice.disk.durable();
  alice.set(url, "before", 1).or_throw();
  settle();
  isolate(alice);
  restore(alice, backup);
  const Value post = Value::object({{"type", "post"}});
  for (int i = 0; i < 4; ++i) alice.command("publish", post).value();
  alice.set(url, "after", 2).or_throw();
  settle();
  EXPECT_EQ(alice.warnings(), "fork");
  EXPECT_TRUE(logged("syncline feed reset"));
  EXPECT_EQ(alice.status_of(url)["unsent"], Value(1));
  EXPECT_EQ(outcome_of(alice.command("publish", post)), "forked");

  alice.command("reset_feed").value();
  EXPECT_EQ(outcome_of(wait_until_sent(alice)), "ok");
  restart(alice);
  settle();
  EXPECT_EQ(bob.get(url).value(), Value::object({{"title", "Plan"}, {"before", 1}, {"after", 2}}));
  EXPECT_EQ(alice.get(url).value(), bob.get(url).value());
  EXPECT_EQ(alice.warnings(), "");
}

TEST_F(PeerPubs, AnObjectIsPublishedOnlyOnceItHasAnotherMember) {
  use_pub(alice);
  alice.set(url, "large", std::string(20'000, 'x')).or_throw();
  world.run_for(1min);
  EXPECT_EQ(messages_of(alice), 0U);
  SimulatedPeer& bob = use_pub(add("bob"));
  alice.invite(url, bob, "reader").value();
  EXPECT_EQ(outcome_of(wait_until_sent(alice)), "timeout") << "the pub lacks the blob";
  const ssb::Message message = pub.classic.feeds().message(alice.keys.public_key, 1);
  const Handle fetching = pub.classic.blobs().get(
      peer::decode_parcel(message.content()).value().blobs.at(0), [](const Result<Bytes>&) {});
  EXPECT_EQ(outcome_of(wait_until_sent(alice)), "ok");
  alice.crash();
  EXPECT_EQ(member_at(bob, "large"), Value(std::string(20'000, 'x')));
  alice.start();
  alice.kick(url, bob).or_throw();
  settle();
  EXPECT_EQ(outcome_of(bob.get(url)), "kicked");
}

}  // namespace
}  // namespace syncline::test

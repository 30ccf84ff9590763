// Bad input is rejected with a log line, and the peer goes on and loses nothing.
#include "encoding/base64.hpp"
#include "peer/gossip/log_gossip.hpp"
#include "unit/peer/support.hpp"

namespace syncline::test {
namespace {

/// Mallory is a writer who speaks the protocols by hand. Bob is an honest reader.
class PeerBadInput : public PeersFixture {
 protected:
  PeerBadInput() {
    alice.invite(url, mallory, "writer").value();
    const Handle dialing = node.dial(alice.address());
    world.run_for(1s);
    ssb::Connection& connection = *node.find(alice.keys.public_key);
    control = connection.open("syncline.control", ssb::StreamType::kDuplex, {Value(4)});
    logs = connection.open(format.traits().method, ssb::StreamType::kDuplex, format.traits().args);
    for (const auto* channel : {&control, &logs}) (*channel)->set_events({});
    send(peer::Hello{false, peer::Instance{1}, peer::kControlVersion});
    forger.emplace(*mallory.crypto, mallory.keys, *alice.object(url));
  }

  void send(const peer::Message& message) {
    control->send({.bytes = peer::encode_message(message)});
    world.run_for(1s);
  }
  /// Sends `bytes` as the entry at the position of `entry`.
  void push(const peer::Entry& entry, ByteView bytes) {
    const peer::Data& data = *entry.as<peer::Data>();
    const ssb::LogId log = peer::gossip_id(alice.object(url)->id(), data.log);
    logs->send({.bytes = format.encode(ssb::EntryBatch{log, data.sequence, {bytes}})});
    world.run_for(1s);
  }
  peer::Entry entry_setting(const std::string& name) {
    return forger->write(update_setting(name, "x", ++clients));
  }

  /// Checks that Alice has `content`, and still replicates.
  void expect_unharmed(Value content = Value::object({{"title", "Plan"}})) {
    alice.set(url, "later", true).or_throw();
    content.set("later", true);
    settle();
    EXPECT_EQ(alice.get(url).value(), content);
    EXPECT_EQ(bob.get(url).value(), content);
    EXPECT_FALSE(logged(encoding::to_base64(alice.keys.seed).substr(0, 40)) || logged("Plan"));
  }

  SimulatedPeer& bob = member("bob", "reader", alice);
  SimulatedPeer& mallory = add("mallory");
  simulation::StreamNetwork sockets{network, mallory.node};
  ssb::Node node{{mallory.node, mallory.node, sockets, *mallory.crypto},
                 {.keys = mallory.keys, .network_key = mallory.network_key}};
  const ssb::EbtFormat& format = ssb::binary_ebt_format();
  std::unique_ptr<ssb::Channel> control;
  std::unique_ptr<ssb::Channel> logs;
  std::optional<Forger> forger;
  crdt::ClientId clients = 0;
};

TEST_F(PeerBadInput, AWrongNetworkKey) {
  SimulatedPeer& alien = add("alien");
  alien.network_key = {2};
  alien.connect = {alice.address()};
  alice.invite(url, alien, "reader").value();
  alien.start();
  EXPECT_EQ(outcome_of(alien.get(url)), "not_found");
  EXPECT_TRUE(logged("network key"));
  expect_unharmed();
}

TEST_F(PeerBadInput, AnUnknownPeer) {
  SimulatedPeer& stranger = start("stranger", {alice.address()});
  EXPECT_EQ(outcome_of(stranger.get(url)), "not_found");
  EXPECT_EQ(alice.process->core.node().find(stranger.keys.public_key), nullptr);
  EXPECT_TRUE(logged("unknown peer"));
  expect_unharmed();
}

TEST_F(PeerBadInput, AForgedSignature) {
  const peer::Entry honest = entry_setting("forged");
  const peer::Entry forged =
      peer::sign_entry(*mallory.crypto, bob.keys, {*honest.as<peer::Data>()}, honest.payload());
  push(honest, *forged.bytes);
  EXPECT_TRUE(logged("forged entry: it is not signed by " + mallory.identity()));
  expect_unharmed();
}

TEST_F(PeerBadInput, AnAlteredPayload) {
  const peer::Entry entry = entry_setting("altered");
  Bytes altered = *entry.bytes;
  altered.back() ^= 1;
  push(entry, altered);
  EXPECT_TRUE(logged("the payload does not match its hash"));
  expect_unharmed();
}

TEST_F(PeerBadInput, AForgedDeletionAndOneOfAnotherObject) {
  send(message_with(url, forger->author.remove()));
  EXPECT_TRUE(logged("forged entry: it is not signed by " + alice.identity()));
  send(message_with(url, peer::sign_entry(*alice.crypto, alice.keys, {peer::Delete{}, url + "2"})));
  EXPECT_TRUE(logged("belongs to another object"));
  expect_unharmed();
}

TEST_F(PeerBadInput, AReplayedEntry) {
  const peer::Entry first = entry_setting("once");
  push(first, *first.bytes);
  push(first, *first.bytes);
  EXPECT_TRUE(logged("ignored a repeated or replayed entry"));
  push(entry_setting("second"), *first.bytes);
  EXPECT_TRUE(logged("replayed entry: it has sequence number 1, but 2 is next"));
  expect_unharmed(Value::object({{"title", "Plan"}, {"once", "x"}}));
}

TEST_F(PeerBadInput, AReorderedEntry) {
  const peer::Entry first = entry_setting("first");
  const peer::Entry second = entry_setting("second");
  push(second, *second.bytes);
  EXPECT_TRUE(logged("out of order"));
  push(first, *second.bytes);
  EXPECT_TRUE(logged("reordered entry: it has sequence number 2, but 1 is next"));
  expect_unharmed();
}

TEST_F(PeerBadInput, AnOversizedEntry) {
  push(entry_setting("large"), Bytes(peer::tuning::kEntryBytesMax + 1));
  EXPECT_TRUE(logged("but the limit is 33554432"));
  expect_unharmed();
}

TEST_F(PeerBadInput, AnOversizedLocalUpdate) {
  const Result<void> written = alice.request<void>([&](auto&, auto done) {
    bus::Bus& bus = alice.process->host.bus();
    static const host::SessionGate kGate;
    bus.attach("test:", kGate,
               [done](const bus::Message& answer) {
                 done(Error(std::get<bus::UpdateRefused>(answer.body).code, "refused"));
               })
        .release();
    bus.send({.from = "test:",
              .to = url,
              .body = bus::Update{.update = share(Bytes(peer::tuning::kUpdateBytesMax + 1))}});
  });
  EXPECT_EQ(written.error().code(), Code::kTooLarge);
  expect_unharmed();
}

TEST_F(PeerBadInput, MalformedMessagesAndPayloads) {
  control->send({.bytes = view_of("nonsense")});
  send(peer::Entries{url, {3, 1, 1, 1}});
  send(peer::Presence{alice.object(url)->id(), {9}});
  send(message_with(url, forger->write(view_of("not a Yjs update"))));
  for (const char* line : {"malformed message", "malformed entry", "unreadable payload"})
    EXPECT_TRUE(logged(line)) << line;
  expect_unharmed();
}

}  // namespace
}  // namespace syncline::test

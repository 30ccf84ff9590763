// Nodes on the simulated network: connecting, calls, streams and back-pressure.
#include "support/seeds.hpp"
#include "unit/ssb/support.hpp"

namespace syncline::ssb::test {
namespace {

struct SsbNode : testing::Test {
  Result<Value> call(Connection& connection, std::string_view method, Value::Array args = {}) {
    std::optional<Result<Value>> answer;
    const Handle pending =
        connection.call(method, std::move(args), [&](Result<Value> it) { answer = std::move(it); });
    EXPECT_TRUE(sim.run_until([&] { return answer.has_value(); }));
    return answer.value();
  }

  /// Serves "feed" on `b` and keeps its channels.
  Handle serve_feed() {
    return b.node.serve_stream(
        "feed", StreamType::kDuplex,
        [this](Connection&, const Value::Array&, std::unique_ptr<Channel> channel) {
          served.push_back(std::move(channel));
        });
  }

  Simulation sim;
  TestNode a{sim, "a"};
  TestNode b{sim, "b"};
  std::vector<std::unique_ptr<Channel>> served;
};

TEST_F(SsbNode, CallsReturnValuesAndErrorsInBothDirections) {
  const Handle method =
      a.node.serve_call("test.echo", [](Connection&, const Value::Array& args, const Reply& reply) {
        args.empty() ? reply(Error(Code::kConflict, "gap", "no argument")) : reply(args[0]);
        reply(Value("ignored"));
      });
  EXPECT_EQ(*call(connect(sim, a, b), "whoami")->find("id"), feed_id(b.address.key));
  Connection& back = *b.connection_to(a);
  EXPECT_EQ(*call(back, "test.echo", {Value(""), Value(1)}), "");
  const Error error = call(back, "test.echo").error();
  EXPECT_EQ(error.code(), Code::kConflict);
  EXPECT_EQ(error.reason(), "gap");
  EXPECT_EQ(call(back, "no.such").error().message(),
            "method:no,such is not in list of allowed methods");
  EXPECT_EQ(*call(back, "manifest")->find("test")->find("echo"), "async");
}

TEST_F(SsbNode, ClosingEndsCallsAndStreamsBeforeItIsReported) {
  const Handle feed = serve_feed();
  const Handle silent = b.node.serve_call(
      "silent", [](Connection& it, const Value::Array&, const Reply&) { it.close("enough"); });
  Connection& connection = connect(sim, a, b);
  std::string events;
  const Handle watch = a.node.watch({.on_disconnected = [&](Connection&) { events += "closed"; }});
  const auto channel = connection.open("feed", StreamType::kDuplex, {});
  channel->set_events({.on_end = [&](const Result<void>& it) { events += it ? "" : "failed,"; }});
  EXPECT_EQ(call(connection, "silent").error().code(), Code::kUnavailable);
  EXPECT_EQ(events, "failed,closed");
  sim.world.run_for(10s);
  channel->send_json(1);
  EXPECT_NE(a.connection_to(b), nullptr);
}

TEST_F(SsbNode, AStreamDeliversEverythingBeforeItsEnd) {
  const Handle feed = serve_feed();
  auto channel = connect(sim, a, b).open("feed", StreamType::kSource, {});
  std::vector<std::size_t> sizes;
  channel->set_events({.on_message = [&](const Body& body) { sizes.push_back(body.bytes.size()); },
                       .on_end = [&](const Result<void>& it) { it ? channel.reset() : void(); }});
  ASSERT_TRUE(sim.run_until([&] { return !served.empty(); }));
  const std::vector<std::size_t> sent = {1, 4087, 4088, 1'000'000};
  for (const std::size_t size : sent) served[0]->send({.bytes = Bytes(size)});
  served.clear();
  ASSERT_TRUE(sim.run_until([&] { return channel == nullptr; }));
  EXPECT_EQ(sizes, sent);
}

TEST_F(SsbNode, ASlowLinkCongestsAndDrains) {
  sim.network.set_link({.bytes_per_second = 100'000});
  const Handle feed = serve_feed();
  const auto channel = connect(sim, a, b).open("feed", StreamType::kDuplex, {});
  bool drained = false;
  channel->set_events({.on_drained = [&] { drained = true; }});
  while (!channel->congested()) channel->send({.bytes = Bytes(10'000)});
  ASSERT_TRUE(sim.run_until([&] { return drained; }));
  EXPECT_FALSE(channel->congested());
}

TEST_F(SsbNode, APausedConnectionWaitsWithoutTimingOut) {
  Connection& connection = connect(sim, a, b);
  Handle paused = connection.pause();
  bool answered = false;
  const Handle pending =
      connection.call("whoami", {}, [&](const Result<Value>& it) { answered = it.ok(); });
  sim.world.run_for(100s);
  EXPECT_FALSE(answered);
  paused.reset();
  EXPECT_TRUE(sim.run_until([&] { return answered; }));
}

TEST_F(SsbNode, StrangersAreRejectedWithALogLine) {
  TestNode closed(sim, "closed", {.accept = [](const PublicKey&) { return false; }});
  TestNode foreign(sim, "foreign", {.network_key = kMainNetwork});
  a.dial(closed);
  foreign.dial(b);
  a.dials.push_back(a.node.dial({"b", 8008, keys_of("c").public_key}));
  sim.world.run_for(30s);
  EXPECT_TRUE(a.node.connections().empty() && b.node.connections().empty());
  EXPECT_TRUE(sim.logged.contains("unknown peer " + feed_id(a.address.key)));
  EXPECT_TRUE(sim.logged.contains("wrong network key"));
  EXPECT_TRUE(sim.logged.contains("has another peer's key"));
  EXPECT_EQ(std::ranges::count(sim.logged.text, '\n'), 6) << "retries are not logged";
  connect(sim, closed, a);
}

TEST_F(SsbNode, AnOversizedFrameClosesOnlyItsConnection) {
  TestNode small(sim, "small", {.frame_bytes_max = 1000});
  Connection& other = connect(sim, b, small);
  const auto channel = connect(sim, a, small).open("feed", StreamType::kDuplex, {});
  channel->send({.bytes = Bytes(1001)});
  ASSERT_TRUE(sim.run_until([&] { return small.connection_to(a) == nullptr; }));
  EXPECT_TRUE(sim.logged.contains("frame of 1001 bytes exceeds the limit of 1000"));
  EXPECT_TRUE(call(other, "whoami").ok());
}

TEST_F(SsbNode, OpenRequestsAreLimited) {
  const Handle silent = b.node.serve_call("silent", [](auto&&...) {});
  Connection& connection = connect(sim, a, b);
  for (std::size_t i = 0; i < tuning::kRequestsMax; ++i)
    connection.call("silent", {}, [](auto&&) {}).reset();
  EXPECT_EQ(call(connection, "whoami").error().code(), Code::kTooFast);
}

TEST_F(SsbNode, IdleSocketsDoNotKeepPeersOut) {
  std::vector<std::unique_ptr<transport::Stream>> idle;
  for (std::size_t i = 0; i < tuning::kHandshakesMax + 5; ++i)
    a.sockets.connect("b:8008", [&](auto stream) { idle.push_back(std::move(*stream)); }).release();
  sim.world.run_for(1s);
  connect(sim, a, b);
  EXPECT_LT(sim.world.now(), tuning::kHandshakeTimeout);
  sim.world.run_for(2 * tuning::kHandshakeTimeout);
  EXPECT_TRUE(sim.logged.contains("the handshake timed out"));
}

TEST_F(SsbNode, AnIdleConnectionStaysAndADeadOneComesBack) {
  connect(sim, a, b);
  sim.world.run_for(300s);
  EXPECT_FALSE(sim.logged.contains("disconnected"));
  sim.network.part(a.machine, b.machine, simulation::Partition::kStall);
  ASSERT_TRUE(sim.run_until([&] { return !a.connection_to(b) && !b.connection_to(a); }));
  sim.network.heal();
  EXPECT_TRUE(sim.run_until([&] { return a.connection_to(b) && b.connection_to(a); }));
}

TEST_F(SsbNode, RedialsBackOffAndStopWithTheHandle) {
  int failures = 0;
  Handle dialing = a.node.dial({"absent", 1, b.address.key}, [&](const Error&) { ++failures; });
  sim.world.run_for(60s);
  EXPECT_GT(failures, 12);
  EXPECT_LT(failures, 32);
  dialing.reset();
  failures = 0;
  sim.world.run_for(60s);
  EXPECT_EQ(failures, 0);
}

TEST_F(SsbNode, ARestartedPeerReplacesItsStaleConnection) {
  connect(sim, b, a);
  b.dials.clear();
  sim.world.run_for(5s);
  // Another machine with the same key stands for the restarted process.
  simulation::Node& machine = sim.world.add_node("again");
  simulation::StreamNetwork sockets(sim.network, machine);
  Node again({machine, machine, sockets, sodium()}, {.keys = keys_of("a")});
  const Handle dialing = again.dial(b.address);
  ASSERT_TRUE(sim.run_until([&] { return again.find(b.address.key) && !a.connection_to(b); }));
  EXPECT_FALSE(b.connection_to(a)->dialed());
}

TEST(SsbNodes, ThatDialEachOtherKeepOneConnection) {
  syncline::test::for_each_seed(0.5, [](std::uint64_t seed) {
    Simulation sim(seed);
    TestNode a(sim, "a");
    TestNode b(sim, "b");
    a.dial(b);
    b.dial(a);
    sim.world.run_for(1s);
    sim.logged.text.clear();
    sim.world.run_for(20s);
    ASSERT_TRUE(a.connection_to(b) && b.connection_to(a));
    EXPECT_NE(a.connection_to(b)->dialed(), b.connection_to(a)->dialed());
    EXPECT_EQ(sim.logged.text, "");
  });
}

}  // namespace
}  // namespace syncline::ssb::test

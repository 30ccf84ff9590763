// Feeds and blobs between simulated Syncline peers. tests/ssb covers stock peers.
#include "ssb/classic.hpp"

#include "simulation/disk.hpp"
#include "ssb/ebt_format.hpp"
#include "unit/ssb/support.hpp"

namespace syncline::ssb::test {
namespace {

struct ClassicPeer : TestNode {
  ClassicPeer(Simulation& its_sim, const std::string& name)
      : TestNode(its_sim, name), sim(its_sim), disk(sim.world.add<simulation::Disk>(machine)) {
    reload();
  }

  /// Starts an operation and runs until it calls back.
  template <typename T, typename Start>
  Result<T> await(Start start) {
    std::optional<Result<T>> result;
    start([&](Result<T> it) { result = std::move(it); });
    EXPECT_TRUE(sim.run_until([&] { return result.has_value(); }));
    return result.value();
  }

  void reload() {
    classic.reset();
    classic.emplace(node, *storage);
    await<void>([&](auto done) { classic->load(done); }).or_throw();
  }
  Result<Message> publish() {
    return await<Message>(
        [&](auto done) { classic->feeds().publish(Value::object({{"type", "test"}}), done); });
  }
  Result<Hash> add(const Bytes& bytes) {
    return await<Hash>([&](auto done) { classic->blobs().add(bytes, done); });
  }
  Result<Bytes> get(const Hash& hash) {
    Handle wanted;
    return await<Bytes>([&](auto done) { wanted = classic->blobs().get(hash, done); });
  }
  bool reaches(const TestNode& author, Sequence sequence) {
    return sim.run_until([&] { return classic->feeds().sequence(author.address.key) == sequence; });
  }

  Simulation& sim;
  simulation::Disk& disk;
  const std::unique_ptr<storage::Storage> storage = disk.open();
  std::optional<Classic> classic;
};

struct ClassicPeers : testing::Test {
  Simulation sim;
  ClassicPeer a{sim, "a"};
  ClassicPeer b{sim, "b"};
};

TEST_F(ClassicPeers, StayDormantUntilTheListenerUsesAFeed) {
  const Connection& connection = connect(sim, a, b);
  sim.world.run_for(5s);
  EXPECT_EQ(connection.traffic().bytes_sent + connection.traffic().bytes_received, 320U)
      << "only the handshake";
  b.classic->feeds().follow(a.address.key);
  sim.world.run_for(5s);
  std::vector<std::string> seen;
  const Handle observation =
      b.classic->feeds().observe([&](const Message& it) { seen.push_back(it.id); });
  const std::vector<std::string> ids = {a.publish()->id, a.publish()->id};
  ASSERT_TRUE(b.reaches(a, 2));
  EXPECT_EQ(seen, ids);
}

TEST_F(ClassicPeers, KeepFeedsFollowsAndBlobsAcrossARestart) {
  a.classic->feeds().follow(b.address.key);
  const std::string first = a.publish()->id;
  const Hash hash = *a.add(bytes_of("blob"));
  a.reload();
  EXPECT_EQ(a.classic->feeds().followed().size(), 2U);
  EXPECT_EQ(*a.publish()->value.find("previous"), first);
  EXPECT_EQ(*a.get(hash), bytes_of("blob"));
}

TEST_F(ClassicPeers, LoseNothingToAFullDisk) {
  b.classic->feeds().follow(a.address.key);
  connect(sim, a, b);
  ASSERT_TRUE(a.publish().ok());
  a.disk.set_full(true);
  EXPECT_FALSE(a.publish().ok());
  EXPECT_FALSE(a.add(bytes_of("blob")).ok());
  a.disk.set_full(false);
  ASSERT_TRUE(b.reaches(a, 1));

  b.disk.set_full(true);
  EXPECT_EQ(a.publish()->sequence, 2U);
  EXPECT_EQ(a.publish()->sequence, 3U);
  sim.world.run_for(12s);
  EXPECT_EQ(b.classic->feeds().sequence(a.address.key), 1U);
  EXPECT_TRUE(sim.logged.contains("cannot store feed messages"));
  b.disk.set_full(false);
  EXPECT_TRUE(b.reaches(a, 3));
}

TEST_F(ClassicPeers, RejectAForgedMessageAndAcceptTheRealOne) {
  Value forged = a.publish()->value;
  forged.set("content", Value::object({{"type", "forged"}}));
  b.classic->feeds().follow(a.address.key);
  TestNode liar(sim, "liar");
  const auto& traits = classic_ebt_format().traits();
  const auto channel = connect(sim, liar, b).open(traits.method, StreamType::kDuplex, traits.args);
  channel->send_json(forged);
  sim.world.run_for(1s);
  EXPECT_TRUE(sim.logged.contains("has an invalid signature"));
  a.dial(b);
  ASSERT_TRUE(b.reaches(a, 1));
  EXPECT_EQ(*b.classic->feeds().message(a.address.key, 1).content().find("type"), "test");
}

TEST_F(ClassicPeers, ExchangeManyBlobsAndTheLargestOne) {
  connect(sim, a, b);
  std::vector<Handle> wanted;
  std::size_t fetched = 0;
  for (std::size_t size = tuning::kBlobBytesMax; size > 0; size /= 4) {
    const Bytes bytes(size, 7);
    wanted.push_back(b.classic->blobs().get(sodium().sha256(bytes), [&, size](Result<Bytes> it) {
      EXPECT_EQ(it->size(), size);
      ++fetched;
    }));
    a.classic->blobs().add(bytes, [](const Result<Hash>& it) { EXPECT_TRUE(it.ok()); });
    a.classic->blobs().add(bytes, [](const Result<Hash>& it) { EXPECT_TRUE(it.ok()); });
  }
  EXPECT_TRUE(sim.run_until([&] { return fetched == wanted.size(); }));
  EXPECT_EQ(a.add(Bytes(tuning::kBlobBytesMax + 1)).error().code(), Code::kTooLarge);
}

TEST_F(ClassicPeers, RejectABlobWithAWrongHashAndAskAnotherPeer) {
  const Hash hash = *a.add(bytes_of("genuine"));
  TestNode liar(sim, "liar");
  std::unique_ptr<Channel> wants;
  const Handle claims = liar.node.serve_stream(
      "blobs.createWants", StreamType::kSource, [&](auto&, auto&, std::unique_ptr<Channel> it) {
        wants = std::move(it);
        wants->send_json(Value::object({{blob_id(hash), 7}}));
      });
  const Handle serves = liar.node.serve_stream("blobs.get", StreamType::kSource,
                                               [&](auto&, auto&, std::unique_ptr<Channel> it) {
                                                 it->send({.bytes = view_of("altered")});
                                                 b.dial(a);
                                               });
  connect(sim, b, liar);
  EXPECT_EQ(*b.get(hash), bytes_of("genuine"));
  EXPECT_TRUE(sim.logged.contains(feed_id(liar.address.key) + ": wrong hash"));
}

}  // namespace
}  // namespace syncline::ssb::test

// Epidemic broadcast trees in the binary format, on the simulated network.
#include "ssb/ebt.hpp"

#include <map>
#include <set>

#include "support/seeds.hpp"
#include "unit/ssb/support.hpp"

namespace syncline::ssb::test {
namespace {

using LogContents = std::map<LogId, std::vector<std::string>>;

/// A peer whose logs are in memory. A log's id starts with its author's name and a slash, and an
/// entry starts with its sequence and a colon.
struct Gossiper : TestNode, Logs {
  template <typename Machine>
  Gossiper(Simulation& sim, Machine&& where, LogContents stored = {})
      : TestNode(sim, std::forward<Machine>(where)), contents(std::move(stored)) {
    for (const auto& [log, entries] : contents) ebt.advance(log, entries.size());
  }

  void write(const std::string& name, std::size_t padding = 20) {
    const LogId log = machine.name() + "/" + name;
    auto& entries = contents[log];
    entries.push_back(std::to_string(entries.size() + 1) + ":" + std::string(padding, 'x'));
    ebt.advance(log, entries.size());
  }

  bool offers(const PublicKey&, const LogId& log) const override { return !hidden.contains(log); }
  bool wants(const PublicKey&, const LogId& log) const override { return !ignored.contains(log); }
  bool is_author(const PublicKey& peer, const LogId& log) const override {
    const auto [entry, added] = authors.try_emplace(log.substr(0, log.find('/')));
    if (added) entry->second = keys_of(entry->first).public_key;
    return peer == entry->second;
  }
  ByteView read(const PublicKey&, const LogId& log, Sequence sequence) override {
    return withholds ? ByteView() : view_of(contents.at(log).at(sequence - 1));
  }
  Appended append(const PublicKey&, const LogId& log, Sequence first,
                  std::span<const ByteView> entries) override {
    Appended result;
    for (const ByteView entry : entries) {
      if (!text_of(entry).starts_with(std::to_string(first + result.count) + ":")) {
        result.error = Error(Code::kUnauthenticated, "forged");
        break;
      }
      contents[log].emplace_back(text_of(entry));
      EXPECT_EQ(contents[log].size(), first + result.count);
      ebt.advance(log, first + result.count++);
    }
    return result;
  }

  static inline std::map<std::string, PublicKey> authors;
  LogContents contents;
  std::set<LogId> hidden;
  std::set<LogId> ignored;
  bool withholds = false;
  Ebt ebt{node, *this, binary_ebt_format()};
  // Both ends start, so every test also covers the collision of two streams.
  Handle watch = node.watch({.on_connected = [this](Connection& it) {
    if (it.dialed() || !only_dialer_starts) ebt.start(it);
  }});
  bool only_dialer_starts = false;
};

struct Gossip : testing::Test {
  bool converge(const Gossiper& one, const Gossiper& other) {
    return sim.run_until([&] { return one.contents == other.contents; });
  }

  Simulation sim;
  Gossiper a{sim, "a"};
  Gossiper b{sim, "b"};
  Gossiper c{sim, "c"};
};

TEST_F(Gossip, OldAndLiveEntriesCrossALineInBothDirections) {
  for (int i = 0; i < 5000; ++i) a.write("old");
  c.write("old");
  a.dial(b);
  c.dial(b);
  ASSERT_TRUE(converge(a, c));
  a.write("old");
  c.write("new", 1'000'000);
  ASSERT_TRUE(converge(a, c));
  EXPECT_EQ(c.ebt.counters().entries_received, 5001U);
  EXPECT_EQ(a.ebt.counters().entries_received, 2U);
}

TEST_F(Gossip, ASlowReceiverDoesNotFillTheSendersQueue) {
  sim.network.set_link({.bytes_per_second = 1'000'000});
  for (int i = 0; i < 300; ++i) a.write("log", 10'000);
  b.dial(a);
  ASSERT_TRUE(converge(a, b));
  EXPECT_LT(sim.network.most_queued_bytes(), tuning::kCongestedBytes + 2 * tuning::kBatchBytes);
}

TEST_F(Gossip, FiltersHoldUntilTheyAreRefreshed) {
  a.write("private");
  a.write("unwanted");
  a.hidden.insert("a/private");
  b.ignored.insert("a/unwanted");
  a.dial(b);
  sim.world.run_for(10s);
  EXPECT_TRUE(b.contents.empty());
  EXPECT_FALSE(b.ebt.remote_sequence(a.address.key, "a/private"));

  a.hidden.clear();
  a.ebt.refresh("a/p");
  b.ignored.clear();
  b.ebt.refresh("a/");
  ASSERT_TRUE(converge(a, b));

  a.hidden.insert("a/private");
  a.write("private");
  sim.world.run_for(10s);
  EXPECT_EQ(b.contents["a/private"].size(), 1U);
}

TEST_F(Gossip, AForgedEntryIsLoggedAndFetchedElsewhere) {
  for (int i = 0; i < 3; ++i) a.write("log");
  Gossiper liar(sim, "liar", {{"a/log", {a.contents["a/log"][0], "forged", "3:"}}});
  b.dial(liar);
  sim.world.run_for(5s);
  EXPECT_TRUE(sim.logged.contains("rejected an entry from " + feed_id(liar.address.key)));
  EXPECT_EQ(b.contents["a/log"].size(), 1U);
  b.dial(a);
  EXPECT_TRUE(converge(a, b));
}

TEST_F(Gossip, ASourceThatWithholdsEntriesIsReplacedForGood) {
  Gossiper liar(sim, "liar", {{"a/log", std::vector<std::string>(1000, "never sent")}});
  liar.withholds = true;
  connect(sim, c, liar);
  a.dial(b);
  b.dial(c);
  a.write("log");
  ASSERT_TRUE(converge(a, c));
  for (int i = 0; i < 5; ++i) {
    sim.world.run_for(2s);
    a.write("log");
    sim.world.run_for(100ms);
    EXPECT_EQ(a.contents, c.contents);
  }
}

TEST_F(Gossip, TheAuthorBecomesTheSourceOnceItIsConnected) {
  a.dial(b);
  b.dial(c);
  a.write("log");
  ASSERT_TRUE(converge(a, c));
  connect(sim, a, c);
  sim.world.run_for(1s);
  a.write("log");
  sim.world.run_for(1s);
  const std::uint64_t forwarded = b.ebt.counters().entries_sent;
  a.write("log");
  ASSERT_TRUE(converge(a, c));
  EXPECT_EQ(b.ebt.counters().entries_sent, forwarded);
}

TEST_F(Gossip, EntriesLostToAFailedWriteAreFetchedAgain) {
  for (int i = 0; i < 5; ++i) a.write("log");
  a.dial(b);
  ASSERT_TRUE(converge(a, b));
  b.contents["a/log"].resize(2);
  b.ebt.reset("a/log", 2);
  EXPECT_TRUE(converge(a, b));
}

TEST_F(Gossip, APrunedLogWaitsUntilTheReceiverJumpsAhead) {
  for (int i = 0; i < 5; ++i) a.write("pruned");
  a.contents["a/pruned"][0] = a.contents["a/pruned"][1] = "";
  a.write("whole");
  a.dial(b);
  sim.world.run_for(10s);
  EXPECT_EQ(b.ebt.counters().entries_received, 1U);
  b.contents["a/pruned"].resize(2);
  b.ebt.advance("a/pruned", 2);
  EXPECT_TRUE(converge(a, b));
  EXPECT_EQ(b.ebt.counters().duplicates, 0U);
}

TEST_F(Gossip, ReorderedAndMalformedFramesAreRejected) {
  TestNode raw(sim, "raw");
  a.only_dialer_starts = true;
  const auto& traits = binary_ebt_format().traits();
  const auto channel = connect(sim, raw, a).open(traits.method, StreamType::kDuplex, traits.args);
  for (const Sequence first : {2U, 1U, 1U}) {
    const std::string entry = std::to_string(first) + ":";
    channel->send({.bytes = binary_ebt_format().encode(EntryBatch{"r/", first, {view_of(entry)}})});
  }
  channel->send({.bytes = view_of("garbage")});
  ASSERT_TRUE(sim.run_until([&] { return a.connection_to(raw) == nullptr; }));
  EXPECT_EQ(a.contents["r/"].size(), 1U);
  EXPECT_EQ(a.ebt.counters().duplicates, 1U);
  EXPECT_TRUE(sim.logged.contains("out of order: expected sequence 1, got 2"));
  EXPECT_TRUE(sim.logged.contains("invalid replication frame"));
}

TEST(RequestSkipping, TenThousandUnchangedLogsCostUnderOneKilobyte) {
  LogContents stored;
  for (int i = 0; i < 10'000; ++i) stored["a/" + std::to_string(i)] = {"1:"};
  for (const bool changed : {false, true}) {
    Simulation sim;
    Gossiper a(sim, "a", stored);
    Gossiper b(sim, "b", stored);
    b.only_dialer_starts = true;
    if (changed) {
      a.write("77");
      b.write("new");
    }
    const Connection& connection = connect(sim, a, b);
    sim.world.run_for(5s);
    EXPECT_EQ(a.contents, b.contents);
    const Traffic traffic = connection.traffic();
    std::cout << (changed ? "two changed logs: " : "no change: ")
              << traffic.bytes_sent + traffic.bytes_received << " bytes\n";
    EXPECT_LT(traffic.bytes_sent + traffic.bytes_received, changed ? 4000U : 1000U);

    a.write("5");
    sim.world.run_for(1s);
    EXPECT_EQ(b.contents["a/5"].size(), 2U) << "skipped logs stay live";
  }
}

TEST(GossipMesh, TwentyPeersReceiveEachEntryAboutOnce) {
  for (const std::size_t dials : {2U, 9U}) {
    Simulation sim(syncline::test::unit_seed());
    SCOPED_TRACE(sim.world.seed());
    std::vector<std::unique_ptr<Gossiper>> peers;
    for (int i = 0; i < 20; ++i)
      peers.push_back(std::make_unique<Gossiper>(sim, "p" + std::to_string(i)));
    for (std::size_t i = 0; i < 20; ++i)
      for (std::size_t k = 1; k <= dials; ++k)
        peers[i]->dial(*peers[(i + (dials == 2 ? k * k : k)) % 20]);
    constexpr std::size_t kEntries = 100;
    for (std::size_t i = 0; i < kEntries; ++i) {
      peers[sim.world.random().below(5) * 4]->write("log");
      sim.world.run_for(10ms);
    }
    sim.world.run_for(5s);
    std::uint64_t copies = 0;
    for (const auto& peer : peers) {
      EXPECT_EQ(peer->contents, peers[0]->contents);
      copies += peer->ebt.counters().entries_received;
    }
    const double per_peer = static_cast<double>(copies) / (kEntries * 19);
    std::cout << 2 * dials << " neighbours: " << per_peer << " copies per peer\n";
    EXPECT_LE(per_peer, 1.2);
  }
}

void run_faulty_mesh(std::uint64_t seed) {
  Simulation sim(seed);
  simulation::SeededRandom& random = sim.world.random();
  constexpr std::size_t kPeers = 5;
  std::vector<std::unique_ptr<Gossiper>> peers;
  const auto dial_from = [&](std::size_t i) {
    peers[i]->dial(*peers[(i + 1) % kPeers]);
    if (i % 2 == 0) peers[i]->dial(*peers[(i + 2) % kPeers]);
  };
  for (std::size_t i = 0; i < kPeers; ++i)
    peers.push_back(std::make_unique<Gossiper>(sim, "p" + std::to_string(i)));
  for (std::size_t i = 0; i < kPeers; ++i) dial_from(i);

  for (int step = 0; step < 40; ++step) {
    const std::size_t i = random.below(kPeers);
    simulation::Node& machine = peers[i]->machine;
    const simulation::Node& other = peers[(i + 1 + random.below(kPeers - 1)) % kPeers]->machine;
    if (random.chance(0.1)) {
      sim.network.part(
          machine, other,
          random.chance(0.5) ? simulation::Partition::kStall : simulation::Partition::kBreak);
    } else if (random.chance(0.1)) {
      sim.network.heal();
    } else if (random.chance(0.05)) {
      // A restart from a backup that has only the peer's own logs.
      LogContents own = peers[i]->contents;
      std::erase_if(own, [&](const auto& log) { return !log.first.starts_with(machine.name()); });
      peers[i].reset();
      peers[i] = std::make_unique<Gossiper>(sim, machine, std::move(own));
      dial_from(i);
    } else {
      peers[i]->write(std::to_string(random.below(2)));
    }
    sim.world.run_for(random.between(0ms, 300ms));
  }
  sim.network.heal();
  EXPECT_TRUE(sim.run_until([&] {
    return std::ranges::all_of(peers, [&](auto& it) { return it->contents == peers[0]->contents; });
  }));
}

TEST(GossipMesh, ConvergesAfterPartitionsAndRestoredBackups) {
  syncline::test::for_each_seed(2, run_faulty_mesh);
}

}  // namespace
}  // namespace syncline::ssb::test

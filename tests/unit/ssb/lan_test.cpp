// LAN discovery without a socket. tests/ssb/lan.mjs covers UDP.
#include "ssb/lan.hpp"

#include <set>
#include "unit/ssb/support.hpp"

namespace syncline::ssb::test {
namespace {

struct FakeBroadcast : transport::Broadcast {
  Result<void> open(std::uint16_t, Receiver given) override {
    receive = std::move(given);
    return {};
  }
  std::vector<Subnet> subnets() const override { return {{"10.0.0.1", ""}, {"10.1.0.1", ""}}; }
  void send(const Subnet&, ByteView datagram) override {
    const Announcement announcement = decode_announcement(sodium(), {}, datagram).value();
    announced.push_back(announcement.address.host);
    if (announcement.form == AnnouncementForm::kStock) ++stock;
    datagrams.emplace(datagram.begin(), datagram.end());
  }

  Receiver receive;
  std::vector<std::string> announced;
  std::set<Bytes> datagrams;
  int stock = 0;
};

struct LanDiscovery : testing::Test {
  Simulation sim;
  TestNode a{sim, "a"};
  TestNode b{sim, "b"};
  FakeBroadcast* broadcast = new FakeBroadcast;
  Lan lan{a.node, std::unique_ptr<transport::Broadcast>(broadcast)};
};

TEST_F(LanDiscovery, AWildcardIsAnnouncedOnEverySubnet) {
  ASSERT_TRUE(lan.start(Address{"0.0.0.0", 1, a.address.key}));
  EXPECT_EQ(broadcast->announced, (std::vector<std::string>{"10.0.0.1", "10.1.0.1"}));
}

TEST_F(LanDiscovery, NoTwoAnnouncementsAreAlikeUnlessAStockPeerIsHeard) {
  const auto hear_b = [&](AnnouncementForm form) {
    broadcast->receive(encode_announcement(sodium(), {}, keys_of("b"), {b.address, form}), "b");
  };
  ASSERT_TRUE(lan.start(Address{"10.0.0.1", 1, a.address.key}));
  hear_b(AnnouncementForm::kFresh);
  hear_b(AnnouncementForm::kStock);
  EXPECT_EQ(lan.discovered(), std::vector{b.address});
  sim.world.run_for(2 * tuning::kNeighbourTimeout);
  EXPECT_GT(broadcast->datagrams.size(), 5U);
  EXPECT_EQ(broadcast->datagrams.size(), broadcast->announced.size());
  EXPECT_EQ(broadcast->stock, 0);

  hear_b(AnnouncementForm::kStock);
  sim.world.run_for(tuning::kAnnounceInterval);
  EXPECT_EQ(broadcast->stock, 1);
}

TEST_F(LanDiscovery, LoopbackIsNotAnnounced) {
  ASSERT_TRUE(lan.start(Address{"127.0.0.1", 1, a.address.key}));
  EXPECT_TRUE(broadcast->announced.empty());
  EXPECT_TRUE(sim.logged.contains("not announcing 127.0.0.1:1"));
}

TEST_F(LanDiscovery, OnlyTheSignerIsDialedAndOnlyWhileItAnnounces) {
  ASSERT_TRUE(lan.start(std::nullopt));
  const Bytes genuine = encode_announcement(sodium(), {}, keys_of("b"), {b.address});
  broadcast->receive(genuine, "replayer");
  broadcast->receive(encode_announcement(sodium(), {}, keys_of("forger"), {b.address}), "b");
  broadcast->receive(encode_announcement(sodium(), kMainNetwork, keys_of("b"), {b.address}), "b");
  broadcast->receive(encode_announcement(sodium(), {}, keys_of("a"), {a.address}), "a");
  broadcast->receive(view_of("short"), "b");
  EXPECT_TRUE(lan.discovered().empty());

  broadcast->receive(genuine, "b");
  EXPECT_EQ(lan.discovered(), std::vector{b.address});
  EXPECT_TRUE(sim.run_until([&] { return a.connection_to(b) != nullptr; }));
  sim.world.run_for(2 * tuning::kNeighbourTimeout);
  EXPECT_TRUE(lan.discovered().empty());
}

}  // namespace
}  // namespace syncline::ssb::test

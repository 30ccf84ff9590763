// Three hubs on simulated NATS: routing, takeover, eviction, and random faults.
#include <gtest/gtest.h>

#include <array>
#include <deque>
#include <set>

#include "cluster/balancer.hpp"
#include "room/lists/list_entry.hpp"
#include "sim/hubs.hpp"
#include "sync/syncer.hpp"
#include "syncline/data_object.hpp"

// In a namespace of its own, because offline.hpp has another kBoard.
namespace syncline::sim::clustered {
namespace {

using room::testing::kAlice;
using room::testing::kBoard;
using room::testing::kBob;
using std::chrono::milliseconds;
using std::chrono::seconds;

/// Alice has created the board through hub 0. Bob is subscribed through hub 1.
class Cluster : public ::testing::Test, protected SimulatedHubs {
 protected:
  void SetUp() override {
    create(alice_, "open");
    ASSERT_TRUE(subscribe(bob_));
    alice_.set("a", 1);
    run();
    ASSERT_EQ(bob_.json(), R"({"a":1})");
  }
  void TearDown() override {
    if (HasFailure()) std::cout << "SYNCLINE_SEED=" << world.seed() << '\n';
  }

  BusClient& alice_ = client(0, kAlice);
  BusClient& bob_ = client(1, kBob);
};

TEST_F(Cluster, AnUpdateCrossesToAnotherHubOnceForAllItsSubscribers) {
  for (int i = 0; i < 20; ++i) ASSERT_TRUE(subscribe(client(1, kBob)));
  const std::uint64_t before = hub(0).total(&host::ClusterCounters::messages_forwarded);
  alice_.set("a", 2);
  run();
  EXPECT_EQ(hub(0).total(&host::ClusterCounters::messages_forwarded), before + 1);
  for (const BusClient& reader : hub(1).clients) EXPECT_EQ(reader.json(), R"({"a":2})");
  EXPECT_EQ(hub(1).room(kBoard), nullptr);
}

/// A further member, of which only the record exists.
class MixedCluster : public Cluster {
 protected:
  /// Renews the record for `time`. One of 0.7 has five capability bytes, and an older one has
  /// fewer.
  void renew(std::size_t capabilities, Duration time) {
    Bytes record = cluster::encode_hub({"old", 1, cluster::HubLoad{}});
    record.resize(record.size() - 5 + capabilities);
    for (; time > Duration{0}; time -= cluster::kRenewEvery) {
      broker_->append({cluster::kHubsStream, "old"}, record, {}, [](const auto&) {});
      world.run_for(cluster::kRenewEvery);
    }
  }
  std::uint64_t members() { return hub(0).parts[0].counters().hubs; }

  const std::unique_ptr<cluster::Broker> broker_ = nats.connect(world.add_node("old"), "old.0");
};

TEST_F(MixedCluster, OnlyARequestThatAHubOf07LacksWaitsForItsUpgrade) {
  const auto refusal = [&] {
    bob_.inbox.clear();
    bob_.send(kBoard, bus::Unknown{.type = 1000, .request = 7});
    run();
    return bob_.has<bus::Refused>() ? bob_.take_one<bus::Refused>().reason : "";
  };
  EXPECT_NE(refusal(), bus::kUpgrading);
  renew(5, 3 * cluster::kRenewEvery);
  EXPECT_EQ(members(), 4U);
  EXPECT_EQ(refusal(), bus::kUpgrading);
  bob_.set("b", 2);
  run();
  EXPECT_EQ(alice_.json(), R"({"a":1,"b":2})");
  world.run_for(kTakeover);
  EXPECT_NE(refusal(), bus::kUpgrading);
}

TEST_F(MixedCluster, AHubBefore07IsEvicted) {
  renew(4, cluster::kRenewEvery);
  world.run_for(2 * cluster::kRenewEvery);
  EXPECT_EQ(members(), 3U);
  std::optional<cluster::HubRecord> last;
  broker_->last({cluster::kHubsStream, "old"},
                [&](const auto& entry) { last = *cluster::decode_hub((*entry)->bytes); });
  run();
  EXPECT_EQ(last.value().threads, 0U);
}

TEST_F(MixedCluster, NoHubJoinsUntilOneBefore07HasStopped) {
  for (simulation::Node* const node : nodes) node->crash();
  renew(4, cluster::kRenewEvery);
  nodes[0]->restart();
  renew(4, 2 * cluster::kLease);
  EXPECT_NE(hub(0).hosts[0].rooms().writable().error().message().find("before 0.7"),
            std::string::npos);
  world.run_for(2 * kTakeover);
  ASSERT_TRUE(hub(0).ready());
  BusClient& reader = client(0, kBob);
  ASSERT_TRUE(subscribe(reader));
  EXPECT_EQ(reader.json(), R"({"a":1})");
}

TEST_F(Cluster, LostFramesAreRepeatedWithoutEndingSubscriptions) {
  nats.loss = 0.1;
  for (int i = 1; i <= 50; ++i) {
    bob_.set("b", i == 25 ? Value(std::string(2 * cluster::kChunkBytes, 'x')) : Value(i));
    world.run_for(milliseconds(20));
  }
  nats.loss = 0;
  world.run_for(seconds(10));
  EXPECT_EQ(alice_.json(), R"({"a":1,"b":50})");
  EXPECT_EQ(bob_.take_all<bus::Ack>().back().upto, 50U);
  EXPECT_FALSE(bob_.has<bus::Unsubscribed>());
}

TEST_F(Cluster, WritersOnAnyThreadArePausedWhileTheOwnerConfirmsNothing) {
  const room::Backlog& backlog = *hub(1).hosts.back().rooms().ports().backlog;
  const SharedBytes megabyte = share(Bytes(1 << 20));
  nats.cut = {nodes[0]};
  for (int i = 0; i < 25 && !backlog.full(); ++i) {
    bob_.send(kBoard, bus::Presence{.awareness = megabyte});
    world.run_for(milliseconds(50));
  }
  EXPECT_TRUE(backlog.full());
  nats.cut.clear();
  world.run_for(seconds(3));
  EXPECT_FALSE(backlog.full());
}

TEST_F(Cluster, AnotherHubTakesOverAfterACrashAndRepeatsOnlySafeRequests) {
  nodes[0]->crash();
  bob_.send(kBoard, bus::Read{.request = 7, .url = kBoard});
  bob_.send(kBoard, bus::Edit{.request = 8, .url = kBoard, .ops = {{"set", "/b", 2}}});
  world.run_for(cluster::kLease - seconds(2));
  EXPECT_EQ(hub(1).room(kBoard), nullptr) << "the lease has not ended";
  world.run_for(seconds(5));
  EXPECT_EQ(bob_.take_one<bus::Unsubscribed>().code, Code::kUnavailable);
  EXPECT_EQ(bob_.take_one<bus::ValueReply>().value, Value::object({{"a", 1}}));
  EXPECT_EQ(bob_.take_one<bus::Refused>().request, 8U);
  EXPECT_EQ(hub(1).total(&host::ClusterCounters::takeovers), 1U);
}

TEST_F(Cluster, TheSessionsOfADeadHubLeaveTheirRooms) {
  EXPECT_EQ(hub(0).room(kBoard)->members(), 2U);
  nodes[1]->crash();
  world.run_for(kTakeover);
  EXPECT_EQ(hub(0).room(kBoard)->members(), 1U);
}

TEST_F(Cluster, AnOwnerThatIsCutOffAcknowledgesNothingAndServesNoStaleRead) {
  alice_.inbox.clear();
  nats.cut = {nodes[0]};
  alice_.set("lost", true);
  world.run_for(kTakeover);
  ASSERT_TRUE(subscribe(bob_));
  bob_.set("b", 2);
  alice_.send(kBoard, bus::Read{.request = 7, .url = kBoard});
  run();
  EXPECT_TRUE(bob_.has<bus::Ack>());
  EXPECT_FALSE(hub(0).ready());
  EXPECT_FALSE(alice_.has<bus::ValueReply>());

  nats.cut.clear();
  world.run_for(seconds(5));
  EXPECT_TRUE(hub(0).ready());
  EXPECT_FALSE(alice_.has<bus::Ack>());
  EXPECT_EQ(alice_.take_one<bus::UpdateRefused>().code, Code::kUnavailable);
  EXPECT_EQ(alice_.take_one<bus::ValueReply>().value.find("lost"), nullptr);
  EXPECT_EQ(hub(0).room(kBoard), nullptr);
}

TEST_F(Cluster, AnElectionLongerThanTheLeaseEndsNoSubscription) {
  nats.quorum = false;
  world.run_for(seconds(5));
  bob_.set("b", 2);
  world.run_for(seconds(7));
  nats.quorum = true;
  world.run_for(seconds(5));
  EXPECT_EQ(alice_.json(), R"({"a":1,"b":2})");
  EXPECT_TRUE(bob_.has<bus::Ack>());
  EXPECT_FALSE(bob_.has<bus::Unsubscribed>() || alice_.has<bus::Unsubscribed>());
}

TEST_F(Cluster, WithoutAQuorumWritesAreAnswered503AndTheHubsRecover) {
  nats.quorum = false;
  bob_.send(kBoard, bus::Edit{.request = 8, .url = kBoard, .ops = {{"set", "/b", 2}}});
  world.run_for(seconds(30));
  EXPECT_EQ(bob_.take_one<bus::Refused>().code, Code::kUnavailable);
  EXPECT_FALSE(hub(0).ready() || hub(1).ready());
  nats.quorum = true;
  world.run_for(seconds(5));
  EXPECT_TRUE(subscribe(bob_));
}

TEST_F(Cluster, AStoppingHubHandsOverAtOnceAndItsLastRequestsSucceed) {
  std::size_t running = hub(0).hosts.size();
  for (host::Host& host : hub(0).hosts) host.shutdown([&] { --running; });
  bob_.send(kBoard, bus::Edit{.request = 8, .url = kBoard, .ops = {{"set", "/b", 2}}});
  ASSERT_TRUE(world.run_until([&] { return running == 0; }, seconds(3)));
  nodes[0]->stop();
  run();
  EXPECT_EQ(bob_.take_one<bus::Done>().request, 8U);
  EXPECT_TRUE(subscribe(bob_));
  EXPECT_EQ(bob_.json(), R"({"a":1,"b":2})");
}

TEST_F(Cluster, ASubdocumentFollowsItsParentToANewOwner) {
  const std::string book = "comm://example.org/book";
  const std::string page = "yjs://local/page";
  // Hub 1 owns the page, because a client of it was there first.
  BusClient& early = client(1, kAlice);
  early.send(page, bus::Subscribe{.request = 1, .url = page, .create_open = true});
  BusClient& author = client(0, kAlice);
  create(author, "private", book);
  author.update(author.make([](crdt::Map data) { data.set("p", crdt::Subdoc{.guid = "page"}); }),
                false, book);
  run();
  BusClient& guest = client(2, kBob);
  EXPECT_FALSE(subscribe(guest, page));
  author.send(book, bus::Invite{.request = 101, .url = book, .identity = kBob});
  run();
  EXPECT_TRUE(subscribe(guest, page));

  nodes[0]->crash();
  world.run_for(kTakeover);
  client(2, kAlice).send(book, bus::Kick{.request = 1, .url = book, .identity = kBob});
  run();
  EXPECT_EQ(guest.take_one<bus::Unsubscribed>().code, Code::kDenied);
}

TEST_F(Cluster, AnInvitationThatADyingHubStoredButNeverAnnouncedArrives) {
  bob_.send(std::string(bus::kRooms), bus::Hello{});
  run();
  nats.cut = {nodes[1]};
  alice_.send(kBoard, bus::Invite{.request = 7, .url = kBoard, .identity = kBob});
  run();
  ASSERT_TRUE(alice_.has<bus::Done>());
  nodes[0]->crash();
  nats.cut.clear();
  world.run_for(kTakeover + seconds(3));
  EXPECT_EQ(bob_.take_one<bus::Invitation>().url, kBoard);
}

TEST_F(Cluster, AListEndsAlthoughAHubDies) {
  nodes[2]->crash();
  bob_.send(std::string(bus::kRooms), bus::List{.request = 7});
  world.run_for(kTakeover);
  EXPECT_EQ(bob_.take_one<bus::Entries>().entries.size(), 1U);
}

TEST_F(Cluster, AnIdleObjectIsForgottenAndReopenedWithoutANewClaim) {
  alice_.leave();
  bob_.leave();
  world.run_for(4 * cluster::kRouteIdle);
  EXPECT_EQ(hub(0).total(&host::ClusterCounters::objects_owned), 0U);
  EXPECT_TRUE(subscribe(bob_));
  EXPECT_EQ(hub(0).total(&host::ClusterCounters::objects_owned), 1U);
  EXPECT_EQ(hub(0).total(&host::ClusterCounters::takeovers), 0U);
}

// ---- full storage, missing streams and blank claims ----

TEST_F(Cluster, FullStorageStopsOnlyTheWritingOfContent) {
  const std::string large = "comm://example.org/large";
  BusClient& filler = client(2, kAlice);
  create(filler, "open", large);
  nats.bytes_max = 4'000'000;
  world.run_for(2 * cluster::kStatisticsAge);
  const auto add = [&](int i) {
    // A snapshot would compress a repeated letter to nothing.
    Value::Binary noise(100'000);
    for (auto& byte : noise) byte = static_cast<std::uint8_t>(world.random().next());
    filler.inbox.clear();
    filler.send(large, bus::Edit{.request = 8,
                                 .url = large,
                                 .ops = {{"set", "/" + std::to_string(i), Value(noise)}}});
    run();
    return filler.has<bus::Done>();
  };
  for (int i = 0; add(i);) ASSERT_LT(++i, 50);
  // The other hubs must leave the reserve alone.
  for (int i = 0; i < 30; ++i) {
    bob_.send(kBoard,
              bus::Edit{.request = 8,
                        .url = kBoard,
                        .ops = {{"set", "/" + std::to_string(i), std::string(100'000, 'x')}}});
    world.run_for(seconds(1));
  }
  for (std::size_t i = 0; i < kHubs; ++i) {
    EXPECT_NE(hub(i).hosts[0].rooms().writable().error().message().find("is full"),
              std::string::npos);
    EXPECT_EQ(hub(i).parts[0].counters().hubs, kHubs);
  }

  // A takeover and a restart need the reserve.
  nodes[0]->crash();
  nodes[0]->restart();
  world.run_for(kTakeover);
  BusClient& reader = client(0, kBob);
  ASSERT_TRUE(subscribe(reader));
  EXPECT_NE(reader.json().find(R"("a":1)"), std::string::npos);

  filler.inbox.clear();
  filler.send(large, bus::Delete{.request = 9, .url = large});
  world.run_for(2 * cluster::kStreamCheckEvery);
  EXPECT_TRUE(filler.has<bus::Done>());
  for (std::size_t i = 0; i < kHubs; ++i) EXPECT_TRUE(hub(i).ready());
  reader.set("c", 3);
  run();
  EXPECT_TRUE(reader.has<bus::Ack>());
}

TEST_F(Cluster, AHubIsNotReadyWhileAStreamIsMissing) {
  nats.missing = {"log3"};
  world.run_for(2 * cluster::kStreamCheckEvery);
  EXPECT_EQ(hub(1).hosts[0].rooms().writable().error().message(), "log3 is missing");
  nats.missing.clear();
  world.run_for(2 * cluster::kStreamCheckEvery);
  EXPECT_TRUE(hub(1).ready());
}

TEST_F(Cluster, ARoomThatWasNeverWrittenLeavesNothingBehind) {
  const std::string url = "yjs://local/looked-at";
  const auto open = [&](std::size_t i) -> BusClient& {
    BusClient& visitor = client(i, kAlice, true);
    visitor.send(url, bus::Subscribe{.request = 1, .url = url, .create_open = true});
    run();
    EXPECT_TRUE(visitor.has<bus::Subscribed>());
    return visitor;
  };
  const Nats::Entries& log = nats.entries(cluster::ObjectTopics(Nats::digest(url)).log);
  for (BusClient* const visitor : {&open(0), &open(1)}) visitor->send(url, bus::Unsubscribe{});
  EXPECT_EQ(log.size(), 1U);
  world.run_for(4 * cluster::kRouteIdle);
  EXPECT_TRUE(log.empty());

  // A write may meet the removal of the claim before it.
  BusClient& writer = open(2);
  const std::uint64_t claim = log.begin()->first;
  writer.update(writer.make([](crdt::Map data) { data.set("a", Value(1)); }), false, url);
  run();
  nats.entries(cluster::ObjectTopics(Nats::digest(url)).log).erase(claim);
  nodes[2]->crash();
  world.run_for(kTakeover);
  EXPECT_EQ(open(1).json(), R"({"a":1})");
}

// ---- moves ----

TEST(Balancer, ANewHubGetsItsShareInBatchesWithinAMinute) {
  for (const std::size_t load : {std::size_t{6}, std::size_t{100}, std::size_t{100'000}}) {
    std::array<std::size_t, 3> loads{load, load, 0};
    for (Duration time{0}; time < seconds(50); time += cluster::kMoveEvery) {
      const std::array<std::size_t, 3> reported = loads;
      for (std::size_t i = 0; i < 2; ++i) {
        cluster::View view;
        view.self = "self";
        view.hubs = {{"old", 1}, {"new", 1}};
        view.loads = {{"old", {reported[1 - i], false}}, {"new", {reported[2], true}}};
        const auto batch = cluster::next_move_batch(view, loads[i]);
        if (!batch) continue;
        EXPECT_LE(batch->objects, std::max<std::size_t>(2, load / 20));
        loads[i] -= batch->objects;
        loads[2] += batch->objects;
        view.loads.erase("old");
        EXPECT_FALSE(cluster::next_move_batch(view, load))
            << "a hub of an earlier release is a member";
      }
    }
    EXPECT_GE(loads[2] * 100, load * 2 / 3 * 80);
    EXPECT_LE(loads[2], load * 2 / 3);
  }
}

TEST(ClusterMoves, ARestartedHubTakesItsShareAndNoRequestFails) {
  constexpr std::size_t kObjects = 30;
  SimulatedHubs hubs;
  hubs.world.run_for(cluster::kNewHubTime);
  const auto url_of = [](std::size_t i) { return "comm://example.org/" + std::to_string(i); };
  for (std::size_t i = 0; i < kObjects; ++i)
    hubs.create(hubs.client(i % 2, kAlice), "open", url_of(i));
  EXPECT_EQ(hubs.hub(2).total(&host::ClusterCounters::objects_owned), 0U) << "it is no longer new";
  hubs.nodes[2]->crash();
  hubs.nodes[2]->restart();

  const std::array editors{&hubs.client(0, kBob), &hubs.client(1, kBob), &hubs.client(2, kBob)};
  bus::RequestId request = 0;
  for (int round = 0; round < 240; ++round) {
    for (std::size_t i = 0; i < kObjects; ++i) {
      ++request;
      editors[hubs.world.random().below(kHubs)]->send(
          url_of(i), bus::Edit{.request = request,
                               .url = url_of(i),
                               .ops = {{"set", "/" + std::to_string(round), 1}}});
      hubs.world.run_for(milliseconds(8));
    }
  }
  hubs.run();
  std::size_t done = 0;
  for (BusClient* const editor : editors) done += editor->take_all<bus::Done>().size();
  EXPECT_EQ(done, request) << "SYNCLINE_SEED=" << hubs.world.seed();
  EXPECT_NEAR(static_cast<double>(hubs.hub(2).total(&host::ClusterCounters::objects_owned)), 10, 2);
  for (std::size_t i = 0; i < kObjects; ++i) {
    editors[0]->send(url_of(i), bus::Read{.request = 1, .url = url_of(i)});
    hubs.run();
    EXPECT_EQ(editors[0]->take_one<bus::ValueReply>().value.members().size(), 240U);
  }
}

TEST(ClusterMoves, BulkRequestsThroughOneHubSpreadTheObjectsThatHaveNoOwner) {
  constexpr std::size_t kObjects = 90;
  const auto url_of = [](std::size_t i) { return "comm://example.org/" + std::to_string(i); };
  const std::vector<std::function<bus::Body(std::string)>> requests{
      [](std::string url) { return bus::Maintain{.request = 1, .url = url, .op = "usage"}; },
      [](std::string url) { return bus::SetSchema{.request = 1, .url = url}; },
      [](std::string url) { return bus::Describe{.request = 1, .url = url}; },
      [](std::string url) {
        return bus::Inspect{.request = 1,
                            .url = url,
                            .op = room::kListEntryOp,
                            .arguments = Value::array({"/title"})};
      }};
  for (const auto& request : requests) {
    SimulatedHubs hubs;
    hubs.world.run_for(cluster::kNewHubTime);
    BusClient& author = hubs.client(2, kAlice);
    for (std::size_t i = 0; i < kObjects; ++i) hubs.create(author, "open", url_of(i));
    hubs.nodes[2]->crash();
    hubs.nodes[2]->restart();
    hubs.world.run_for(kTakeover + cluster::kNewHubTime);

    BusClient& admin = hubs.client(0, kAlice);
    for (std::size_t i = 0; i < kObjects; ++i) admin.send(url_of(i), request(url_of(i)));
    hubs.world.run_for(seconds(3));
    SCOPED_TRACE(std::string(bus::name_of(request(""))) + ", " + std::to_string(hubs.world.seed()));
    EXPECT_EQ(admin.take_all<bus::ValueReply>().size(), kObjects);
    for (std::size_t hub = 0; hub < kHubs; ++hub)
      EXPECT_NEAR(static_cast<double>(hubs.hub(hub).total(&host::ClusterCounters::objects_owned)),
                  30, 15);
  }
}

// ---- random faults ----

constexpr const char* kLedger = "comm://example.org/ledger";

/// A real client behind a load balancer. It appends to the board through its replica, and edits the
/// ledger, of which no client has a copy that could repair a loss.
class Writer final : private transport::Connector {
 public:
  Writer(SimulatedHubs& hubs, const std::string& name)
      : node_(hubs.world.add_node(name)),
        connector_(hubs.network.connector(node_)),
        syncer(node_, node_, node_.random(), *this,
               {.link = {.url = "ws://hub", .identity = "hyperty://a/" + name, .token = {}}}) {}

  void write() {
    const std::string key = node_.name() + '-' + std::to_string(++written);
    (*board)["list"].push_back(key);
    // Some are large, so that the ledger is folded.
    const Value value = node_.random().chance(0.03) ? Value(std::string(100'000, 'x')) : Value(1);
    syncer.calls().edit(kLedger, {}, {{"set", "/" + key, value}}, [this, key](const auto& stored) {
      if (stored.ok()) acknowledged.push_back(key);
    });
  }

 private:
  Handle connect(
      const std::string&, const std::string& subprotocol,
      std::function<void(Result<std::unique_ptr<transport::Connection>>)> done) override {
    const std::string hub = std::to_string(node_.random().below(kHubs));
    return connector_->connect("ws://hub" + hub + ":1/sync", subprotocol, std::move(done));
  }

  simulation::Node& node_;
  const std::unique_ptr<transport::Connector> connector_;

 public:
  std::vector<std::string> acknowledged;
  std::size_t written = 0;
  sync::Syncer syncer;
  std::optional<DataObject> board;
};

template <typename T, typename Start>
T await(SimulatedHubs& hubs, Start start) {
  std::optional<Result<T>> result;
  start([&result](Result<T> answer) { result.emplace(std::move(answer)); });
  SYNCLINE_CHECK(hubs.world.run_until([&] { return result.has_value(); }, seconds(120)), "timeout");
  return std::move(*result).take_or_throw();
}

/// Starts a fault, and returns what ends it.
std::function<void()> start_fault(SimulatedHubs& hubs) {
  simulation::Node* const victim = hubs.nodes[hubs.world.random().below(kHubs)];
  switch (hubs.world.random().below(4)) {
    case 0:
      victim->crash();
      return [victim] { victim->restart(); };
    case 1:
      hubs.nats.cut = {victim};
      return [&hubs] { hubs.nats.cut.clear(); };
    case 2:
      hubs.nats.quorum = false;
      return [&hubs] { hubs.nats.quorum = true; };
    default:
      hubs.nats.loss = hubs.nats.lateness = 0.2;
      return [&hubs] { hubs.nats.loss = hubs.nats.lateness = 0; };
  }
}

/// With `moves`, hubs hand the two objects to each other all the time.
void run_random_faults(std::uint64_t seed, bool moves) {
  using Object = sync::Object;
  SimulatedHubs hubs(seed);
  std::deque<Writer> writers;
  for (const char* const name : {"a", "b", "c"}) writers.emplace_back(hubs, name);
  sync::Syncer& first = writers.front().syncer;
  await<Object>(hubs, [&](auto done) {
    first.copies().create(kBoard, Value::object({{"list", Value::array()}}), {.access = "open"},
                          done);
  });
  hubs.create(hubs.client(0, kAlice), "open", kLedger);
  for (Writer& writer : writers)
    writer.board.emplace(
        await<Object>(hubs, [&](auto done) { writer.syncer.copies().subscribe(kBoard, done); }));

  simulation::SeededRandom& random = hubs.world.random();
  const auto write_for = [&](Duration time) {
    for (const Duration end = hubs.world.now() + time; hubs.world.now() < end;) {
      writers[random.below(writers.size())].write();
      if (moves && random.chance(0.3)) hubs.move_objects(random.below(kHubs), random.below(kHubs));
      // Faults often begin while a write is on its way.
      hubs.world.run_for(random.between({}, random.chance(0.5) ? milliseconds(20) : seconds(3)));
    }
  };
  for (int faults = 0; faults < 4; ++faults) {
    write_for(random.between(seconds(2), seconds(10)));
    const auto heal = start_fault(hubs);
    write_for(random.between(seconds(1), seconds(25)));
    heal();
  }
  hubs.world.run_for(seconds(60));

  const Value ledger =
      await<Value>(hubs, [&](auto done) { first.calls().read(kLedger, {}, done); });
  const Value board = await<Value>(hubs, [&](auto done) { first.calls().read(kBoard, {}, done); });
  std::size_t written = 0;
  std::size_t acknowledged = 0;
  for (const Writer& writer : writers) {
    written += writer.written;
    acknowledged += writer.acknowledged.size();
    EXPECT_EQ(writer.board->get(), board);
    for (const std::string& key : writer.acknowledged) EXPECT_NE(ledger.find(key), nullptr) << key;
  }
  std::set<std::string> distinct;
  for (const Value& item : board.find("list")->items()) distinct.insert(item.string());
  EXPECT_GT(acknowledged, 0U);
  EXPECT_EQ(distinct.size(), written);
  EXPECT_EQ(board.find("list")->items().size(), written);
  for (std::size_t i = 0; i < kHubs; ++i) EXPECT_TRUE(hubs.hub(i).ready());
}

TEST(ClusterFaults, NoAcknowledgedWriteIsLostOrAppliedTwice) {
  test::for_each_sim_seed({.seconds = 10, .cost = 4},
                          [](std::uint64_t seed) { run_random_faults(seed, false); });
}

TEST(ClusterFaults, NorWhileObjectsMove) {
  test::for_each_sim_seed({.seconds = 10, .cost = 4},
                          [](std::uint64_t seed) { run_random_faults(seed, true); });
}

}  // namespace
}  // namespace syncline::sim::clustered

// Three hubs of a cluster on simulated NATS.
#pragma once

#include <array>
#include <deque>

#include "cluster/node.hpp"
#include "host/host.hpp"
#include "sim/nats.hpp"
#include "simulation/mailbox.hpp"
#include "simulation/network.hpp"
#include "support/seeds.hpp"
#include "unit/room/support.hpp"

namespace syncline::sim {

using BusClient = room::testing::Session;

inline constexpr std::size_t kHubs = 3;
/// Long enough for a dead hub to be evicted.
inline constexpr Duration kTakeover = cluster::kLease + std::chrono::seconds(3);

/// A hub with one or two threads.
struct Member {
  Member(simulation::Node& node, Nats& nats, simulation::Network& network,
         stored::MemoryBudget* memory) {
    std::vector<Executor*> executors(1 + node.random().below(2));
    for (Executor*& executor : executors) executor = &mailboxes.emplace_back(node);
    const auto group = std::make_shared<host::ShardGroup>(executors);
    const std::string process = cluster::draw_process_name(node.random());
    for (std::size_t shard = 0; shard < group->size(); ++shard) {
      const cluster::Endpoint where{process, shard};
      cluster::Node& part =
          parts.emplace_back(node, node, nats.connect(node, where.inbox()), where);
      hosts.emplace_back(
          node, node, node.random(), part.storage(),
          host::HostOptions{.cluster = &part, .group = group, .shard = shard, .memory = memory});
    }
    listening = network.listen(
        node, node.name() + ":1", [this, &node](simulation::Arrival arrival) -> Result<void> {
          hosts[node.random().below(hosts.size())].accept(std::move(arrival.connection));
          return {};
        });
  }

  template <typename Counter>
  std::uint64_t total(Counter counter) const {
    std::uint64_t sum = 0;
    for (const cluster::Node& part : parts) sum += part.counters().*counter;
    return sum;
  }
  const room::Room* room(const std::string& url) {
    return hosts[hosts[0].bus().shard_of(url)].rooms().find(url);
  }
  bool ready() const { return hosts[0].rooms().writable().ok(); }

  std::deque<simulation::Mailbox> mailboxes;
  std::deque<cluster::Node> parts;
  std::deque<host::Host> hosts;
  std::deque<BusClient> clients;
  Handle listening;
};

class SimulatedHubs {
 public:
  explicit SimulatedHubs(std::uint64_t seed = test::unit_seed()) : world(seed) {
    for (std::size_t i = 0; i < kHubs; ++i) {
      nodes[i] = &world.add_node("hub" + std::to_string(i));
      nodes[i]->start([this, i](simulation::Node& node) {
        const auto member = std::make_shared<Member>(node, nats, network, memory);
        members_[i] = member;
        return member;
      });
    }
    world.run_for(std::chrono::seconds(5));
  }
  ~SimulatedHubs() {
    for (const auto& node : world.nodes()) node->crash();
  }

  Member& hub(std::size_t i) { return *members_[i].lock(); }
  void run() { world.run_for(std::chrono::milliseconds(900)); }

  /// A session on the bus of hub `i`.
  BusClient& client(std::size_t i, const char* identity, bool plain = false) {
    bus::Bus& bus = hub(i).hosts.back().bus();
    ++clients_;
    return hub(i).clients.emplace_back(bus, bus.local_address("test", clients_), identity, clients_,
                                       plain);
  }
  void create(BusClient& owner, const char* access,
              const std::string& url = room::testing::kBoard) {
    owner.send(url, bus::Create{.request = 100, .url = url, .access = access});
    run();
    owner.take_one<bus::Created>();
  }
  bool subscribe(BusClient& reader, const std::string& url = room::testing::kBoard) {
    reader.inbox.clear();
    reader.sequence = 0;
    reader.subscribe(url);
    run();
    return reader.has<bus::Subscribed>();
  }

  /// Makes hub `from` hand all its objects to hub `to`, if both run.
  void move_objects(std::size_t from, std::size_t to) {
    if (from == to || members_[from].expired() || members_[to].expired()) return;
    for (cluster::Node& part : hub(from).parts) part.move_objects(hub(to).parts[0].hub_id(), 100);
  }

  simulation::World world;
  Nats& nats = world.add<Nats>(world);
  simulation::Network& network = world.add<simulation::Network>(world);
  std::array<simulation::Node*, kHubs> nodes{};
  /// Of the hubs that start from now on.
  stored::MemoryBudget* memory = nullptr;

 private:
  std::array<std::weak_ptr<Member>, kHubs> members_;
  std::uint64_t clients_ = 0;
};

}  // namespace syncline::sim

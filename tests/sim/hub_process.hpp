// The hub's process, as every simulation runs it.
#pragma once

#include <deque>
#include <iterator>
#include <list>
#include <memory>
#include <vector>

#include "host/host.hpp"
#include "simulation/disk.hpp"
#include "simulation/mailbox.hpp"
#include "simulation/network.hpp"
#include "simulation/world.hpp"

namespace syncline::sim {

inline constexpr const char* kHub = "hub:4455";

/// Has one to three shards, and puts each connection on any of them. The numbers are drawn at each
/// start, so objects change their shard.
struct HubProcess {
  HubProcess(simulation::Node& node, simulation::Disk& disk, simulation::Network& network,
             stored::MemoryBudget* memory = nullptr)
      : storage(disk.open()) {
    std::vector<Executor*> executors(1 + node.random().below(3));
    for (Executor*& executor : executors) executor = &mailboxes.emplace_back(node);
    const auto group = std::make_shared<host::ShardGroup>(executors);
    for (std::size_t shard = 0; shard < group->size(); ++shard)
      hosts.emplace_back(node, node, node.random(), *storage,
                         host::HostOptions{.group = group, .shard = shard, .memory = memory});
    listening =
        network.listen(node, kHub, [this, &node](simulation::Arrival arrival) -> Result<void> {
          const auto shard = static_cast<std::ptrdiff_t>(node.random().below(hosts.size()));
          std::next(hosts.begin(), shard)->accept(std::move(arrival.connection));
          return {};
        });
  }

  std::size_t sessions() const {
    std::size_t count = 0;
    for (const host::Host& host : hosts) count += host.sessions();
    return count;
  }
  std::size_t objects_loaded() const {
    std::size_t count = 0;
    for (const host::Host& host : hosts) count += host.rooms().loaded();
    return count;
  }

  std::unique_ptr<storage::Storage> storage;
  std::deque<simulation::Mailbox> mailboxes;
  /// A deque would keep room for one more host, which would count as the hub's memory.
  std::list<host::Host> hosts;
  Handle listening;
};

}  // namespace syncline::sim

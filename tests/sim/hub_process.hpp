// The hub's process, as every simulation runs it.
#pragma once

#include <memory>

#include "host/host.hpp"
#include "simulation/disk.hpp"
#include "simulation/network.hpp"
#include "simulation/world.hpp"

namespace syncline::sim {

inline constexpr const char* kHub = "hub:4455";

struct HubProcess {
  HubProcess(simulation::Node& node, simulation::Disk& disk, simulation::Network& network)
      : storage(disk.open()), host(node, node, node.random(), *storage) {
    listening = network.listen(node, kHub, [this](simulation::Arrival arrival) -> Result<void> {
      host.accept(std::move(arrival.connection));
      return {};
    });
  }
  std::unique_ptr<storage::Storage> storage;
  host::Host host;
  Handle listening;
};

}  // namespace syncline::sim

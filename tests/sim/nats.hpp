// NATS as the simulator has it: streams that never lose an entry, behind a network that delays and
// loses requests and replies, and replicas that lag.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cluster/broker.hpp"
#include "simulation/world.hpp"

namespace syncline::sim {

/// `Nats& nats = world.add<Nats>(world)`.
class Nats {
 public:
  explicit Nats(simulation::World& world) : world_(world) {}

  /// A broker for a process on `node`.
  std::unique_ptr<cluster::Broker> connect(simulation::Node& node, const std::string& inbox);

  static std::string digest(std::string_view text);
  /// The entries of one key, by sequence.
  using Entries = std::map<std::uint64_t, Bytes>;
  Entries& entries(const cluster::Topic& topic) { return streams_[topic.stream].keys[topic.key]; }

  /// The chance that one message is lost, and that a request takes seconds to arrive.
  double loss = 0;
  double lateness = 0;
  /// Nodes that reach no server.
  std::set<const simulation::Node*> cut;
  /// Without it streams do not answer, but messages between hubs still pass.
  bool quorum = true;
  /// Whether the log streams reject appends.
  bool full = false;
  /// The limit of all streams together. Crossing it stops real servers for good, and the test.
  std::optional<std::size_t> bytes_max;
  std::size_t bytes_stored() const;
  /// Streams that were deleted.
  std::set<std::string> missing;
  /// If it returns true for an append, that append stays in the network until release_held().
  std::function<bool(const cluster::Topic&)> holds;
  void release_held();

 private:
  class Client;
  struct Stream {
    bool latest_only = false;
    std::uint64_t last = 0;
    std::map<std::string, Entries> keys;
    std::map<std::string, std::uint64_t> ids;
  };

  static std::size_t bytes_in(const Stream& stream);
  Result<std::uint64_t> append(const cluster::Topic& topic, const Bytes& bytes,
                               const cluster::AppendOptions& options);
  std::vector<cluster::StreamEntry> select(const cluster::Topic& topic, std::uint64_t from);
  /// Runs `arrive` after a delay, unless the message is lost.
  void carry(const simulation::Node& node, std::function<void()> arrive);

  simulation::World& world_;
  std::map<std::string, Stream> streams_;
  std::map<std::string, Client*> inboxes_;
  std::vector<std::function<void()>> held_;
};

}  // namespace syncline::sim

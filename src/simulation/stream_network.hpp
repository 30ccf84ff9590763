// Byte streams over the simulated network, for protocols that run on TCP without WebSocket.
#pragma once

#include <memory>

#include "simulation/network.hpp"
#include "transport/stream.hpp"

namespace syncline::simulation {

/// The sockets of a process on `node`. Delays, partitions and crashes are those of `network`, whose
/// links must not lose, repeat or reorder messages. An address is any NAME:PORT. Pausing a stream
/// delays its input, but does not slow the sender down.
class StreamNetwork final : public transport::Network {
 public:
  StreamNetwork(simulation::Network& network, Node& node)
      : network_(network), node_(node), connector_(network.connector(node)) {}

  Result<std::unique_ptr<transport::Listener>> listen(
      const std::string& address,
      std::function<void(std::unique_ptr<transport::Stream>)> on_accept) override;
  Handle connect(const std::string& address,
                 std::function<void(Result<std::unique_ptr<transport::Stream>>)> done) override;

 private:
  simulation::Network& network_;
  Node& node_;
  const std::unique_ptr<transport::Connector> connector_;
};

}  // namespace syncline::simulation

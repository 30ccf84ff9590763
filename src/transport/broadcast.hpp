// Datagrams to every machine on the local networks. adapters/asio implements them with UDP.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"

namespace syncline::transport {

/// One port, shared with the other programs of this machine. Thread: its executor.
class Broadcast {
 public:
  /// One IPv4 network of this machine.
  struct Subnet {
    std::string own_host;
    std::string broadcast_host;
  };
  /// Must not destroy the Broadcast.
  using Receiver = std::function<void(ByteView datagram, const std::string& sender_host)>;

  virtual ~Broadcast() = default;
  /// Receives on `port` until destroyed, including its own datagrams. Error: kUnavailable.
  /// REQUIRES: called once.
  virtual Result<void> open(std::uint16_t port, Receiver receiver) = 0;
  /// The networks that are up now.
  virtual std::vector<Subnet> subnets() const = 0;
  /// Sends to the opened port of every machine in `subnet`. The datagram may be lost.
  virtual void send(const Subnet& subnet, ByteView datagram) = 0;
};

}  // namespace syncline::transport

// The names of hubs and their threads.
#pragma once

#include <cstddef>
#include <string>
#include <utility>

#include "bus/message.hpp"

namespace syncline::cluster {

/// One thread of one hub. A hub's id is "PROCESS-N": a random name, and the number of its attempt
/// to join. A hub that was evicted joins again under a new id.
struct Endpoint {
  std::string hub;
  std::size_t shard = 0;

  /// The inbox of that thread's broker. It stays the same for the life of the process.
  std::string inbox() const;

  friend bool operator==(const Endpoint&, const Endpoint&) = default;
  friend auto operator<=>(const Endpoint&, const Endpoint&) = default;
};

/// "@HUB:SHARD/ADDRESS": `address` on another hub, reached through `endpoint`.
bus::Address remote_address(const Endpoint& endpoint, const bus::Address& address);
/// The inverse. REQUIRES: bus::is_remote(address).
std::pair<Endpoint, bus::Address> split_remote(const bus::Address& address);

}  // namespace syncline::cluster

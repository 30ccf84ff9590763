// The bus's connection to the other hubs of a cluster.
#pragma once

#include <vector>

#include "bus/message.hpp"

namespace syncline::bus {

/// Whether `address` is on another hub. Such an address belongs to every shard.
inline bool is_remote(const Address& address) { return address.starts_with('@'); }

/// Thread: the executor of its bus.
class Gateway {
 public:
  virtual ~Gateway() = default;

  /// Called for each message to one address of this shard, or of another hub. Returns true if the
  /// gateway has taken the message; otherwise the bus delivers it.
  virtual bool take(Message& message) = 0;
  /// Sends `message` to its recipients on other hubs, and removes those from it.
  virtual void take_recipients(Message& message) = 0;
  /// The addresses of the room tables of all other hubs.
  virtual std::vector<Address> remote_tables() const = 0;
};

}  // namespace syncline::bus

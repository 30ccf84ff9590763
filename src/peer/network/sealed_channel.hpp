// SealedChannel: carries presence and events through relays, signed and encrypted with the object's
// key. On a relay, it passes them on.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <set>

#include "peer/network/links.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class SealedChannel {
 public:
  /// Gets a Presence or an Event, and the member that has signed it.
  using Receiver = std::function<void(const PublicKey& sender, const Message&)>;

  SealedChannel(Context& context, Objects& objects, Links& links, Receiver receiver);

  /// Does nothing without a relay, or if all members are connected directly.
  void send(const Object& object, const Message& message);

 private:
  void receive(const PublicKey& neighbour, const Sealed& sealed);
  void forward(const PublicKey& from, const Object& object, const Sealed& sealed);
  void open(const Object& object, const Sealed& sealed);

  Context& context_;
  Objects& objects_;
  Links& links_;
  const Receiver receiver_;
  /// Stamps are microseconds since 1970, and grow with each message of a sender.
  std::uint64_t stamp_ = 0;
  std::map<std::pair<ObjectId, PublicKey>, std::uint64_t> stamps_;
  std::set<Hash> forwarded_;
  std::deque<Hash> forwarded_order_;
};

}  // namespace syncline::peer

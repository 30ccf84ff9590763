// Introduction: hands a grant to relays and members that do not know this peer yet.
//
// They would reject its connection, so it connects with the founder's key, which they know.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "peer/network/messages.hpp"
#include "ssb/node.hpp"

namespace syncline::peer {

/// Must not be destroyed inside `done`. Thread: the node's executor.
class Introduction {
 public:
  /// Calls `done` in a later turn, once each address has read `grant`, has failed or has timed out.
  Introduction(const ssb::Node& own_node, const ssb::KeyPair& founder,
               const std::vector<ssb::Address>& addresses, Entries grant,
               std::function<void()> done);

 private:
  void send(ssb::Connection& connection);
  void finish(const PublicKey& key);

  ssb::Node node_;
  const Entries grant_;
  std::function<void()> done_;
  /// The dials and calls that are open, by the other side's key.
  std::multimap<PublicKey, Handle> open_;
  std::vector<std::unique_ptr<ssb::Channel>> channels_;
  Handle watching_;
  Handle timer_;
};

}  // namespace syncline::peer

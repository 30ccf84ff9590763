// Reception: lets a peer that has lost its store recognize the members of its objects.
//
// An unknown peer may connect as a guest, and is asked for its objects. It learns nothing. If one
// of them is this peer's, its control entries prove who the members are, and the guest connects
// again as one of them.
#pragma once

#include <list>
#include <map>
#include <memory>

#include "peer/network/links.hpp"

namespace syncline::peer {

/// Thread: the node's executor.
class Reception {
 public:
  Reception(Context& context, Objects& objects, ssb::Node& node);

  /// False for a while after the peer has brought nothing.
  bool accepts_guest(const PublicKey& key) const;
  /// Asks all unknown peers again when they next connect. Returns whether there are any.
  bool forget_strangers();

 private:
  struct Visit {
    ssb::Connection& connection;
    std::unique_ptr<ssb::Channel> channel;
    /// A call that is answered after all that was requested before it.
    Handle barrier = {};
    /// The first acceptable object that the guest has announced.
    std::string url = {};
  };
  using Visits = std::list<Visit>;

  void begin(ssb::Connection& connection, std::unique_ptr<ssb::Channel> channel);
  void receive(Visit& visit, ByteView bytes);
  void await_answers(Visit& visit);

  Context& context_;
  Objects& objects_;
  Visits visits_;
  /// When each stranger's last visit ended.
  std::map<PublicKey, Duration> strangers_;
  Handle serving_;
};

}  // namespace syncline::peer

// Peers: carries bus messages between one thread and the threads of other hubs.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "base/callback_scope.hpp"
#include "cluster/broker.hpp"
#include "cluster/calls.hpp"
#include "cluster/endpoint.hpp"
#include "cluster/link.hpp"
#include "cluster/membership.hpp"
#include "room/ports.hpp"

namespace syncline::cluster {

/// Thread: the executor of its ports.
class Peers {
 public:
  /// The references must outlive it. `on_record` takes what announce() of another hub has sent.
  Peers(const room::Ports& ports, Broker& broker, std::function<void(const HubRecord&)> on_record);
  ~Peers();

  /// Ends the links to the hubs that are gone; all links if this hub's id has changed. Returns the
  /// messages that clean up after them, which the caller must send on the bus.
  std::vector<bus::Message> set_view(std::shared_ptr<const View> view);

  /// Sends `message`, whose recipients are addresses on that hub. The messages of one turn share a
  /// frame.
  void send(const Endpoint& to, const bus::Message& message);
  /// Tells `hub` of a change of membership before its next poll would. The message may be lost.
  void announce(const std::string& hub, const HubRecord& record);

  /// `on_moved` is told when `former` turns out not to own `url`.
  using OnMoved = std::function<void(const std::string& url, const Endpoint& former)>;
  void set_on_moved(OnMoved on_moved) { on_moved_ = std::move(on_moved); }

  /// Call it every kTick. Returns the hubs whose links have stalled.
  std::set<std::string> tick();
  /// Whether a session of this hub has something open at `url`, which `owner` owns.
  bool uses(const Endpoint& owner, const std::string& url) const;
  /// Whether every message was confirmed.
  bool drained() const;

  std::uint64_t messages_sent() const { return messages_sent_; }
  std::uint64_t frames_sent() const { return frames_sent_; }

 private:
  struct Peer {
    Peer(const room::Ports& ports, Link::Transmit transmit)
        : link(ports.clock, *ports.backlog, std::move(transmit)) {}

    Link link;
    Calls outgoing;
    Calls incoming;
  };

  /// Null if there can be no link to `endpoint`.
  Peer* peer_at(const Endpoint& endpoint);
  void transmit(const Endpoint& to, const LinkFrame& frame);
  void receive(ByteView bytes);
  void deliver(const Endpoint& from, Peer& peer, bus::Message message);

  const room::Ports& ports_;
  Broker& broker_;
  const std::function<void(const HubRecord&)> on_record_;
  OnMoved on_moved_;
  std::shared_ptr<const View> view_ = std::make_shared<View>();
  std::map<Endpoint, Peer> peers_;
  std::set<Endpoint> unflushed_;
  std::uint64_t messages_sent_ = 0;
  std::uint64_t frames_sent_ = 0;
  CallbackScope scope_;
};

}  // namespace syncline::cluster

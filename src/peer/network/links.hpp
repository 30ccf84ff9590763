// Links: the control stream to each connected Syncline peer, and what that peer may be sent.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "peer/network/messages.hpp"
#include "peer/objects.hpp"
#include "peer/settings.hpp"
#include "ssb/node.hpp"

namespace syncline::peer {

inline constexpr const char* kControlMethod = "syncline.control";

/// Each callback may be empty.
struct LinkEvents {
  /// The neighbour has said hello.
  std::function<void(const PublicKey&)> on_open = {};
  std::function<void(const PublicKey&, const Message&)> on_message = {};
  std::function<void(const PublicKey&)> on_drained = {};
  std::function<void(const PublicKey&)> on_closed = {};
};

/// Thread: the node's executor.
class Links {
 public:
  /// `trusted`: the keys that are offered all objects if they say that they are relays.
  Links(Context& context, Objects& objects, const Settings& settings, ssb::Node& node,
        std::set<PublicKey> trusted);

  /// The callbacks must stay valid while tasks run.
  void watch(LinkEvents events) { watchers_.push_back(std::move(events)); }

  /// The neighbours that have said hello.
  std::vector<PublicKey> neighbours() const;
  bool is_open(const PublicKey& neighbour) const { return find(neighbour) != nullptr; }
  bool awaits_hello(const PublicKey& key) const { return links_.contains(key) && !is_open(key); }
  bool is_relay(const PublicKey& neighbour) const;
  /// The neighbour's instance; empty if it speaks only version 1 of the stream.
  std::optional<Instance> instance_of(const PublicKey& neighbour) const;
  bool is_current(const PublicKey& neighbour) const { return instance_of(neighbour).has_value(); }
  /// Whether it speaks version 3.
  bool carries_files(const PublicKey& neighbour) const;
  /// Whether it speaks version 4.
  bool carries_children(const PublicKey& neighbour) const;
  /// The traffic of its current connection.
  std::uint64_t bytes_received(const PublicKey& neighbour) const;
  bool congested(const PublicKey& neighbour) const;
  /// Does nothing if the link is not open.
  void send(const PublicKey& neighbour, const Message& message);

  /// Whether that key is offered the object if it is a relay.
  bool trusts(const PublicKey& relay, const Object& object) const;
  /// Whether `neighbour` may learn of the object and get its entries.
  bool offers(const PublicKey& neighbour, const Object& object) const;
  /// Whether `neighbour` is worth asking for the object's entries.
  bool may_hold(const PublicKey& neighbour, const Object& object) const;

 private:
  struct Link {
    std::unique_ptr<ssb::Channel> channel;
    std::optional<Hello> hello = {};
    /// The dialer learns from the other side's hello which version to use in its own.
    bool dialed = false;
  };

  const Link* find(const PublicKey& neighbour) const;
  void attach(const PublicKey& neighbour, Link link);
  void greet(ssb::Channel& channel, double version) const;
  void receive(const PublicKey& neighbour, ByteView bytes);
  void close(const PublicKey& neighbour);

  Context& context_;
  Objects& objects_;
  const Settings& settings_;
  ssb::Node& node_;
  const std::set<PublicKey> trusted_;
  const Instance instance_;
  std::map<PublicKey, Link> links_;
  std::vector<LinkEvents> watchers_;
  Handle serving_;
  Handle watching_;
};

}  // namespace syncline::peer

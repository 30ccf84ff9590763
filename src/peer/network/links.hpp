// Links: the control stream to each connected Syncline peer, and what that peer may be sent.
//
// A peer of a release before 0.7 gets no hello, and causes a warning. But a Reception and an
// Introduction begin with a hello without a version too. Their next message shows that they are
// *visits*, which exchange only control entries.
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
  bool awaits_hello(const PublicKey& key) const;
  bool is_relay(const PublicKey& neighbour) const;
  /// The instance in the neighbour's hello.
  std::optional<Instance> instance_of(const PublicKey& neighbour) const;
  bool is_visit(const PublicKey& neighbour) const;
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
    /// The dialer sends its hello second.
    bool dialed = false;
    bool is_open = false;
    /// Set once the neighbour has shown a lower version. It warns, unless a visit begins first.
    Handle outdated = {};
  };

  const Link* find(const PublicKey& neighbour) const;
  void attach(const PublicKey& neighbour, Link link);
  void greet(ssb::Channel& channel) const;
  void note_outdated(const PublicKey& neighbour, Link& link);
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

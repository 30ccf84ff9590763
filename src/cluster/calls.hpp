// Calls: what the callers on one hub have open at the rooms and tables of another, so that both
// sides can clean up when the other hub is gone.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/executor.hpp"
#include "bus/message.hpp"
#include "stored/head.hpp"

namespace syncline::cluster {

/// The `rule` of a rejection by a hub that does not own the object. A method's handler can choose
/// a reason, but no rule.
inline constexpr const char* kNotOwnerRule = "cluster:not_owner";

/// Value type. The addresses of callers are those on their own hub.
class Calls {
 public:
  /// Notes a message to a room or table. Other messages are ignored.
  void add_request(const bus::Message& message, Duration now);
  /// Notes a message from a room or table. Other messages are ignored.
  void add_reply(const bus::Message& message);
  /// If `reply` rejects a request because its hub is stopping, keeps the request for that hub's
  /// successor and returns true.
  bool defer(const bus::Message& reply);
  /// If `reply` says that the called hub does not own the object, returns the request, which the
  /// caller must route again.
  std::optional<bus::Message> misrouted(const bus::Message& reply);

  /// Whether a subscription to `url`, or a request to it, is open.
  bool uses(const std::string& url) const { return objects_.contains(url); }
  /// Forgets the subdocuments that were named before `time`.
  void forget_namings(Duration time);

  /// The messages to send when the called hub is gone. They end the subscriptions, repeat the
  /// requests that are safe to repeat, and reject the others.
  std::vector<bus::Message> after_callee_loss() const;
  /// The messages to send when the calling hub is gone. They remove its sessions from the rooms,
  /// and its watchers from `table`.
  std::vector<bus::Message> after_caller_loss(const bus::Address& table) const;

 private:
  struct Request {
    bus::Message message;
    /// The room is known not to have applied it.
    bool deferred = false;
  };
  struct Caller {
    bool subscribed = false;
    std::vector<Request> requests;
  };

  Caller* find(const std::string& url, const bus::Address& session);
  void remove_if_done(const std::string& url, const bus::Address& session);

  /// By URL, then session.
  std::map<std::string, std::map<bus::Address, Caller>> objects_;
  /// By the watching table and the parent.
  std::map<std::pair<bus::Address, stored::Origin>, bus::Message> watches_;
  /// These have no reply, so recent ones are repeated.
  std::deque<std::pair<Duration, bus::Message>> namings_;
  std::set<std::uint64_t> listings_;
};

}  // namespace syncline::cluster

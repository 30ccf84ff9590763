// Talks: the ephemeral channels of one syncer, by the URLs of their objects.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>

#include "sync/host_clock.hpp"
#include "sync/talk.hpp"

namespace syncline::sync {

/// Thread: its syncer's executor.
class Talks {
 public:
  /// Both must outlive this.
  Talks(ReplicaContext& context, const Clock& clock) : context_(context), clock_(clock) {}

  /// Returns the talk of an object. A new one starts on `channel`, which may be 0.
  Talk& get(const std::string& url, bus::Channel channel);
  void follow(const std::string& url, bus::Channel channel);
  void on_down();
  /// Moves the handlers, listeners and presence of an object to its new URL.
  void rename(const std::string& from, const std::string& to);
  /// Drops the talk of an object that has ended, once it is idle.
  void forget(const std::string& url);
  /// Passes on an event, a presence or a call.
  void deliver(const std::string& url, const bus::Body& body, const HostClock& host_clock);

 private:
  ReplicaContext& context_;
  const Clock& clock_;
  std::map<std::string, std::shared_ptr<Talk>> talks_;
  /// Those that were still in use when their object ended.
  std::set<std::string> left_talks_;
};

}  // namespace syncline::sync

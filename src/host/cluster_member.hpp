// What a host needs to know of the cluster that it belongs to. src/cluster implements it; only the
// command links that layer.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

#include "room/counters.hpp"
#include "storage/storage.hpp"
#include "syncline/handle.hpp"

namespace syncline::host {

class Host;

/// The figures of one thread.
struct ClusterCounters {
  /// Live hubs, including this one; 0 while it is not a member.
  std::size_t hubs = 0;
  std::size_t objects_owned = 0;
  /// Objects that were claimed from a hub that had stopped or died.
  std::uint64_t takeovers = 0;
  /// Objects that were handed to a new hub.
  std::uint64_t moves = 0;
  /// Bus messages sent to other hubs, and the NATS messages that carried or confirmed them.
  std::uint64_t messages_forwarded = 0;
  std::uint64_t frames_sent = 0;
  /// From the first attempt of a JetStream append to its acknowledgement.
  room::Durations appends;
};

/// One thread's part of a hub in a cluster. Thread: the host's executor.
class ClusterMember {
 public:
  virtual ~ClusterMember() = default;

  /// The storage that the host must use.
  virtual storage::Storage& storage() = 0;
  /// Routes the messages of `host` until the handle ends.
  virtual Handle attach(Host& host) = 0;
  /// Gives up this hub's objects, then calls `done` in a later turn. REQUIRES: called on every
  /// shard, after all rooms have closed.
  virtual void leave(std::function<void()> done) = 0;
  /// Takes over the object if it has no live owner, then tells whether this hub owns it.
  /// REQUIRES: `url` belongs to this shard.
  virtual void claim(const std::string& url, std::function<void(Result<bool>)> done) = 0;
  virtual ClusterCounters counters() const = 0;
};

}  // namespace syncline::host

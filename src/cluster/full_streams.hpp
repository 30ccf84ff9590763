// FullStreams: remembers the streams that reject appends, and probes them until they have space. A
// load balancer sends no writes to a hub that is not ready, so no client would find that out.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "base/callback_scope.hpp"
#include "cluster/broker.hpp"
#include "cluster/tuning.hpp"

namespace syncline::cluster {

/// Thread: the executor of its broker.
class FullStreams {
 public:
  /// `broker` must outlive it.
  explicit FullStreams(Broker& broker) : broker_(broker) {}

  /// Notes that `stream` has rejected an entry of `bytes`.
  void add(const std::string& stream, std::size_t bytes, const Error& error) {
    full_.try_emplace(stream, Full{bytes, error});
  }

  Result<void> status() const {
    return full_.empty() ? Result<void>() : full_.begin()->second.error;
  }

  /// Tries an entry of the rejected size in each such stream, at most once a second.
  void probe(Duration now) {
    if (full_.empty() || now < probe_at_) return;
    probe_at_ = now + kRenewEvery;
    for (const auto& [stream, full] : full_) {
      const Topic topic{stream, "probe"};
      broker_.append(topic, Bytes(full.bytes), {},
                     scope_.bind([this, topic](const Result<std::uint64_t>& stored) {
                       if (!stored.ok()) return;
                       full_.erase(topic.stream);
                       broker_.purge(topic, *stored + 1, [](const Result<void>&) {});
                     }));
    }
  }

 private:
  struct Full {
    std::size_t bytes;
    Error error;
  };

  Broker& broker_;
  std::map<std::string, Full> full_;
  Duration probe_at_{0};
  CallbackScope scope_;
};

}  // namespace syncline::cluster

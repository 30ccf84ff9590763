// StreamWatch: reads the sizes of the streams, and notices one that was deleted or has stopped
// answering. Leases use only one stream, so they would not show that.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/callback_scope.hpp"
#include "cluster/broker.hpp"

namespace syncline::cluster {

/// By the name of the stream.
using StreamUsages = std::map<std::string, StreamUsage>;

/// One for each hub. Thread: the executor of its broker.
class StreamWatch {
 public:
  /// `on_checked` is called after each round. A stream that did not answer has its earlier usage.
  /// The references must outlive the watch.
  StreamWatch(const Clock& clock, Broker& broker,
              std::function<void(const StreamUsages&)> on_checked);

  /// Call it every kTick.
  void tick(bool is_member);
  /// Starts a round, unless one is running.
  void check();
  /// Fails if a stream is missing, or has failed for longer than an election takes.
  Result<void> status() const;

 private:
  struct Watched {
    StreamSpec spec;
    std::optional<Error> failure = {};
    /// When the failure begins to count.
    Duration counts_from{0};
  };

  void checked(Watched& stream, const Result<StreamUsage>& usage);

  const Clock& clock_;
  Broker& broker_;
  const std::function<void(const StreamUsages&)> on_checked_;
  std::vector<Watched> streams_;
  StreamUsages usages_;
  std::size_t unanswered_ = 0;
  Duration check_at_{0};
  CallbackScope scope_;
};

}  // namespace syncline::cluster

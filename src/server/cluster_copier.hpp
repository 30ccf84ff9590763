// ClusterCopier: a connection to a cluster that is not a member of it, for backups and restores.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "adapters/nats/nats_broker.hpp"
#include "cluster/cluster_storage.hpp"
#include "syncline/runtime.hpp"

namespace syncline::server {

/// How long a copy waits for NATS. Unlike a hub, it has no lease to keep and no client that waits.
inline constexpr Duration kCopyPatience = std::chrono::minutes(1);

/// Its calls block, and run the executor meanwhile. Thread: one.
class ClusterCopier {
 public:
  /// Throws Error if it cannot connect.
  explicit ClusterCopier(const adapters::NatsOptions& nats);

  adapters::PollExecutor& executor() { return executor_; }
  cluster::Streams& streams() { return streams_; }
  storage::Storage& storage() { return storage_; }

  /// Calls `start` with a callback, and returns what that gets.
  template <typename T, typename Start>
  Result<T> await(Start start) {
    std::optional<Result<T>> result;
    start([&result](Result<T> answer) { result.emplace(std::move(answer)); });
    executor_.run_until([&] { return result.has_value(); }, Duration::max());
    return *std::move(result);
  }

  /// Like await(), for a call of the broker, which `start` gets too. Repeats the call while NATS
  /// leaves it unanswered, for up to kCopyPatience.
  template <typename T, typename Start>
  Result<T> ask(Start start) {
    const Duration deadline = executor_.now() + kCopyPatience;
    for (;;) {
      const std::uint64_t unanswered = broker_.unanswered();
      Result<T> result = await<T>([&](auto done) { start(broker_, done); });
      if (result.ok() || broker_.unanswered() == unanswered || executor_.now() >= deadline)
        return result;
      executor_.run_until([] { return false; }, cluster::kRetryDelay);
    }
  }

  /// These two throw Error.
  std::vector<storage::ListEntry> list(std::size_t limit);
  std::optional<cluster::StreamEntry> last(const cluster::Topic& topic);

  /// Waits until another copy may start, and returns the callback that ends it.
  Result<cluster::Done<void>> begin_copy();
  /// Waits until at most `left` copies run, or none after a failure.
  Result<void> wait_for_copies(std::size_t left);

 private:
  adapters::PollExecutor executor_;
  adapters::SystemRandom random_;
  /// It has no lease, so any hub takes its objects over at once.
  const cluster::Endpoint self_;
  adapters::NatsBroker broker_;
  cluster::Streams streams_{executor_, executor_, broker_, self_.inbox(), kCopyPatience};
  cluster::ClusterStorage storage_{
      streams_, {.is_alive = [](const std::string&, const auto& done) { done(false); }}};
  std::size_t copies_ = 0;
  Result<void> outcome_;
};

/// Whether the target may have a part of the object, from an interrupted restore.
enum class Existing { kNone, kDiscard };
/// Stores the object `url` in `target`. Calls `done` in a later turn.
void store_object(storage::Storage& target, const std::string& url, storage::Stored stored,
                  Existing existing, const cluster::Done<void>& done);

}  // namespace syncline::server

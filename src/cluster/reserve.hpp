// Reserve: stops content short of every storage limit, so that leases, takeovers and deletions go
// on. See docs/internals/decisions/0080-a-reserve-in-nats.md.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <utility>

#include "base/callback_scope.hpp"
#include "cluster/stream_watch.hpp"
#include "cluster/streams.hpp"

namespace syncline::cluster {

/// One for each hub. Thread: the executor of its broker.
class Reserve {
 public:
  /// Gets the bytes that all hubs together may still write, or why they may write none.
  using OnSpace = std::function<void(const Result<std::uint64_t>&)>;

  /// The references must outlive it.
  Reserve(const Clock& clock, Broker& broker, OnSpace on_space)
      : clock_(clock), broker_(broker), on_space_(std::move(on_space)) {}

  /// Takes the current sizes of the streams. Calls `on_space`, unless the first measurement of the
  /// free space has yet to end.
  void update(const StreamUsages& usages);
  bool measured() const { return measurements_ > 0; }
  /// Fails while only the reserve is left.
  Result<void> status() const;
  /// For all hubs together. REQUIRES: measured().
  FileSpace file_space() const;

 private:
  struct Sample {
    Duration time;
    std::uint64_t bytes;
  };

  void measure();
  void estimate_limit(std::optional<std::uint64_t> free);
  /// `limit_`, if it applies.
  std::optional<std::uint64_t> shared_limit() const;
  Result<std::uint64_t> space() const;

  const Clock& clock_;
  Broker& broker_;
  const OnSpace on_space_;
  StreamUsages usages_;
  /// The size of all streams during the last kPurgedBytesAge, oldest first.
  std::deque<Sample> totals_;
  /// What all streams together may hold; nullopt if that is not known.
  std::optional<std::uint64_t> limit_;
  int measurements_ = 0;
  bool measuring_ = false;
  Duration measured_at_{0};
  CallbackScope scope_;
};

}  // namespace syncline::cluster

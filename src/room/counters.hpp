// Counters: what the rooms of a host have done since it began, for whoever watches over it. They
// name no object and nobody.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/executor.hpp"

namespace syncline::room {

/// How often something took up to so long.
class Durations {
 public:
  /// In seconds; what took longer is counted behind the last.
  static constexpr std::array kBounds = {0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025,
                                         0.05,   0.1,   0.25,   0.5,   1.0,  2.5};

  void add(Duration taken) {
    const double seconds = std::chrono::duration<double>(taken).count();
    std::size_t bucket = 0;
    while (bucket < kBounds.size() && seconds > kBounds[bucket]) ++bucket;
    ++counts_[bucket];
    sum_ += seconds;
  }

  /// One a bound, and one for the rest.
  const auto& counts() const { return counts_; }
  double sum() const { return sum_; }

 private:
  std::array<std::uint64_t, kBounds.size() + 1> counts_{};
  double sum_ = 0;
};

struct Counters {
  /// `bytes`: of what somebody wrote and others are sent; 0: nothing of that.
  void took(std::size_t bytes) {
    if (bytes > 0) ++updates;
    update_bytes += bytes;
  }

  /// Counts the answer to a request or update that failed with `reason`.
  void rejected(std::string_view reason) {
    if (reason == "memory") ++memory_refusals;
  }

  /// What somebody wrote and others were sent.
  std::uint64_t updates = 0;
  std::uint64_t update_bytes = 0;
  /// Refused, in whole or in part, and told so.
  std::uint64_t updates_refused = 0;
  /// What a plain Yjs client had written where it may not, and said again when it came: left out
  /// without a word, since it would say it for ever (docs/internals/write-path.md).
  std::uint64_t updates_left_out = 0;
  /// From a decision to its being durable.
  Durations stored;
  /// Decisions that the storage could not take: nothing of them holds.
  std::uint64_t not_stored = 0;
  std::uint64_t compactions = 0;
  /// Stored objects whose rules were evaluated for a list.
  std::uint64_t list_examined = 0;
  /// From a query's request to its first answer, or its error.
  Durations queries;
  /// The objects that queries have tested, by where they found the values.
  std::uint64_t tested_cached = 0;
  std::uint64_t tested_stored = 0;
  std::uint64_t tested_read = 0;
  /// Loaded objects at kNearlyFullPercent of the size limit or more.
  std::uint64_t objects_nearly_full = 0;
  std::uint64_t memory_refusals = 0;
  std::uint64_t damaged_loads = 0;
};

}  // namespace syncline::room

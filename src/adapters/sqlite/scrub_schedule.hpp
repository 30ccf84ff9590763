// When the writer next removes erased data that the database's files still hold.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>
#include <utility>

#include "adapters/sqlite/tuning.hpp"
#include "storage/storage.hpp"

namespace syncline::adapters {

/// Gathers requests, so that many erasures share one scrub. Value type.
class ScrubSchedule {
 public:
  using Time = std::chrono::steady_clock::time_point;

  /// Nullopt if no scrub is wanted.
  std::optional<Time> due() const { return due_; }

  void add(storage::Scrub wanted, Time now) {
    wanted_ = std::max(wanted_, wanted);
    if (!due_) due_ = last_ ? std::max(now, *last_ + kScrubInterval) : now;
  }
  /// Returns all that was asked for. What then fails has to be added again.
  storage::Scrub take(Time now) {
    due_.reset();
    last_ = now;
    return std::exchange(wanted_, storage::Scrub::kContent);
  }

 private:
  std::optional<Time> due_;
  std::optional<Time> last_;
  storage::Scrub wanted_ = storage::Scrub::kContent;
};

}  // namespace syncline::adapters

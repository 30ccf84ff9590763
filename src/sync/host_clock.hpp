// HostClock: bounds on the host's clock, so that deadlines do not depend on the local time of day.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>

#include "base/executor.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {

/// Local times are those of Clock::now(), and the host's are milliseconds since 1970. Value type.
class HostClock {
 public:
  /// The host's clock showed `host_ms` at some moment between `asked` and `answered`.
  void add_reading(std::uint64_t host_ms, Duration asked, Duration answered) {
    const Duration shown = std::chrono::milliseconds(std::min(host_ms, kHostMsMax));
    Offset next{shown - answered, shown - asked + std::chrono::milliseconds(1), answered};
    if (offset_) {
      const Duration drift = (answered - offset_->read_at) / tuning::kClockDriftDivisor;
      const Offset both{std::max(next.least, offset_->least - drift),
                        std::min(next.most, offset_->most + drift), answered};
      // Otherwise the host's clock was set, or this machine slept.
      if (both.least <= both.most) next = both;
    }
    offset_ = next;
  }

  bool is_outdated(Duration now) const {
    return offset_ && now - offset_->read_at >= tuning::kClockReadingAge;
  }
  /// These two return 0 without a reading.
  std::uint64_t earliest_at(Duration local) const {
    return offset_ ? to_ms(local + offset_->least) : 0;
  }
  std::uint64_t latest_at(Duration local) const {
    return offset_ ? to_ms(local + offset_->most) : 0;
  }

 private:
  /// In the year 2109. A larger one could overflow a Duration.
  static constexpr std::uint64_t kHostMsMax = std::uint64_t{1} << 42;

  /// The host's time minus the local one.
  struct Offset {
    Duration least;
    Duration most;
    Duration read_at;
  };

  static std::uint64_t to_ms(Duration time) {
    const std::int64_t count = std::chrono::floor<std::chrono::milliseconds>(time).count();
    return static_cast<std::uint64_t>(std::max<std::int64_t>(count, 1));
  }

  std::optional<Offset> offset_;
};

}  // namespace syncline::sync

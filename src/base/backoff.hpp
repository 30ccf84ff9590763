// Exponential back-off.
#pragma once

#include <algorithm>

#include "base/executor.hpp"

namespace syncline {

/// Returns `first` doubled once for each of the earlier `failures`, but at most `most`.
constexpr Duration backoff_delay(unsigned failures, Duration first, Duration most) {
  for (; failures > 0 && first < most; --failures) first *= 2;
  return std::min(first, most);
}

/// Returns a random delay from half of `delay` up to all of it.
inline Duration with_jitter(Duration delay, Random& random) {
  const Duration half = delay / 2;
  const std::uint64_t jitter = random.next() % static_cast<std::uint64_t>(half.count());
  return half + Duration(static_cast<Duration::rep>(jitter));
}

/// Counts consecutive failures. Value type.
class Backoff {
 public:
  constexpr Backoff(Duration first, Duration most) : first_(first), most_(most) {}

  /// Counts a failure, and returns the delay before the next attempt.
  constexpr Duration next() { return backoff_delay(failures_++, first_, most_); }
  constexpr void reset() { failures_ = 0; }
  constexpr unsigned failures() const { return failures_; }

 private:
  Duration first_;
  Duration most_;
  unsigned failures_ = 0;
};

}  // namespace syncline

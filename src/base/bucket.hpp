// A token bucket for a Rate. Its whole state is the time at which it is full again.
#pragma once

#include <algorithm>
#include <cstdint>

#include "base/executor.hpp"
#include "base/rate.hpp"

namespace syncline {

/// Keeps the arithmetic far from overflow.
inline constexpr Duration kDebtMax = std::chrono::hours(24 * 365);

/// The time in which `rate` refills `amount`.
inline Duration refill_time(const Rate& rate, std::uint64_t amount) {
  if (rate.limit == 0) return Duration{0};
  const double nanoseconds = static_cast<double>(Duration(rate.period).count()) *
                             static_cast<double>(amount) / static_cast<double>(rate.limit);
  return Duration(
      static_cast<Duration::rep>(std::min(nanoseconds, static_cast<double>(kDebtMax.count()))));
}

inline void take_from_bucket(Duration& full_at, const Rate& rate, std::uint64_t amount,
                             Duration now) {
  if (const Duration time = refill_time(rate, amount); time > Duration{0})
    full_at = std::min(std::max(full_at, now) + time, now + kDebtMax);
}

/// The time until the bucket has one token; not above zero if it has.
inline Duration wait_for_bucket(Duration full_at, const Rate& rate, Duration now) {
  return full_at + refill_time(rate, 1) - rate.period - now;
}

}  // namespace syncline

// Rate: a limit for an amount per time.
#pragma once

#include <chrono>
#include <cstdint>

namespace syncline {

/// `limit` at once, and `limit` per `period` in the long run.
struct Rate {
  /// 0: no limit.
  std::uint64_t limit = 0;
  std::chrono::seconds period{0};

  friend bool operator==(const Rate&, const Rate&) = default;
};

}  // namespace syncline

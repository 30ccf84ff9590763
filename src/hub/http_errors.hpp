// HttpErrors: counts a hub's responses with the statuses 400 to 599.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>

namespace syncline::hub {

/// Thread: any.
class HttpErrors {
 public:
  /// Ignores other statuses.
  void count(int status) {
    const auto index = static_cast<std::size_t>(status - kFirst);
    if (index < counts_.size()) counts_[index].fetch_add(1, std::memory_order_relaxed);
  }

  /// The statuses that have occurred, and how often.
  std::map<int, std::uint64_t> totals() const {
    std::map<int, std::uint64_t> totals;
    for (int status = kFirst; const std::atomic<std::uint64_t>& count : counts_) {
      if (count > 0) totals.emplace(status, count);
      ++status;
    }
    return totals;
  }

 private:
  static constexpr int kFirst = 400;

  std::array<std::atomic<std::uint64_t>, 200> counts_{};
};

}  // namespace syncline::hub

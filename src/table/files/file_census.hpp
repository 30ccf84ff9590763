// FileCensus: counts the complete files of a storage, for the metrics.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/callback_scope.hpp"
#include "room/ports.hpp"

namespace syncline::table {

struct FileTotals {
  std::uint64_t files = 0;
  std::uint64_t bytes = 0;
};

/// One per hub. Identity. Thread: the executor of its ports.
class FileCensus {
 public:
  explicit FileCensus(room::Ports ports) : ports_(std::move(ports)) {}

  /// Counts again, unless the last count is recent. Calls `done`, possibly at once, and within
  /// kCensusWait even if the storage does not answer.
  void refresh(std::function<void()> done);
  /// The last complete count, if there is one.
  const std::optional<FileTotals>& totals() const { return totals_; }

 private:
  /// `pause`: what the pages up to `after` have earned of kCensusPausePerPage.
  void count(const std::string& after, FileTotals sum, Duration pause);
  void answer();

  const room::Ports ports_;
  std::optional<FileTotals> totals_;
  bool is_counting_ = false;
  Duration due_{};
  std::vector<std::function<void()>> waiting_;
  Handle timeout_;
  CallbackScope scope_;
};

}  // namespace syncline::table

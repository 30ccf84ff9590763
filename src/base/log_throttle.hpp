// Limits log lines that clients can cause, so that a client in a loop cannot fill the log.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>

#include "base/executor.hpp"

namespace syncline::log {

/// Logs each distinct cause once a minute, and at most kLinesMax causes in that time. Reports the
/// number of omitted lines when the minute ends. Thread: its executor.
class Throttle {
 public:
  static constexpr Duration kPeriod = std::chrono::minutes(1);
  static constexpr std::size_t kLinesMax = 50;

  /// `part` names the source of the lines, as for log::write().
  Throttle(Executor& executor, std::string part) : executor_(executor), part_(std::move(part)) {}

  /// Writes `line`, unless a line with the same `cause` was written in this period.
  void warning(std::string_view cause, std::string_view line);

 private:
  void end_period();

  Executor& executor_;
  const std::string part_;
  std::set<std::string, std::less<>> causes_;
  std::size_t omitted_ = 0;
  Handle period_;
};

}  // namespace syncline::log

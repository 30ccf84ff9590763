// Logs why requests are rejected, at a rate that clients cannot raise.
#pragma once

#include <cstddef>
#include <set>
#include <string>

#include "base/executor.hpp"
#include "syncline/error.hpp"
#include "transport/http.hpp"

namespace syncline::hub {

/// Logs each distinct cause once per tuning::kRejectionLogPeriod, and at most
/// tuning::kRejectionLogLinesMax causes. Reports the number of omitted lines when the period ends.
/// Thread: its executor.
class RejectionLog {
 public:
  explicit RejectionLog(Executor& executor) : executor_(executor) {}

  /// Logs the request's method, path and peer, but not its query or headers, which may hold a
  /// token.
  void add(const transport::Request& request, const Error& why);

 private:
  void end_period();

  Executor& executor_;
  std::set<std::string> causes_;
  std::size_t omitted_ = 0;
  Handle period_;
};

}  // namespace syncline::hub

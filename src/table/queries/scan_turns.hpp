// ScanTurns: lets each identity run one slice of a scan at a time, so that a caller with many
// queries takes no more of the hub than a caller with one.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <string>

#include "base/executor.hpp"

namespace syncline::table {

/// Identity. REQUIRES: outlives its handles. Thread: the executor.
class ScanTurns {
 public:
  explicit ScanTurns(Executor& executor) : executor_(executor) {}

  /// Posts `run` once the earlier handles of `identity` have ended. `run` must guard its own state.
  Handle take(const std::string& identity, std::function<void()> run);

 private:
  Executor& executor_;
  /// The first of each queue has the turn.
  std::map<std::string, std::list<std::function<void()>>> queues_;
};

}  // namespace syncline::table

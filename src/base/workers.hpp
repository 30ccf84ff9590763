// The interface for running long computations away from an executor.
#pragma once

#include <functional>

#include "base/executor.hpp"

namespace syncline {

/// Thread: any.
class Workers {
 public:
  virtual ~Workers() = default;
  /// Runs `job` on another thread and destroys it there. Then runs `done`, unless it is empty, as a
  /// task of `executor`. Ending the handle cancels both; if `job` is running, it waits for `job` to
  /// return. `done` may end the handle. REQUIRES: the handle is ended under `executor`, and `job`
  /// does not enter `executor`.
  virtual Handle run(Executor& executor, std::function<void()> job, std::function<void()> done) = 0;
};

/// Calls `workers->run()`. If `workers` is null, runs `job` and `done` as one task of `executor`,
/// which keeps a simulation deterministic.
Handle run_job(Workers* workers, Executor& executor, std::function<void()> job,
               std::function<void()> done);

}  // namespace syncline

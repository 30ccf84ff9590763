// JobQueue: runs one job of a room at a time on a worker, and holds back the room's other work
// meanwhile. The job therefore has the document to itself, and only this object waits.
#pragma once

#include <cstddef>
#include <functional>

#include "base/fifo.hpp"
#include "room/ports.hpp"

namespace syncline::room {

/// Identity. Thread: the room's executor.
class JobQueue {
 public:
  /// `ports` must outlive the queue.
  explicit JobQueue(const Ports& ports) : ports_(ports) {}
  /// Waits for a running job, and drops the deferred tasks.
  ~JobQueue();
  JobQueue(const JobQueue&) = delete;
  JobQueue& operator=(const JobQueue&) = delete;

  bool running() const { return static_cast<bool>(job_); }
  /// Whether a task may run now without overtaking a job or a deferred task.
  bool free() const { return !running() && deferred_.empty(); }

  /// Runs `job` on a worker, then `done` on the executor. `done` may destroy the queue. REQUIRES:
  /// !running().
  void start(std::function<void()> job, std::function<void()> done);
  /// Queues `task`, which holds `bytes` of a client's input. They count in the host's backlog, so
  /// that sessions stop reading before the queue fills the memory.
  void defer(std::function<void()> task, std::size_t bytes);
  /// Runs deferred tasks in order, until none is left or one starts a job.
  void run_deferred();

 private:
  struct Deferred {
    std::function<void()> task;
    std::size_t bytes = 0;
  };

  const Ports& ports_;
  Fifo<Deferred> deferred_;
  Handle job_;
};

}  // namespace syncline::room

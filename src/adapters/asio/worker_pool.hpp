// WorkerPool: the Workers interface on real threads.
#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <memory>
#include <mutex>

#include "adapters/os/thread.hpp"
#include "base/workers.hpp"

namespace syncline::adapters {

/// Runs jobs in the order of their arrival. A thread is started only when a job finds none idle.
/// Identity. Thread: any.
class WorkerPool final : public Workers {
 public:
  /// Uses at most `threads_max` threads. The default is the number of cores, but at least two, so
  /// that one long job does not delay all others.
  explicit WorkerPool(unsigned threads_max = 0);
  /// Runs the jobs that are still queued, then joins the threads.
  ~WorkerPool() override;
  WorkerPool(const WorkerPool&) = delete;
  WorkerPool& operator=(const WorkerPool&) = delete;

  Handle run(Executor& executor, std::function<void()> job, std::function<void()> done) override;

 private:
  struct Job;

  void work();

  const std::size_t threads_max_;
  std::atomic<std::size_t> running_ = 0;
  std::mutex mutex_;
  std::condition_variable queued_;
  // Under the mutex.
  std::deque<std::shared_ptr<Job>> queue_;
  std::deque<os::Thread> threads_;
  bool stopping_ = false;
};

}  // namespace syncline::adapters

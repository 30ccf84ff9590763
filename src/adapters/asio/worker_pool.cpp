#include "adapters/asio/worker_pool.hpp"

#include <algorithm>
#include <system_error>
#include <thread>
#include <utility>

#include "adapters/os/system.hpp"

namespace syncline::adapters {

struct WorkerPool::Job {
  Job(Executor& its_executor, std::function<void()> its_body, std::function<void()> its_done)
      : executor(its_executor), body(std::move(its_body)), done(std::move(its_done)) {}

  Executor& executor;
  /// Held while the body runs, so that cancelling waits for it.
  std::mutex mutex;
  std::function<void()> body;
  std::function<void()> done;

  std::function<void()> take_done() {
    const std::lock_guard lock(mutex);
    body = nullptr;
    return std::exchange(done, nullptr);
  }
};

WorkerPool::WorkerPool(unsigned threads_max)
    : threads_max_(threads_max > 0 ? threads_max
                                   : std::max(2U, std::thread::hardware_concurrency())) {}

WorkerPool::~WorkerPool() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  queued_.notify_all();
  threads_.clear();
}

Handle WorkerPool::run(Executor& executor, std::function<void()> job, std::function<void()> done) {
  const auto queued = std::make_shared<Job>(executor, std::move(job), std::move(done));
  {
    const std::lock_guard lock(mutex_);
    queue_.push_back(queued);
    if (running_ + queue_.size() > threads_.size() && threads_.size() < threads_max_) {
      try {
        threads_.emplace_back([this] { work(); });
      } catch (const std::system_error&) {
        // An rlimit may leave no room for a further stack. The job then waits for another thread.
        if (threads_.empty()) throw;
      }
    }
  }
  queued_.notify_one();
  return Handle([queued] { queued->take_done(); });
}

void WorkerPool::work() {
  os::name_thread("syncline-worker");
  std::unique_lock lock(mutex_);
  for (;;) {
    queued_.wait(lock, [this] { return stopping_ || !queue_.empty(); });
    if (queue_.empty()) return;
    const std::shared_ptr<Job> job = std::move(queue_.front());
    queue_.pop_front();
    ++running_;
    lock.unlock();
    {
      const std::lock_guard running(job->mutex);
      if (job->body) std::exchange(job->body, nullptr)();
      // Counted as idle before `done` can queue the next job, which then needs no new thread.
      --running_;
      if (job->done)
        job->executor.post([job] {
          if (const auto done = job->take_done()) done();
        });
    }
    lock.lock();
  }
}

}  // namespace syncline::adapters

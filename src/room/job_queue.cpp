#include "room/job_queue.hpp"

#include <utility>

#include "base/check.hpp"

namespace syncline::room {

JobQueue::~JobQueue() {
  job_.reset();
  while (!deferred_.empty()) ports_.backlog->remove(deferred_.pop_front().bytes);
}

void JobQueue::start(std::function<void()> job, std::function<void()> done) {
  SYNCLINE_CHECK(!running(), "a room runs one job at a time");
  job_ = run_job(ports_.workers, ports_.executor, std::move(job), [this, done = std::move(done)] {
    job_.reset();
    done();
  });
}

void JobQueue::defer(std::function<void()> task, std::size_t bytes) {
  ports_.backlog->add(bytes);
  deferred_.push_back({std::move(task), bytes});
}

void JobQueue::run_deferred() {
  while (!running() && !deferred_.empty()) {
    const Deferred next = deferred_.pop_front();
    ports_.backlog->remove(next.bytes);
    next.task();
  }
}

}  // namespace syncline::room

#include "room/job_queue.hpp"

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "crdt/inspect.hpp"
#include "room/eviction.hpp"

namespace syncline::room {

JobQueue::JobQueue(const Ports& ports, const stored::ObjectState& state, Turns& turns)
    : ports_(ports), state_(state), turns_(turns) {
  if (state.snapshot_bytes == 0) return;
  const crdt::StateVector stored = state.doc->state_vector();
  for (const auto& [client, clock] : stored.clocks())
    unread_units_ = std::min<std::uint64_t>(unread_units_ + clock, encoding::kMaxSafeInteger);
}

JobQueue::~JobQueue() {
  job_.reset();
  while (!deferred_.empty()) ports_.backlog->remove(deferred_.pop_front().bytes);
}

bool JobQueue::is_large() {
  // It stays large: a snapshot may compress the content to a misleading size.
  if (large_) return true;
  const std::uint64_t structs = is_unread() ? unread_units_ : crdt::items_in(*state_.doc);
  return large_ = state_.snapshot_bytes + state_.unfolded_bytes + structs * kStructBytes >=
                  ports_.offload_bytes;
}

std::function<void()> JobQueue::bind_free(std::function<void()> task) {
  return turns_.bind_turn([this, task = std::move(task)] { free() ? task() : defer(task, 0); });
}

void JobQueue::when_free(std::function<void()> task) { bind_free(std::move(task))(); }

Handle JobQueue::after(Duration delay, std::function<void()> task) {
  return ports_.executor.after(delay, bind_free(std::move(task)));
}

void JobQueue::start(std::function<void()> job, std::function<void()> done) {
  SYNCLINE_CHECK(!running(), "a room runs one job at a time");
  turns_.before_job();
  after_eviction(ports_, state_.head.url, std::exchange(expected_bytes_, 0), job_,
                 [this, job = std::move(job), done = std::move(done)]() mutable {
                   begin_work(std::move(job), std::move(done));
                 });
}

void JobQueue::begin_work(std::function<void()> job, std::function<void()> done) {
  std::optional<Handle> work = state_.memory->begin_work();
  if (!work) {
    job_ = ports_.executor.after(kMemoryRetry,
                                 [this, job = std::move(job), done = std::move(done)]() mutable {
                                   const Handle timer = std::exchange(job_, {});
                                   begin_work(std::move(job), std::move(done));
                                 });
    return;
  }
  work_ = *std::move(work);
  job_ = run_job(ports_.workers, ports_.executor, std::move(job),
                 [this, done = turns_.bind_turn(std::move(done))] {
                   work_.reset();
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

// JobQueue: runs one job of a room at a time on a worker, and holds back the room's other work
// meanwhile. The job therefore has the document to itself, and only this object waits.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>

#include "base/fifo.hpp"
#include "room/ports.hpp"
#include "stored/object_state.hpp"

namespace syncline::room {

/// Identity. Thread: the room's executor.
class JobQueue {
 public:
  class Turns {
   public:
    /// Returns a callback that runs `task` in a turn of the room, unless the room is gone.
    virtual std::function<void()> bind_turn(std::function<void()> task) = 0;
    /// Called while the room still has its document to itself.
    virtual void before_job() = 0;

   protected:
    ~Turns() = default;
  };

  /// All arguments must outlive the queue.
  JobQueue(const Ports& ports, const stored::ObjectState& state, Turns& turns);
  /// Waits for a running job, and drops the deferred tasks.
  ~JobQueue();
  JobQueue(const JobQueue&) = delete;
  JobQueue& operator=(const JobQueue&) = delete;

  bool running() const { return static_cast<bool>(job_); }
  /// Whether a task may run now without overtaking a job or a deferred task.
  bool free() const { return !running() && deferred_.empty(); }

  /// Whether reading or encoding the whole document is a job for a worker.
  bool is_large();
  /// Whether the document was loaded lazily, and its structs may not have been read yet.
  bool is_unread() const { return unread_units_ > 0; }
  void mark_read() { unread_units_ = 0; }

  /// Lets the next job unload idle rooms if it could not take `bytes` of memory beside them.
  void expect(std::uint64_t bytes) { expected_bytes_ = bytes; }

  /// Calls `done(work())`: at once, or, if `large`, with `work` on a worker. Until `done`, the room
  /// changes nothing that `work` can see, so references to members stay valid. `work` may change
  /// the document, its guard, the authorship, the holders of client IDs, and the fields of its own
  /// part. It may read the rest of the state and the presence. It must not use the ports, the log
  /// or the subscribers. REQUIRES: inside a turn, as its last step.
  template <typename Work, typename Done>
  void run(bool large, Work work, Done done);
  /// The same for `done(message, work(message))`. A worker gets a copy of `message`.
  template <typename Work, typename Done>
  void run(bool large, const bus::Message& message, Work work, Done done);

  /// Runs `task` in a turn: now, or after the running job and the tasks that wait for it.
  void when_free(std::function<void()> task);
  /// Calls when_free(task) after `delay`. A task that has been deferred is no longer cancelled.
  Handle after(Duration delay, std::function<void()> task);
  /// Runs `task` in a later turn, even during a job.
  void post(std::function<void()> task) { ports_.executor.post(turns_.bind_turn(std::move(task))); }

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

  /// Runs `job` on a worker, then `done` in a turn. REQUIRES: !running().
  void start(std::function<void()> job, std::function<void()> done);
  /// The same, once the work of other objects leaves the memory for it.
  void begin_work(std::function<void()> job, std::function<void()> done);
  std::function<void()> bind_free(std::function<void()> task);

  const Ports& ports_;
  const stored::ObjectState& state_;
  Turns& turns_;
  std::uint64_t unread_units_ = 0;
  std::uint64_t expected_bytes_ = 0;
  bool large_ = false;
  Fifo<Deferred> deferred_;
  /// The memory that the running job may take.
  Handle work_;
  Handle job_;
};

template <typename Work, typename Done>
void JobQueue::run(bool large, Work work, Done done) {
  if (!large) return done(work());
  const auto result = std::make_shared<std::optional<decltype(work())>>();
  start([result, work = std::move(work)]() mutable { result->emplace(work()); },
        [result, done = std::move(done)]() mutable { done(std::move(**result)); });
}

template <typename Work, typename Done>
void JobQueue::run(bool large, const bus::Message& message, Work work, Done done) {
  if (!large) return done(message, work(message));
  const auto copy = std::make_shared<const bus::Message>(message);
  run(
      true, [copy, work = std::move(work)]() mutable { return work(*copy); },
      [copy, done = std::move(done)](auto result) mutable { done(*copy, std::move(result)); });
}

}  // namespace syncline::room

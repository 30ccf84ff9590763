// The ports of time, chance and execution. Only adapters, the façade, apps and the simulator
// implement them, so everything else runs the same on real threads and on virtual time.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

#include "base/bytes.hpp"
#include "syncline/handle.hpp"

namespace syncline {

using Duration = std::chrono::nanoseconds;

/// Time. Thread: any.
class Clock {
 public:
  virtual ~Clock() = default;
  /// Time since an arbitrary start; never goes back. For timeouts.
  virtual Duration now() const = 0;
  /// Milliseconds since 1970 UTC; may jump. For records shown to people, never for order.
  virtual std::int64_t wall_ms() const = 0;
};

/// Chance. Thread: the executor's that owns it.
class Random {
 public:
  virtual ~Random() = default;
  virtual std::uint64_t next() = 0;

  Bytes bytes(std::size_t count) {
    Bytes drawn;
    for (std::uint64_t word = 0; drawn.size() < count; word >>= 8) {
      if (drawn.size() % 8 == 0) word = next();
      drawn.push_back(static_cast<std::uint8_t>(word));
    }
    return drawn;
  }
};

/// Runs tasks one at a time, in order of posting. What is confined to an executor is touched only
/// by its tasks, or under a guard of enter().
class Executor {
 public:
  /// Keeps tasks from running while it is held. It is recursive, and may outlive its executor.
  class Lock {
   public:
    virtual ~Lock() = default;
    virtual void lock() = 0;
    virtual void unlock() = 0;
  };

  /// Holds a lock, if it has one.
  class Guard {
   public:
    Guard() = default;
    explicit Guard(std::shared_ptr<Lock> lock) : lock_(std::move(lock)) {
      if (lock_) lock_->lock();
    }
    Guard(Guard&&) noexcept = default;
    Guard& operator=(Guard other) noexcept {
      lock_.swap(other.lock_);
      return *this;
    }
    ~Guard() {
      if (lock_) lock_->unlock();
    }
    void reset() { *this = Guard(); }

   private:
    std::shared_ptr<Lock> lock_;
  };

  virtual ~Executor() = default;
  /// Queues a task. Thread: any.
  virtual void post(std::function<void()> task) = 0;
  /// Like post(), but if the executor is idle, the calling thread may run the task before this
  /// returns, along with a few that follow it. That saves waking a thread. Thread: any that has the
  /// stack of an executor's thread. REQUIRES: the caller holds no mutex that a task takes.
  virtual void dispatch(std::function<void()> task) { post(std::move(task)); }
  /// Runs a task once after at least `delay`, unless the handle ends it first. The task may reset
  /// or replace its own handle. Thread: under the executor.
  virtual Handle after(Duration delay, std::function<void()> task) = 0;
  /// Enters the executor from outside: no task runs while the guard lives. Entering again inside is
  /// allowed.
  Guard enter() { return Guard(lock()); }
  /// Returns the lock that enter() takes; null if there is only one thread.
  virtual std::shared_ptr<Lock> lock() { return nullptr; }
  /// Runs until `done`, which is called under the executor and never throws, is true: by waiting
  /// where other threads run the tasks, by running them here in poll mode. False when `timeout`
  /// passed first. REQUIRES: not called from inside a task or under a guard.
  virtual bool run_until(const std::function<bool()>& done, Duration timeout) = 0;
};

}  // namespace syncline

// EventQueue: the events for Python's callbacks, and which thread has the turn to run them.
//
// It is no Python code because a KeyboardInterrupt can arrive between any two lines of that, and
// would leave the turn taken for ever.
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <mutex>
#include <optional>
#include <thread>

#include "base/function_ref.hpp"
#include "syncline/syncer.hpp"

namespace syncline::python {

/// A call of the Python callback that has the number `receiver`.
struct Event {
  std::uint64_t receiver = 0;
  Value payload{};
  std::optional<Question> question{};
};

/// Thread: any; calls need the GIL unless noted.
class EventQueue {
 public:
  /// Needs no GIL.
  void post(Event event);
  /// Counts all events so far. Needs no GIL.
  std::uint64_t posted() const { return posted_; }
  /// Whether no event waits or runs.
  bool is_idle();

  /// Passes each queued event to `run`, or waits for the thread that does. Inside `run` it returns.
  /// If `run` throws, the remaining events stay queued.
  void deliver(FunctionRef<void(Event)> run);
  /// Waits until another thread has run the events that are queued now, unless one of them takes
  /// longer than tuning::kCallbackPatience. Throws KeyboardInterrupt.
  void await_delivery();

  /// Makes await_announcement() return. Needs no GIL.
  void announce();
  /// Thread: one.
  void await_announcement();

 private:
  /// Counts the last event as delivered. Ends the turn if there is no next one, or if `stops`.
  std::optional<Event> next(bool stops);

  std::atomic<std::uint64_t> posted_ = 0;
  /// Guards the rest. It is held only briefly.
  std::mutex mutex_;
  std::condition_variable progressed_;
  std::condition_variable announced_;
  bool is_announced_ = false;
  std::deque<Event> events_;
  /// The thread that has the turn.
  std::thread::id runner_;
  std::uint64_t delivered_ = 0;
  /// The value of `delivered_` at which a wait has given up.
  std::optional<std::uint64_t> stuck_at_;
};

}  // namespace syncline::python

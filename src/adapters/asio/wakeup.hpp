// Wakeup: hands ready work from a waiting thread to a program's own event loop.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <mutex>

#include "base/executor.hpp"

namespace syncline::adapters {

/// A queue whose descriptor is readable while it has work. Thread: any.
class Wakeup {
 public:
  /// Takes over a non-blocking eventfd.
  explicit Wakeup(int eventfd) : eventfd_(eventfd) {}
  ~Wakeup();
  Wakeup(const Wakeup&) = delete;
  Wakeup& operator=(const Wakeup&) = delete;

  int descriptor() const { return eventfd_; }
  /// Calls `listener` whenever the empty queue gets work, and now if it has some. Ending the handle
  /// waits for a running call. REQUIRES: this outlives the handle.
  Handle listen(std::function<void()> listener);

  void push(std::function<void()> work);
  /// Runs the work that is queued now, and returns how much that was.
  std::size_t run();
  /// Returns when there is work, after `timeout`, or after a signal.
  void wait(Duration timeout) const;

 private:
  const int eventfd_;
  std::mutex queue_mutex_;
  std::deque<std::function<void()>> queue_;
  std::mutex listeners_mutex_;
  std::map<std::uint64_t, std::function<void()>> listeners_;
  std::uint64_t last_listener_ = 0;
};

}  // namespace syncline::adapters

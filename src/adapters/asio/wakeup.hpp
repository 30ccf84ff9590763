// Wakeup: hands ready work from a waiting thread to a program's own event loop.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>

#include "adapters/os/event.hpp"
#include "base/executor.hpp"

namespace syncline::adapters {

/// A queue whose descriptor is readable while it has work. Thread: any.
class Wakeup {
 public:
  explicit Wakeup(std::unique_ptr<os::Event> event) : event_(std::move(event)) {}
  Wakeup(const Wakeup&) = delete;
  Wakeup& operator=(const Wakeup&) = delete;

  NativeHandle descriptor() const { return event_->handle(); }
  /// Calls `listener` whenever the empty queue gets work, and now if it has some. Ending the handle
  /// waits for a running call. REQUIRES: this outlives the handle.
  Handle listen(std::function<void()> listener);

  void push(std::function<void()> work);
  /// Runs the work that is queued now, and returns how much that was.
  std::size_t run();
  /// Returns when there is work, after `timeout`, or after a signal.
  void wait(Duration timeout) const;

 private:
  const std::unique_ptr<os::Event> event_;
  std::mutex queue_mutex_;
  std::deque<std::function<void()>> queue_;
  std::mutex listeners_mutex_;
  std::map<std::uint64_t, std::function<void()>> listeners_;
  std::uint64_t last_listener_ = 0;
};

}  // namespace syncline::adapters

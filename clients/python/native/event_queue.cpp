#include "event_queue.hpp"

#include <utility>

#include "gil.hpp"
#include "tuning.hpp"

namespace syncline::python {

void EventQueue::post(Event event) {
  const std::lock_guard guard(mutex_);
  events_.push_back(std::move(event));
  ++posted_;
}

bool EventQueue::is_idle() {
  const std::lock_guard guard(mutex_);
  return delivered_ == posted_;
}

std::optional<Event> EventQueue::next(bool stops) {
  const std::lock_guard guard(mutex_);
  delivered_ = posted_ - events_.size();
  progressed_.notify_all();
  if (stops || events_.empty()) {
    runner_ = {};
    return std::nullopt;
  }
  std::optional<Event> event = std::move(events_.front());
  events_.pop_front();
  return event;
}

void EventQueue::deliver(FunctionRef<void(Event)> run) {
  std::unique_lock guard(mutex_);
  const bool is_free = runner_ == std::thread::id();
  if (is_free) runner_ = std::this_thread::get_id();
  guard.unlock();
  if (!is_free) return await_delivery();
  try {
    while (std::optional<Event> event = next(false)) run(*std::move(event));
  } catch (...) {
    next(true);
    throw;
  }
}

void EventQueue::await_delivery() {
  const std::uint64_t target = posted_;
  const auto is_over = [&] {
    return delivered_ >= target || delivered_ == stuck_at_ || runner_ == std::this_thread::get_id();
  };
  for (std::chrono::milliseconds waited{0};; check_signals()) {
    if (const std::lock_guard guard(mutex_); is_over()) return;
    without_gil([&] {
      std::unique_lock guard(mutex_);
      const auto has_moved = [&, seen = delivered_] { return is_over() || delivered_ != seen; };
      if (progressed_.wait_for(guard, tuning::kSignalInterval, has_moved))
        waited = {};
      else if ((waited += tuning::kSignalInterval) >= tuning::kCallbackPatience)
        stuck_at_ = delivered_;
    });
  }
}

void EventQueue::announce() {
  {
    const std::lock_guard guard(mutex_);
    is_announced_ = true;
  }
  announced_.notify_one();
}

void EventQueue::await_announcement() {
  without_gil([&] {
    std::unique_lock guard(mutex_);
    announced_.wait(guard, [&] { return std::exchange(is_announced_, false); });
  });
}

}  // namespace syncline::python

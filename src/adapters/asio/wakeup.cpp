#include "adapters/asio/wakeup.hpp"

#include <algorithm>
#include <utility>

namespace syncline::adapters {

Handle Wakeup::listen(std::function<void()> listener) {
  const std::lock_guard lock(listeners_mutex_);
  const std::uint64_t number = ++last_listener_;
  const auto& added = listeners_[number] = std::move(listener);
  std::unique_lock queue_lock(queue_mutex_);
  const bool has_work = !queue_.empty();
  queue_lock.unlock();
  if (has_work) added();
  return Handle([this, number] {
    const std::lock_guard removing(listeners_mutex_);
    listeners_.erase(number);
  });
}

void Wakeup::push(std::function<void()> work) {
  {
    const std::lock_guard lock(queue_mutex_);
    queue_.push_back(std::move(work));
    if (queue_.size() > 1) return;
    event_->set();
  }
  const std::lock_guard lock(listeners_mutex_);
  for (const auto& [number, listener] : listeners_) listener();
}

std::size_t Wakeup::run() {
  std::deque<std::function<void()>> batch;
  {
    const std::lock_guard lock(queue_mutex_);
    batch.swap(queue_);
    if (!batch.empty()) event_->reset();
  }
  for (const auto& work : batch) work();
  return batch.size();
}

void Wakeup::wait(Duration timeout) const {
  // Bounded, because another thread may run the work that the caller waits for.
  constexpr std::chrono::milliseconds kLongest(100);
  const auto rounded = std::chrono::ceil<std::chrono::milliseconds>(timeout);
  event_->wait(std::clamp(rounded, {}, kLongest));
}

}  // namespace syncline::adapters

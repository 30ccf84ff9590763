// Fifo: a queue that holds no memory while it is empty. An empty std::deque takes about 600 bytes,
// which matters for queues that exist once per connection or object.
#pragma once

#include <cstddef>
#include <utility>
#include <vector>

namespace syncline {

/// push_back() and pop_front() take amortized constant time, and invalidate references. Value type.
template <typename T>
class Fifo {
 public:
  bool empty() const { return first_ == items_.size(); }
  std::size_t size() const { return items_.size() - first_; }
  const T& operator[](std::size_t index) const { return items_[first_ + index]; }
  const T& front() const { return items_[first_]; }
  const T& back() const { return items_.back(); }
  T& back() { return items_.back(); }
  auto begin() const { return items_.begin() + static_cast<std::ptrdiff_t>(first_); }
  auto end() const { return items_.end(); }

  void push_back(T item) { items_.push_back(std::move(item)); }

  /// Removes and returns the oldest item. REQUIRES: !empty().
  T pop_front() {
    T item = std::move(items_[first_++]);
    if (empty()) {
      items_ = std::vector<T>();
      first_ = 0;
    } else if (first_ > items_.size() / 2) {
      items_.erase(items_.begin(), begin());
      first_ = 0;
    }
    return item;
  }

 private:
  std::vector<T> items_;
  std::size_t first_ = 0;
};

}  // namespace syncline

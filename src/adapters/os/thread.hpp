// Thread: a thread with the same stack size on every system.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>

namespace syncline::adapters::os {

/// The engine recurses into values of up to 1,000 levels. This is what Linux gives a thread;
/// Windows gives it 1 MiB, and macOS half of that.
inline constexpr std::size_t kStackBytes = std::size_t{8} << 20;

class Thread {
 public:
  /// Starts `body`. Throws std::system_error if the system has no thread left.
  explicit Thread(std::function<void()> body);
  /// Waits until `body` has returned. REQUIRES: called on another thread.
  ~Thread();
  Thread(const Thread&) = delete;
  Thread& operator=(const Thread&) = delete;

 private:
  struct State;
  const std::unique_ptr<State> state_;
};

}  // namespace syncline::adapters::os

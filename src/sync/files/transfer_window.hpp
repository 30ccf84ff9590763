// TransferWindow: limits what transfers have in flight, and admits the rest in order.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>

#include "base/callback_scope.hpp"
#include "base/executor.hpp"
#include "base/fifo.hpp"

namespace syncline::sync {

/// It begins narrow, widens when a large request is answered quickly, and narrows again when one
/// is slow. Identity. Thread: its executor.
class TransferWindow {
 public:
  struct Limits {
    std::size_t narrow = 0;
    std::size_t wide = 0;
  };
  /// Occupies the window until it is destroyed. It may outlive the window.
  struct Slot {
    /// Set by its holder, since a failure says nothing about the connection's speed.
    bool is_answered = false;
    bool is_slow = false;
    Handle timer = {};
    Handle release = {};
  };
  using Start = std::function<void(const std::shared_ptr<Slot>&)>;

  TransferWindow(Executor& executor, Limits limits)
      : executor_(executor), limits_(limits), limit_(limits.narrow) {}

  /// Calls `start` in a later turn, once `weight` fits. REQUIRES: it is at most the narrow limit.
  void enter(std::size_t weight, Start start);

 private:
  struct Waiting {
    std::size_t weight = 0;
    Start start;
  };

  void admit_later();
  std::shared_ptr<Slot> occupy(std::size_t weight);

  Executor& executor_;
  const Limits limits_;
  std::size_t limit_;
  std::size_t used_ = 0;
  Fifo<Waiting> waiting_;
  CallbackScope scope_;
};

}  // namespace syncline::sync

// The task queue of one thread of a simulated process, as its other threads see it.
#pragma once

#include <chrono>
#include <functional>
#include <utility>
#include <vector>

#include "simulation/world.hpp"

namespace syncline::simulation {

/// Runs posted tasks on its node, in order, after a random delay. Two mailboxes therefore overtake
/// each other as threads do. Belongs to a process.
class Mailbox final : public Executor {
 public:
  explicit Mailbox(Node& node) : node_(node) {}

  void post(std::function<void()> task) override {
    tasks_.push_back(std::move(task));
    if (tasks_.size() > 1) return;
    // Most wake-ups are quick. Some find the thread busy for longer than a disk sync.
    const Duration most = node_.random().chance(0.05) ? std::chrono::microseconds(20'000)
                                                      : std::chrono::microseconds(100);
    timer_ = node_.after(node_.random().between(Duration{0}, most), [this] {
      for (const auto& due : std::exchange(tasks_, {})) due();
    });
  }
  Handle after(Duration delay, std::function<void()> task) override {
    return node_.after(delay, std::move(task));
  }
  bool run_until(const std::function<bool()>& done, Duration timeout) override {
    return node_.run_until(done, timeout);
  }

 private:
  Node& node_;
  std::vector<std::function<void()>> tasks_;
  Handle timer_;
};

}  // namespace syncline::simulation

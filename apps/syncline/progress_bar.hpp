// Shows progress on standard error: a bar on a terminal, and a line now and then elsewhere.
#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <thread>

namespace syncline::command {

class ProgressBar {
 public:
  /// `unit` is a plural noun.
  ProgressBar(std::size_t total, std::string unit);
  ~ProgressBar() { clear(); }
  ProgressBar(const ProgressBar&) = delete;
  ProgressBar& operator=(const ProgressBar&) = delete;

  /// Redraws at most ten times a second.
  void show(std::size_t done, const std::string& detail = {});
  /// Call it before writing anything else to the terminal.
  void clear();

 private:
  using Clock = std::chrono::steady_clock;

  std::size_t total_;
  std::string unit_;
  bool redraws_;
  bool visible_ = false;
  Clock::time_point start_ = Clock::now();
  Clock::time_point drawn_ = start_;
};

/// Says every ten seconds that a call which blocks is still running, until it is destroyed.
class StillWorking {
 public:
  /// `what`: such as "importing notes.yjs".
  explicit StillWorking(std::string what);

 private:
  std::jthread thread_;
};

}  // namespace syncline::command

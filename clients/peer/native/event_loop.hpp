// The executor, the clock and the random source of a worker, and the bridge to its promises.
#pragma once

#include <emscripten/val.h>

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <utility>

#include "base/bytes.hpp"
#include "base/executor.hpp"
#include "base/result.hpp"

namespace syncline::browser {

/// Copies between the module's memory and a Uint8Array.
emscripten::val to_array(ByteView bytes);
Bytes from_array(const emscripten::val& array);

/// Runs its tasks in turns of a few milliseconds, between which the worker handles its events.
class EventLoop final : public Executor, public Clock, public Random {
 public:
  /// `platform` is a `Platform` (src/platform.ts).
  explicit EventLoop(emscripten::val platform) : platform_(std::move(platform)) {}

  Duration now() const override;
  std::int64_t wall_ms() const override;
  std::uint64_t next() override;
  void post(std::function<void()> task) override { tasks_.push_back(std::move(task)); }
  Handle after(Duration delay, std::function<void()> task) override;
  /// A worker cannot block, so this only checks `done`.
  bool run_until(const std::function<bool()>& done, Duration /*timeout*/) override {
    return done();
  }

  /// Calls `done` when `promise` has settled, unless the handle ends it first. A rejection becomes
  /// kUnavailable, with the message of its Error.
  Handle when(const emscripten::val& promise, std::function<void(Result<emscripten::val>)> done);

  /// Runs the tasks that are due, and asks for the next turn. Every call from JavaScript must end
  /// with this.
  void turn();
  /// JavaScript's answer to when().
  void settle(std::uint32_t id, bool is_fulfilled, const emscripten::val& value);

 private:
  /// These return false if there is none.
  bool run_task();
  bool run_due_timer();

  const emscripten::val platform_;
  std::deque<std::function<void()>> tasks_;
  std::map<std::pair<Duration, std::uint32_t>, std::function<void()>> timers_;
  std::map<std::uint32_t, std::function<void(Result<emscripten::val>)>> promises_;
  std::uint32_t last_id_ = 0;
};

}  // namespace syncline::browser

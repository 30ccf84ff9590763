#include "event_loop.hpp"

#include <emscripten.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <string>

#include "base/check.hpp"

// These replace libsodium's own source, which evaluates JavaScript and fetches four bytes per call.
extern "C" void randombytes_stir() {}
extern "C" void randombytes_buf(void* buffer, std::size_t size) {
  constexpr std::size_t kEntropyBytesMax = 256;
  for (std::size_t at = 0; at < size; at += kEntropyBytesMax) {
    const int failed =
        getentropy(static_cast<char*>(buffer) + at, std::min(kEntropyBytesMax, size - at));
    SYNCLINE_CHECK(failed == 0, "the browser has no random source");
  }
}

namespace syncline::browser {
namespace {

using emscripten::val;
using std::chrono::milliseconds;

constexpr Duration kTurnTime = milliseconds(10);
/// Longer delays are cut, because a deadline must not overflow and setTimeout() holds 24 days.
constexpr Duration kDelayMax = std::chrono::years(10);
constexpr Duration kSleepMax = std::chrono::hours(1);

}  // namespace

val to_array(ByteView bytes) {
  return val(emscripten::typed_memory_view(bytes.size(), bytes.data())).call<val>("slice");
}

Bytes from_array(const val& array) {
  // Embind copies an array into a string in one call, and calls cost more than a second copy.
  const auto bytes = array.as<std::string>();
  return {bytes.begin(), bytes.end()};
}

Duration EventLoop::now() const {
  return Duration(static_cast<std::int64_t>(emscripten_get_now() * 1e6));
}

std::int64_t EventLoop::wall_ms() const {
  return std::chrono::system_clock::now().time_since_epoch() / milliseconds(1);
}

std::uint64_t EventLoop::next() {
  std::uint64_t word = 0;
  randombytes_buf(&word, sizeof word);
  return word;
}

Handle EventLoop::after(Duration delay, std::function<void()> task) {
  const std::pair key(now() + std::min(delay, kDelayMax), ++last_id_);
  timers_.emplace(key, std::move(task));
  // The task is destroyed outside the map, because it may own other handles.
  return Handle([this, key] { timers_.extract(key); });
}

Handle EventLoop::when(const val& promise, std::function<void(Result<val>)> done) {
  const std::uint32_t id = ++last_id_;
  promises_.emplace(id, std::move(done));
  platform_.call<void>("watch", promise, id);
  return Handle([this, id] { promises_.extract(id); });
}

void EventLoop::settle(std::uint32_t id, bool is_fulfilled, const val& value) {
  if (const auto waiting = promises_.extract(id))
    waiting.mapped()(is_fulfilled ? Result<val>(value)
                                  : Error(Code::kUnavailable, value.as<std::string>()));
  turn();
}

bool EventLoop::run_task() {
  if (tasks_.empty()) return false;
  const std::function<void()> task = std::move(tasks_.front());
  tasks_.pop_front();
  task();
  return true;
}

bool EventLoop::run_due_timer() {
  if (timers_.empty() || timers_.begin()->first.first > now()) return false;
  timers_.extract(timers_.begin()).mapped()();
  return true;
}

void EventLoop::turn() {
  const Duration end = now() + kTurnTime;
  while (now() < end && (run_task() || run_due_timer())) {
  }
  // A stream of tasks must not starve the timers.
  run_due_timer();
  Duration sleep = timers_.empty() ? kSleepMax : timers_.begin()->first.first - now();
  sleep = tasks_.empty() ? std::clamp(sleep, Duration(), kSleepMax) : Duration();
  platform_.call<void>("wake", static_cast<int>(std::chrono::ceil<milliseconds>(sleep).count()));
}

}  // namespace syncline::browser

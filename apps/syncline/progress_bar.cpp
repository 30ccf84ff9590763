#include "progress_bar.hpp"

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <string_view>
#include <utility>

#include "adapters/os/terminal.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

constexpr const char* kEraseLine = "\r\x1b[K";
constexpr std::chrono::seconds kLineEvery{10};

std::size_t stderr_columns() {
  const std::size_t columns = adapters::os::terminal_columns(2);
  return columns > 0 ? columns : 80;
}

}  // namespace

ProgressBar::ProgressBar(std::size_t total, std::string unit)
    : total_(total), unit_(std::move(unit)), redraws_(adapters::os::takes_escapes(2)) {}

void ProgressBar::show(std::size_t done, const std::string& detail) {
  constexpr std::size_t kCells = 24;
  const Clock::time_point now = Clock::now();
  if (total_ == 0) return;
  done = std::min(done, total_);
  if (!redraws_) {
    if (now - drawn_ < kLineEvery) return;
    drawn_ = now;
    return note(std::to_string(done) + " of " + std::to_string(total_) + " " + unit_ + detail);
  }
  if (visible_ && now - drawn_ < std::chrono::milliseconds(100)) return;
  const std::size_t filled = kCells * done / total_;
  std::string line = "[" + std::string(filled, '#') + std::string(kCells - filled, '-') + "] " +
                     std::to_string(done) + "/" + std::to_string(total_) + " " + unit_ + detail;
  const auto elapsed_ms = static_cast<std::size_t>((now - start_) / std::chrono::milliseconds(1));
  if (done > 0 && elapsed_ms >= 1000) {
    const std::size_t seconds = elapsed_ms * (total_ - done) / done / 1000 + 1;
    line += seconds < 120 ? ", " + std::to_string(seconds) + " s left"
                          : ", " + std::to_string(seconds / 60) + " min left";
  }
  // A line that wraps cannot be erased.
  adapters::os::write_error(kEraseLine + line.substr(0, stderr_columns() - 1));
  visible_ = true;
  drawn_ = now;
}

void ProgressBar::clear() {
  if (std::exchange(visible_, false)) adapters::os::write_error(kEraseLine);
}

StillWorking::StillWorking(std::string what)
    : thread_([what = std::move(what)](const std::stop_token& stop) {
        std::mutex mutex;
        std::condition_variable_any stopped;
        std::unique_lock lock(mutex);
        const auto is_stopped = [&stop] { return stop.stop_requested(); };
        for (auto time = kLineEvery; !stopped.wait_for(lock, stop, kLineEvery, is_stopped);
             time += kLineEvery)
          note("still " + what + " after " + std::to_string(time.count()) + " s");
      }) {}

}  // namespace syncline::command

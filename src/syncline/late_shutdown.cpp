#include "syncline/late_shutdown.hpp"

#include <algorithm>
#include <condition_variable>
#include <cstdlib>
#include <list>
#include <mutex>
#include <thread>

#include "base/log.hpp"

namespace syncline {
namespace {

/// Longer than a syncer waits for acknowledgements.
constexpr std::chrono::seconds kLateShutdownWait(5);

struct LateShutdowns {
  std::mutex mutex;
  std::condition_variable finished;
  std::list<std::shared_ptr<Runtime>> running;
};

/// Never destroyed, because the threads are detached.
LateShutdowns& late_shutdowns() {
  static auto* const all = new LateShutdowns;
  return *all;
}

void wait_at_exit() {
  wait_for_late_shutdowns();
  const std::lock_guard lock(late_shutdowns().mutex);
  if (!late_shutdowns().running.empty())
    log::warning("syncline",
                 "the program exits inside a syncer's callback, so its last writes may be lost");
}

}  // namespace

void shut_down_later(std::shared_ptr<Runtime> runtime, std::function<void()> shut_down) {
  [[maybe_unused]] static const int registered = std::atexit(wait_at_exit);
  LateShutdowns& all = late_shutdowns();
  const std::lock_guard lock(all.mutex);
  const auto entry = all.running.insert(all.running.end(), runtime);
  // Its own pointer outlasts the mutex below: destroying a runtime takes the executor's lock.
  std::thread([&all, entry, runtime = std::move(runtime), shut_down = std::move(shut_down)] {
    runtime->wait_for_callers();
    shut_down();
    const std::lock_guard finishing(all.mutex);
    all.running.erase(entry);
    all.finished.notify_all();
  }).detach();
}

void wait_for_late_shutdowns() {
  LateShutdowns& all = late_shutdowns();
  std::unique_lock lock(all.mutex);
  all.finished.wait_for(lock, kLateShutdownWait, [&] {
    return std::ranges::all_of(all.running, [](const auto& runtime) { return runtime->inside(); });
  });
}

}  // namespace syncline

#include "session.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "classes.hpp"
#include "log_queue.hpp"
#include "syncline/closing.hpp"
#include "tuning.hpp"

namespace syncline::python {
namespace {

/// Keeps `value` until the process ends.
template <typename T>
void leak(T value) {
  [[maybe_unused]] const T* const kept = new T(std::move(value));
}

}  // namespace

Session::~Session() {
  is_closed_ = true;
  if (is_inherited()) {
    leak(std::tuple(std::move(syncer_), std::move(wakeups_), std::move(signalled_),
                    std::move(events_), std::move(garbage_)));
    return;
  }
  garbage_.clear();
  wakeups_.reset();
  syncer_.reset();
}

void Session::start(SyncerOptions options) {
  const Entry entry(*this);
  options.poll = true;
  has_syncer_ = true;
  without_gil([&] {
    syncer_ = std::make_unique<Syncer>(std::move(options));
    wakeups_ = syncer_->on_wakeup([this] { signal(); });
  });
}

void Session::close() {
  require_own_process();
  require_outside();
  const Entry entry(*this);
  try {
    without_gil([&] {
      wakeups_.reset();
      if (syncer_) close_syncer(*syncer_);
    });
  } catch (const Error&) {
    end();
    throw;
  }
  end();
}

void Session::wipe(bool spares_edits) {
  require_own_process();
  require_outside();
  const Entry entry(*this);
  Syncer& wiped = syncer();
  try {
    without_gil([&] { spares_edits ? wiped.sign_out({}) : wiped.wipe(); });
  } catch (const Error& error) {
    // A syncer without a hub, or with edits to spare, is still running.
    if (error.code() != Code::kMalformed && !error.reason().ends_with("_edits")) end();
    throw;
  }
  end();
}

void Session::end() {
  without_gil([&] {
    wakeups_.reset();
    syncer_.reset();
  });
  is_closed_ = true;
  signal();
  announce();
}

Syncer& Session::syncer() {
  if (!syncer_) throw Error(Code::kUnavailable, "closed", "the syncer is closed");
  return *syncer_;
}

// ---- the lock ----------------------------------------------------------------------------------

void Session::require_own_process() const {
  if (is_inherited())
    throw Error(Code::kUnavailable, "forked",
                "a forked child cannot use its parent's syncer or objects: create a new Syncer");
}

void Session::enter() {
  require_own_process();
  lock_.acquire(lock_timeout);
}

void Session::leave() {
  if (lock_.is_outermost()) {
    if (has_garbage_.load(std::memory_order_relaxed)) {
      std::vector<std::shared_ptr<void>> garbage;
      const std::lock_guard guard(mutex_);
      garbage.swap(garbage_);
      has_garbage_ = false;
    }
    if (hand_over()) announce();
    if (std::exchange(has_skipped_poll_, false)) signal();
  }
  lock_.release();
}

void Session::leave_and_deliver() {
  const bool has_posted = lock_.is_outermost() && hand_over();
  leave();
  if (!has_posted) return;
  try {
    if (const nb::object owner = dispatcher(); !owner.is_none())
      call_python(owner.attr("deliver_after_write"));
  } catch (...) {
    // After Ctrl-C, the syncer's thread runs the rest.
    announce();
    throw;
  }
}

bool Session::hand_over() {
  const std::uint64_t posted = events_->posted();
  return std::exchange(handed_over_, posted) != posted;
}

void Session::require_outside() const {
  if (lock_.is_mine())
    throw Error(Code::kConflict, "inside",
                "this call cannot be made inside a transaction or hook of its syncer: make it "
                "afterwards");
}

void Session::require_transaction_task() const {
  if (transaction_task != nullptr && call_python(classes.current_task).ptr() != transaction_task)
    throw Error(Code::kConflict, "inside",
                "another task awaits inside a transaction of this syncer: move that await out of "
                "the transaction");
}

void Session::dispose(std::shared_ptr<void> garbage) noexcept {
  if (is_inherited()) return leak(std::move(garbage));
  if (lock_.try_acquire()) {
    garbage.reset();
    return leave();
  }
  const std::lock_guard guard(mutex_);
  garbage_.push_back(std::move(garbage));
  has_garbage_ = true;
}

// ---- polling -----------------------------------------------------------------------------------

void Session::poll_locked() {
  // The library does nothing inside a transaction, and would not wake us again.
  has_skipped_poll_ = !lock_.is_outermost();
  if (syncer_ && !has_skipped_poll_) syncer_->poll();
  if (has_log_records()) announce();
}

void Session::poll() {
  const Entry entry(*this);
  without_gil([&] { poll_locked(); });
}

bool Session::wait(FunctionRef<bool()> done, Seconds timeout) {
  require_outside();
  const auto start = std::chrono::steady_clock::now();
  for (;;) {
    std::uint64_t seen = 0;
    {
      const Entry entry(*this);
      seen = signals_;
      if (!done()) without_gil([&] { poll_locked(); });
      if (done()) return true;
    }
    const Seconds left = timeout - (std::chrono::steady_clock::now() - start);
    if (left <= Seconds::zero()) return false;
    without_gil([&] {
      std::unique_lock guard(mutex_);
      signalled_->wait_for(guard, std::min<Seconds>(left, tuning::kSignalInterval),
                           [&] { return signals_ != seen; });
    });
    check_signals();
  }
}

void Session::keep_polling() {
  has_poller_ = true;
  without_gil([&] {
    while (!is_closed_) {
      while (!lock_.acquire_within(std::chrono::hours(1))) continue;
      const std::uint64_t seen = signals_;
      poll_locked();
      leave();
      std::unique_lock guard(mutex_);
      signalled_->wait(guard, [&] { return is_closed_ || signals_ != seen; });
    }
  });
}

void Session::signal() {
  {
    const std::lock_guard guard(mutex_);
    ++signals_;
  }
  signalled_->notify_all();
  if (!has_poller_) announce();
}

// ---- events ------------------------------------------------------------------------------------

bool Session::await_events() {
  if (!is_closed_) events().await_announcement();
  return !is_closed_;
}

void Session::announce() {
  if (!is_inherited()) events_->announce();
}

EventQueue& Session::events() {
  require_own_process();
  return *events_;
}

}  // namespace syncline::python

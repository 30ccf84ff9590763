#include "syncline/runtime.hpp"

#include "base/callbacks.hpp"
#include "bus/address.hpp"
#include "transport/connector.hpp"

namespace syncline {

Runtime::Runtime(bool poll) {
  if (poll) {
    auto polled = std::make_unique<adapters::PollExecutor>();
    polled_ = polled.get();
    executor_ = std::move(polled);
  } else {
    loop_ = std::make_unique<adapters::AsioLoop>();
    executor_ = loop_->make_executor();
  }
  network_ = std::make_unique<adapters::AsioNetwork>(*executor_);
  tls_ = std::make_unique<adapters::OpenSslTls>(*executor_);
}

Runtime::~Runtime() { stop(); }

Executor::Guard Runtime::enter_between_tasks() {
  const auto is_between = [this] { return unlocked_by_ == std::thread::id(); };
  for (;;) {
    if (Executor::Guard guard = enter(); is_between()) return guard;
    executor_->run_until(is_between, Duration::max());
  }
}

void Runtime::unlocked(FunctionRef<void()> work) {
  unlocked_by_ = std::this_thread::get_id();
  const Handle relocked([this] { unlocked_by_ = std::thread::id(); });
  executor_->release_during(work);
}

Handle Runtime::admit_caller() {
  ++callers_;
  return Handle([this, shared = weak_from_this().lock()] {
    if (--callers_ == 0 && abandoned_) callers_.notify_all();
  });
}

void Runtime::wait_for_callers() const {
  for (int callers = callers_; callers > 0; callers = callers_) callers_.wait(callers);
}

void Runtime::post(std::function<void()> task) {
  const std::lock_guard lock(posting_);
  executor_->post(std::move(task));
}

void Runtime::poll() {
  const Handle caller = admit_caller();
  if (polled_) polled_->poll();
}

void Runtime::locked(const std::function<void()>& body) {
  const Executor::Guard guard = enter();
  body();
}

bool Runtime::wait(const std::function<bool()>& done, std::chrono::nanoseconds timeout) {
  if (inside())
    throw Error(Code::kConflict, "inside",
                "waiting inside a callback, observer or transaction of the same syncer would "
                "deadlock: wait outside of it");
  const Handle caller = admit_caller();
  bool is_done = false;
  executor_->run_until([&] { return (is_done = done()) || abandoned_; }, timeout);
  if (is_done) return true;
  if (abandoned_ || executor_->closed())
    throw Error(Code::kUnavailable, "the syncer was destroyed");
  return false;
}

Error Runtime::timeout_error(std::chrono::milliseconds waited) {
  const Executor::Guard guard = enter();
  return {Code::kTimeout, "no answer within " + std::to_string(waited.count()) + " ms" +
                              (offline_cause_.empty() ? "" : ": " + offline_cause_)};
}

bool Runtime::ready(detail::PendingBase& state) {
  const Executor::Guard guard = enter();
  if (!state.done && (abandoned_ || executor_->closed())) {
    state.error = std::make_unique<Error>(Code::kUnavailable, "the syncer was destroyed");
    state.done = true;
  }
  return state.done;
}

void Runtime::when_done(std::shared_ptr<detail::PendingBase> state,
                        std::function<void()> callback) {
  {
    const Executor::Guard guard = enter();
    const bool done = ready(*state);
    if (!abandoned_ && !executor_->closed()) {
      Awaited& awaited = awaited_[state.get()];
      awaited.callbacks.push_back(std::move(callback));
      if (done) post_callbacks(state.get());
      awaited.state = std::move(state);
      return;
    }
  }
  call_contained(callback);
}

void Runtime::complete(detail::PendingBase& state) {
  state.done = true;
  if (awaited_.contains(&state)) post_callbacks(&state);
}

/// In a task of their own, callbacks may call the syncer whatever it was doing when the result
/// came.
void Runtime::post_callbacks(const detail::PendingBase* state) {
  executor_->post([this, state] {
    // An earlier task may have run them, and another result may have the same address by now.
    for (auto found = awaited_.find(state); found != awaited_.end() && found->second.state->done;
         found = awaited_.find(state)) {
      // One at a time: if a callback destroys the syncer, its destructor runs the others.
      const std::function<void()> callback = std::move(found->second.callbacks.front());
      found->second.callbacks.pop_front();
      const bool is_last = found->second.callbacks.empty();
      if (is_last) awaited_.erase(found);
      call_contained(callback);
      if (is_last) return;
    }
  });
}

adapters::Wakeup& Runtime::wakeup() {
  if (polled_ == nullptr)
    throw Error(Code::kMalformed, "this syncer runs on its own thread: set SyncerOptions::poll");
  return *polled_->wakeup().take_or_throw();
}

void Runtime::stop() {
  network_.reset();
  executor_->close();
  post({});  // Waits for a post() that began before the executor closed.
  loop_.reset();
  finish_awaited();
}

void Runtime::finish_awaited() {
  decltype(awaited_) left;
  {
    const Executor::Guard guard = enter();
    left.swap(awaited_);
  }
  for (const auto& [address, awaited] : left) {
    ready(*awaited.state);
    for (const auto& callback : awaited.callbacks) call_contained(callback);
  }
}

void detail::log_unhandled(const std::exception_ptr& error) noexcept {
  try {
    std::rethrow_exception(error);
  } catch (const std::exception& thrown) {
    log::error("syncline", std::string("unhandled error: ") + thrown.what());
  } catch (...) {
    log::error("syncline", "unhandled exception that is not a std::exception");
  }
}

std::string sync_url(const std::string& hub) {
  const transport::WebSocketUrl url = transport::parse_websocket_url(hub).take_or_throw();
  return (url.secure ? "wss://" : "ws://") + url.authority +
         (url.target == "/" ? "/sync" : url.target);
}

std::string checked_identity(const std::string& identity) {
  return bus::identity_url(identity).take_or_throw();
}

}  // namespace syncline

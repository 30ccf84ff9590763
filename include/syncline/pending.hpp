// Pending: the result of a request that is still under way.
//
//     auto board = syncer.open(url).get();                          // wait
//     syncer.open(url).then([](DataObject board) { ... });          // call back
//     auto board = co_await syncer.open(url);                       // in a coroutine
#pragma once

#include <algorithm>
#include <chrono>
#include <coroutine>
#include <exception>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <type_traits>
#include <utility>

#include "syncline/callback.hpp"
#include "syncline/error.hpp"
#include "syncline/handle.hpp"

namespace syncline {

namespace detail {
/// The part of a result that does not depend on its type. Guarded by the syncer's lock.
struct PendingBase {
  bool done = false;
  std::unique_ptr<Error> error;
  /// Fails the request and returns true, if it can still be kept from being sent. May be empty.
  std::function<bool()> withdraw;
};

template <typename T>
struct PendingState : PendingBase {
  T take() {
    if constexpr (std::is_copy_constructible_v<T>)
      return *value;
    else
      return std::move(*value);
  }

  std::unique_ptr<T> value;
};

/// The syncer, as Pending uses it.
class Waiter {
 public:
  virtual ~Waiter() = default;
  virtual bool wait(const std::function<bool()>& done, std::chrono::nanoseconds timeout) = 0;
  virtual bool ready(PendingBase& state) = 0;
  virtual void when_done(std::shared_ptr<PendingBase> state, std::function<void()> callback) = 0;
  /// Runs `body` under the syncer's lock.
  virtual void locked(const std::function<void()>& body) = 0;
  /// Returns kTimeout, with the cause if the hub is out of reach.
  virtual Error timeout_error(std::chrono::milliseconds waited) = 0;
};

/// Logs an exception that no caller can receive.
void log_unhandled(const std::exception_ptr& error) noexcept;
}  // namespace detail

/// The result of a request that only succeeds or fails.
struct Unit {};

/// The result of a request: a value or an Error. The request runs even if this is discarded. Copies
/// share the result, and each may use any of the ways below to get it. A Hold goes to the first.
///
/// Thread: any. Callbacks and coroutines continue on the syncer's thread, or inside poll() in poll
/// mode, and never inside the call that registered them. There are two exceptions: the syncer's
/// destructor runs those that are left, with kUnavailable for unfinished requests, and after that
/// they run at once.
template <typename T>
class [[nodiscard]] Pending {
 public:
  Pending(std::shared_ptr<detail::PendingState<T>> state, std::shared_ptr<detail::Waiter> waiter)
      : state_(std::move(state)), waiter_(std::move(waiter)) {}

  /// Whether get() would return or throw without waiting.
  bool ready() const { return waiter_->ready(*state_); }

  /// Waits for the result. In poll mode it polls the syncer meanwhile.
  ///
  /// Throws the request's Error; kTimeout after `timeout`, while the request goes on; kUnavailable
  /// if the syncer was destroyed. In a callback, transact() or read() of the same syncer it cannot
  /// wait, and throws kConflict "inside" unless ready().
  T get(std::chrono::milliseconds timeout = std::chrono::seconds(30)) {
    // A longer one would overflow in nanoseconds.
    constexpr std::chrono::milliseconds kLongest = std::chrono::hours(24 * 365 * 100);
    if (!ready() &&
        !waiter_->wait([state = state_] { return state->done; }, (std::min)(timeout, kLongest)))
      throw waiter_->timeout_error(timeout);
    return await_resume();
  }

  /// Calls exactly one of the functions. `on_value` takes a T or nothing. Without `on_error`, an
  /// error is logged. Exceptions from either are logged too.
  template <typename OnValue>
    requires std::is_invocable_v<OnValue&, T> || std::is_invocable_v<OnValue&>
  void then(OnValue on_value, Callback<void(const Error&)> on_error = {}) const {
    waiter_->when_done(state_, completion(std::move(on_value), std::move(on_error)));
  }

  /// As then(), but destroying the handle drops both functions. It waits for one that is running on
  /// another thread, and does not cancel the request.
  template <typename OnValue>
    requires std::is_invocable_v<OnValue&, T> || std::is_invocable_v<OnValue&>
  Handle on_done(OnValue on_value, Callback<void(const Error&)> on_error = {}) const {
    const auto slot = std::make_shared<std::function<void()>>(
        completion(std::move(on_value), std::move(on_error)));
    Handle handle([slot, waiter = waiter_] { waiter->locked([&] { *slot = nullptr; }); });
    waiter_->when_done(state_, [slot, waiter = waiter_.get()] {
      waiter->locked([&] {
        if (const std::function<void()> call = std::exchange(*slot, nullptr)) call();
      });
    });
    return handle;
  }

  /// Withdraws a request that has not been sent yet, and returns true. It then fails with
  /// kUnavailable "cancelled". Returns false, and changes nothing, if the request was sent or has
  /// finished. Calls that act on the local copy cannot be withdrawn: flush(), save(), catch_up(),
  /// unsubscribe(), resume(), drop(), and creating an object in a data file. The transfer of a file
  /// can be cancelled until its last step.
  bool cancel() const {
    bool withdrawn = false;
    waiter_->locked([&] { withdrawn = !state_->done && state_->withdraw && state_->withdraw(); });
    return withdrawn;
  }

  /// Returns a future that holds the value or the Error. Waiting for it does not poll the syncer,
  /// and deadlocks in a callback.
  std::future<T> future() const {
    const auto promise = std::make_shared<std::promise<T>>();
    std::future<T> result = promise->get_future();
    then([promise](T value) { promise->set_value(std::move(value)); },
         [promise](const Error& error) { promise->set_exception(std::make_exception_ptr(error)); });
    return result;
  }

  // `co_await pending` returns the value or throws the Error. The coroutine continues as a callback
  // of the syncer, and must not be destroyed while it waits.
  //
  // g++ before 12.3 miscompiles a braced struct in a co_await expression, such as `{.access = x}`.
  // Store the Pending in a variable first, and await that.
  bool await_ready() const noexcept { return false; }
  void await_suspend(std::coroutine_handle<> coroutine) const {
    // A copy, because the coroutine may finish and destroy this object before the call returns.
    const std::shared_ptr<detail::Waiter> waiter = waiter_;
    waiter->when_done(state_, [coroutine] { coroutine.resume(); });
  }
  T await_resume() const {
    if (state_->error) throw Error(*state_->error);
    return state_->take();
  }

 private:
  template <typename OnValue>
  std::function<void()> completion(OnValue on_value, Callback<void(const Error&)> on_error) const {
    // Shared, because std::function cannot hold a callable that is only movable.
    return [state = state_, on_error = std::move(on_error),
            call = std::make_shared<OnValue>(std::move(on_value))] {
      if (state->error && on_error) {
        on_error(*state->error);
      } else if (state->error) {
        detail::log_unhandled(std::make_exception_ptr(*state->error));
      } else if constexpr (std::is_invocable_v<OnValue&, T>) {
        (*call)(state->take());
      } else {
        (*call)();
      }
    };
  }

  std::shared_ptr<detail::PendingState<T>> state_;
  std::shared_ptr<detail::Waiter> waiter_;
};

/// A return type for coroutines, for programs that have none of their own. The coroutine starts at
/// once and frees itself at its end. An exception that leaves it is logged.
struct Detached {
  struct promise_type {
    Detached get_return_object() const noexcept { return {}; }
    std::suspend_never initial_suspend() const noexcept { return {}; }
    std::suspend_never final_suspend() const noexcept { return {}; }
    void return_void() const noexcept {}
    void unhandled_exception() const noexcept { detail::log_unhandled(std::current_exception()); }
  };
};

}  // namespace syncline

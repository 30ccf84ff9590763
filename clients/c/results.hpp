// Hands results and errors to a C program: through `out`, or through its callback.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <type_traits>

#include "arguments.hpp"
#include "handles.hpp"

namespace syncline::c {

constexpr std::chrono::milliseconds kRequestTimeout = std::chrono::seconds(30);
/// A large file may take any time, and a transfer fails by itself when the connection is lost.
constexpr auto kTransferTimeout = std::chrono::milliseconds::max();

/// Stores `result` for syncline_free(), unless `out` is NULL.
void store(const Value& result, char** out);
/// Stores the exception that is being handled, and returns its code.
int store_exception(char** out) noexcept;

/// Runs the body of an exported function, so that no exception leaves it.
template <typename Body>
int guarded(char** out, const Body& body) noexcept {
  // `*out` is set last, because the program's callbacks may use the same variable.
  try {
    if constexpr (std::is_void_v<decltype(body())>) {
      body();
    } else if (const std::optional<Value> result = body()) {
      store(*result, out);
      return 0;
    }
    if (out != nullptr) *out = nullptr;
    return 0;
  } catch (...) {
    return store_exception(out);
  }
}

/// A program's callback, or none. The last copy drops its context, so construct it before anything
/// else can fail.
class Receiver {
 public:
  explicit Receiver(const syncline_callback* callback);

  explicit operator bool() const { return call_ != nullptr; }
  void send(const Value& value, void* handle = nullptr) const { call(0, value, handle); }
  void fail(const Error& error) const;

 private:
  void call(int code, const Value& value, void* handle) const;

  decltype(syncline_callback::call) call_ = nullptr;
  std::shared_ptr<void> context_;
};

/// Runs a request whose result is a Value or nothing. `start` returns its Pending.
template <typename Start>
int request(const syncline_callback* done, char** out, const Start& start,
            std::chrono::milliseconds timeout = kRequestTimeout, JsonForm form = {}) noexcept {
  return guarded(out, [&]() -> std::optional<Value> {
    const Receiver receiver(done);
    auto pending = start();
    const auto fail = [receiver](const Error& error) { receiver.fail(error); };
    if constexpr (std::same_as<decltype(pending), Pending<Value>>) {
      if (!receiver) return form.tagged(pending.get(timeout));
      pending.then([receiver, form](const Value& result) { receiver.send(form.tagged(result)); },
                   fail);
    } else if (receiver) {
      pending.then([receiver] { receiver.send(nullptr); }, fail);
    } else {
      pending.get(timeout);
    }
    return std::nullopt;
  });
}

/// Registers a callback. `add` takes its Receiver and returns the Handle.
template <typename Add>
int add_listener(const syncline_callback* callback, syncline_listener** listener, char** out,
                 const Add& add) noexcept {
  if (listener != nullptr) *listener = nullptr;
  return guarded(out, [&] {
    const Receiver receiver(required(callback, "callback"));
    required(listener, "listener");
    *listener = new_handle<syncline_listener>(add(receiver));
  });
}

}  // namespace syncline::c

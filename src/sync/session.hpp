// Session: a syncer's link to its host, the open requests, and why the host is out of reach.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/callback_scope.hpp"
#include "base/function_ref.hpp"
#include "sync/link.hpp"
#include "sync/requests.hpp"

namespace syncline::sync {

template <typename T>
using Done = std::function<void(Result<T>)>;
/// Every Done converts to it.
using Fail = std::function<void(const Error&)>;

/// Returns a callback that calls `then` after a success, and otherwise `fail`.
Done<void> on_success(std::function<void()> then, Fail fail);

/// Identity. Thread: its syncer's executor.
class Session {
 public:
  struct Hooks {
    Requests::Send send;
    /// Returns the URL whose creation a request of the program must wait for, or "".
    std::function<std::string(const bus::Body&)> awaited_creation;
  };

  /// All must outlive it.
  Session(Executor& executor, Clock& clock, Random& random, transport::Connector& connector,
          const LinkOptions& options, LinkEvents& events, Hooks hooks);

  Link& link() { return link_; }
  const Link& link() const { return link_; }
  Requests& requests() { return requests_; }
  const Requests& requests() const { return requests_; }

  /// Why the last attempt to connect has failed, or the connection broke. Null while it is up.
  const Error* down() const { return down_ ? &*down_ : nullptr; }
  /// Why there will be no connection any more, or null.
  const Error* ended() const { return ended_ ? &*ended_ : nullptr; }
  /// That, or the rejection of a token that cannot be renewed.
  const Error* hopeless() const;
  void set_down(std::optional<Error> why) { down_ = std::move(why); }
  void set_ended(const Error& why) { ended_ = why; }

  /// Calls back when the first attempt to connect has ended, or is late. It may do so at once.
  void after_attempt(std::function<void()> then);
  void end_attempt_waits();

  void request(bus::Body body, Repeat repeat, Requests::Done done);
  /// The same for a request of the program, which it can withdraw. It waits behind the creation of
  /// its object.
  void request_for_caller(bus::Body body, Repeat repeat, Requests::Done done);
  /// The same if the answer says only that it was done.
  void request_done(bus::Body body, Repeat repeat, Done<void> done);
  void request_value(bus::Body body, Repeat repeat, Done<Value> done);
  /// Ends a subscription without waiting for the answer. `channel` may be 0.
  void leave(bus::Channel channel);

  /// Runs `start`, which makes one request, and arms `withdrawal` while that request is unsent.
  void withdrawably(std::shared_ptr<Withdrawal> withdrawal, FunctionRef<void()> start);
  /// Wraps the next step of such a request, which stays withdrawable while it waits for that step.
  Done<void> withdrawable(Done<void> next);
  /// Returns that of the request that is being made, or a new one for the next request.
  const std::shared_ptr<Withdrawal>& withdrawal();

  /// Closes when the syncer's destructor begins.
  CallbackScope& scope() { return scope_; }
  /// Runs `task` in a turn of its own, if the scope is still open then.
  void later(std::function<void()> task) { executor_.post(scope_.bind(std::move(task))); }
  void after(Duration time, std::function<void()> task) {
    executor_.after(time, scope_.bind(std::move(task))).release();
  }
  void fail_later(Fail fail, const Error& error);

 private:
  Executor& executor_;
  const Hooks hooks_;
  const bool renews_token_;
  Requests requests_;
  Link link_;
  std::optional<Error> down_;
  std::optional<Error> ended_;
  std::vector<std::function<void()>> attempt_waits_;
  Handle attempt_timer_;
  std::shared_ptr<Withdrawal> withdrawal_;
  CallbackScope scope_;
};

}  // namespace syncline::sync

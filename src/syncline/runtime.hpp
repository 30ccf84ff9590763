// Runtime: what turns the core into a program: an executor on a real thread (or the caller's), the
// system's clock, randomness and network.
#pragma once

#include <atomic>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>

#include "adapters/asio/executor.hpp"
#include "adapters/asio/network.hpp"
#include "adapters/asio/system.hpp"
#include "adapters/openssl/tls.hpp"
#include "base/result.hpp"
#include "syncline/syncer.hpp"

namespace syncline {

/// Identity. What is made on its executor is destroyed, entered, before stop().
class Runtime final : public detail::Waiter, public std::enable_shared_from_this<Runtime> {
 public:
  /// `poll`: everything runs inside poll() and wait(), on the caller's thread.
  explicit Runtime(bool poll);
  ~Runtime() override;

  adapters::AsioExecutor& executor() { return *executor_; }
  Random& random() { return random_; }
  transport::Network& network() { return *network_; }
  transport::Tls& tls() { return *tls_; }

  /// Enters the executor, also after stop().
  Executor::Guard enter() { return executor_->enter(); }
  /// The same, but not while unlocked() runs. REQUIRES: called outside its tasks.
  Executor::Guard enter_between_tasks();
  /// Runs `work` from a task, and lets other threads enter meanwhile.
  void unlocked(FunctionRef<void()> work);
  /// Whether the calling thread is in a task, also an unlocked one, or holds a guard.
  bool inside() const { return executor_->inside() || unlocked_by_ == std::this_thread::get_id(); }
  /// Posts from any thread without entering, also during and after stop(), which drops the task.
  void post(std::function<void()> task);
  /// Runs what is due, in poll mode.
  void poll();
  /// Throws kUnavailable where stop() comes first, kConflict "inside" under the executor: there it
  /// would wait for ever.
  bool wait(const std::function<bool()>& done, std::chrono::nanoseconds timeout) override;
  bool ready(detail::PendingBase& state) override;
  void when_done(std::shared_ptr<detail::PendingBase> state,
                 std::function<void()> callback) override;
  void locked(const std::function<void()>& body) override;
  Error timeout_error(std::chrono::milliseconds waited) override;
  /// Sets why the hub is out of reach; empty if it is not. Returns whether that is a change. Under
  /// the executor.
  bool set_offline_cause(const std::string& cause) {
    return std::exchange(offline_cause_, cause) != cause;
  }
  /// Marks a result as done and posts its callbacks. Under the executor.
  void complete(detail::PendingBase& state);
  /// Starts watching for work, the first time. Throws kMalformed unless in poll mode.
  adapters::Wakeup& wakeup();
  /// Ends the executor's tasks and its thread, then runs the callbacks of all results that are
  /// left. REQUIRES: called outside its tasks.
  void stop();

  /// The program has destroyed its syncer from inside: from now on, none of its callbacks is
  /// called, and each unfinished result fails. Under the executor.
  void abandon() { abandoned_ = true; }
  bool abandoned() const { return abandoned_; }
  /// The user's data is deleted, so her lists must show none of it.
  void note_wipe() { is_wiped_ = true; }
  bool is_wiped() const { return is_wiped_; }
  /// Runs the callbacks of all results that are left. REQUIRES: abandoned or stopped.
  void finish_awaited();
  /// Waits until no thread is in poll() or wait(). REQUIRES: abandoned.
  void wait_for_callers() const;

 private:
  struct Awaited {
    std::shared_ptr<detail::PendingBase> state;
    std::list<std::function<void()>> callbacks;
  };
  void post_callbacks(const detail::PendingBase* state);
  /// Counts a caller of poll() or wait(), and keeps a shared runtime alive for it.
  Handle admit_caller();

  std::atomic<bool> abandoned_ = false;
  std::atomic<bool> is_wiped_ = false;
  std::atomic<int> callers_ = 0;
  std::atomic<std::thread::id> unlocked_by_;
  /// Keeps `loop_` alive during post().
  std::mutex posting_;
  // Under the executor.
  std::string offline_cause_;
  std::map<const detail::PendingBase*, Awaited> awaited_;
  std::unique_ptr<adapters::AsioLoop> loop_;
  std::unique_ptr<adapters::AsioExecutor> executor_;
  adapters::PollExecutor* polled_ = nullptr;
  adapters::SystemRandom random_;
  std::unique_ptr<adapters::AsioNetwork> network_;
  std::unique_ptr<adapters::OpenSslTls> tls_;
};

/// Enters the runtime, and lets `start` ask for something; the answer becomes the Pending's.
/// `start` is given a callback that takes a Result<T>.
template <typename T, typename Start>
Pending<T> ask(std::shared_ptr<Runtime> runtime, Start start, std::function<bool()> withdraw = {}) {
  const auto state = std::make_shared<detail::PendingState<T>>();
  state->withdraw = std::move(withdraw);
  const Executor::Guard guard = runtime->executor().enter();
  start([state, owner = runtime.get()](Result<T> result) {
    if (state->done) return;
    if (result.ok()) {
      state->value = std::make_unique<T>(std::move(*result));
    } else {
      state->error = std::make_unique<Error>(result.error());
    }
    owner->complete(*state);
  });
  return Pending<T>(state, std::move(runtime));
}

/// Waits for an answer that the storage posts, outside of tasks.
template <typename T, typename Start>
T wait_for(Runtime& runtime, Start start) {
  const auto answer = std::make_shared<std::optional<Result<T>>>();
  {
    const Executor::Guard guard = runtime.executor().enter();
    start([answer](Result<T> result) { answer->emplace(std::move(result)); });
  }
  runtime.wait([answer] { return answer->has_value(); }, Duration::max());
  return std::move(**answer).take_or_throw();
}

/// A callback for what only succeeds or fails, made of one that takes a Result<Unit>.
inline auto unit(std::function<void(Result<Unit>)> done) {
  return [done = std::move(done)](Result<void> result) {
    done(result.ok() ? Result<Unit>(Unit{}) : Result<Unit>(result.error()));
  };
}

/// The same for a live object, made of one that takes a DataObject.
inline auto handle(std::function<void(Result<DataObject>)> done) {
  return [done = std::move(done)](Result<std::shared_ptr<object::LiveObject>> object) {
    done(object.ok() ? Result<DataObject>(DataObject(*object))
                     : Result<DataObject>(object.error()));
  };
}

/// `ws://host:port`, or `wss://`, as a syncer's connector wants it: with `/sync` where no path is
/// given. Throws kMalformed.
std::string sync_url(const std::string& hub);
/// The canonical form of an identity. Throws kMalformed.
std::string checked_identity(const std::string& identity);

}  // namespace syncline

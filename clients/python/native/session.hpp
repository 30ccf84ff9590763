// Session: a C++ syncer in poll mode, its lock, and the queue of events for Python's callbacks.
//
// The library calls back while the lock is held. Those callbacks only queue an event, and Python
// takes it after the lock is released. docs/internals/decisions/0090-python-client.md says why.
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <vector>

#include "event_queue.hpp"
#include "gil.hpp"
#include "lock.hpp"
#include "syncline/syncer.hpp"

namespace syncline::python {

class Document;

using Seconds = std::chrono::duration<double>;

/// A local object has a session without a syncer. Thread: any; calls need the GIL unless noted.
class Session {
 public:
  /// Holds the lock.
  class Entry {
   public:
    explicit Entry(Session& session) : session_(session) { session.enter(); }
    ~Entry() { session_.leave(); }
    Entry(const Entry&) = delete;
    Entry& operator=(const Entry&) = delete;

   private:
    Session& session_;
  };

  /// `dispatcher` is the Python object that runs callbacks and hooks. It is held weakly.
  explicit Session(nb::handle dispatcher) : dispatcher_(dispatcher) {}
  ~Session();

  /// Starts the syncer. Throws as its constructor does.
  void start(SyncerOptions options);
  /// Destroys the syncer, if there is one. Throws kConflict "inside" under the lock.
  void close();
  /// Wipes the syncer and closes the session. Throws as close(), syncer() and Syncer::wipe() do.
  /// With `spares_edits` it is a Syncer::sign_out() that does not wait.
  void wipe(bool spares_edits);
  bool is_closed() const { return is_closed_; }
  /// Throws kUnavailable "closed". REQUIRES: the lock.
  Syncer& syncer();
  /// Makes all syncers that exist unusable. Call it in the child of a fork.
  static void note_fork() { ++forks_; }

  /// Takes the lock. Throws as Lock::acquire does, and kUnavailable "forked".
  void enter();
  /// Releases it, and leaves new events to the thread in await_events(). Needs no GIL.
  void leave();
  /// Releases it, and has the dispatcher deliver the events that were posted under it.
  void leave_and_deliver();
  /// Runs `body` under the lock, and then the callbacks that it has caused.
  template <typename Body>
  void write(const Body& body) {
    enter();
    try {
      require_transaction_task();
      body();
    } catch (...) {
      leave();
      throw;
    }
    leave_and_deliver();
  }
  /// Throws kConflict "inside" if this thread has the lock.
  void require_outside() const;
  /// Throws kConflict "inside" if another asyncio task awaits in a transaction, whose rollback
  /// would discard this task's write. REQUIRES: the lock.
  void require_transaction_task() const;
  /// Destroys `garbage` under the lock, now or when its holder releases it. Never waits.
  /// REQUIRES: it has no Python object.
  void dispose(std::shared_ptr<void> garbage) noexcept;

  /// Handles the syncer's due timers and received messages.
  void poll();
  /// Polls until `done`, which runs under the lock, is true. Returns false after `timeout`. Throws
  /// KeyboardInterrupt.
  bool wait(FunctionRef<bool()> done, Seconds timeout);
  /// Polls whenever there is work, until the session is closed. It runs no callback. Thread: one.
  void keep_polling();
  /// Blocks until there are events to deliver, or work for poll() that no thread in keep_polling()
  /// does. Returns false once the session is closed. Thread: one.
  bool await_events();
  /// Makes await_events() return. Needs no GIL.
  void announce();

  /// Needs no GIL. REQUIRES: the lock.
  void post(Event event) { events_->post(std::move(event)); }
  /// Throws kUnavailable "forked".
  EventQueue& events();

  /// Returns None once the dispatcher is gone.
  nb::object dispatcher() const { return call_python(dispatcher_); }
  /// Limits each wait for the lock.
  Seconds lock_timeout{30};
  /// Identifies the asyncio task of the open transaction; null if there is none. Under the lock.
  const void* transaction_task = nullptr;
  /// The objects that Python has views of. Guarded by the GIL.
  std::map<const object::LiveObject*, std::weak_ptr<Document>> documents;

 private:
  bool is_inherited() const { return has_syncer_ && forks_ != forks_at_start_; }
  /// Throws kUnavailable "forked" if it is inherited.
  void require_own_process() const;
  /// Destroys the syncer, and wakes the threads that serve it. REQUIRES: the lock.
  void end();
  /// Needs no GIL. REQUIRES: the lock.
  void poll_locked();
  /// Returns whether events were posted since the last call. REQUIRES: the lock.
  bool hand_over();
  /// Wakes all threads that wait for work. Needs no GIL.
  void signal();

  static inline int forks_ = 0;
  const int forks_at_start_ = forks_;
  const nb::weakref dispatcher_;
  bool has_syncer_ = false;
  std::atomic<bool> is_closed_ = false;
  /// Leaked in a forked child, as `signalled_` is.
  std::unique_ptr<EventQueue> events_ = std::make_unique<EventQueue>();
  /// Whether a thread is in keep_polling(). Otherwise the one in await_events() has that done.
  std::atomic<bool> has_poller_ = false;

  Lock lock_;
  std::unique_ptr<Syncer> syncer_;
  Handle wakeups_;
  /// The value of `events_->posted()` when the lock was last released.
  std::uint64_t handed_over_ = 0;
  bool has_skipped_poll_ = false;

  /// Guards the rest. It is held only briefly.
  std::mutex mutex_;
  /// Leaked in a forked child, where destroying it would wait for the parent's threads.
  std::unique_ptr<std::condition_variable> signalled_ = std::make_unique<std::condition_variable>();
  std::atomic<std::uint64_t> signals_ = 0;
  std::vector<std::shared_ptr<void>> garbage_;
  std::atomic<bool> has_garbage_ = false;
};

/// Owns a value of the library whose destructor needs the session's lock.
template <typename T>
class Guarded {
 public:
  Guarded(std::shared_ptr<Session> session, T value)
      : session_(std::move(session)), value_(std::make_shared<T>(std::move(value))) {}
  Guarded(Guarded&&) noexcept = default;
  Guarded& operator=(Guarded&&) = delete;
  ~Guarded() { reset(); }

  void reset() {
    if (value_) session_->dispose(std::move(value_));
  }
  /// REQUIRES: the lock.
  T* operator->() const { return value_.get(); }
  T& operator*() const { return *value_; }
  const std::shared_ptr<Session>& session() const { return session_; }

 private:
  std::shared_ptr<Session> session_;
  std::shared_ptr<T> value_;
};

/// Keeps a callback of the library registered.
using Registration = Guarded<Handle>;

}  // namespace syncline::python

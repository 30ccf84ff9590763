// Counts the bytes that a host has accepted and not yet got rid of: those that wait for the disk,
// and those on their way to another thread. Sessions stop reading from writers while the count is
// high, which bounds the host's memory and the time that other writers wait for the disk.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>

#include "room/tuning.hpp"
#include "syncline/handle.hpp"

namespace syncline::room {

/// Identity. Thread: the rooms' executor.
class Backlog {
 public:
  /// Counts an append that carries `bytes`.
  void add(std::size_t bytes) { add_output(bytes + kAppendOverheadBytes); }
  /// Uncounts an append that succeeded or failed.
  void remove(std::size_t bytes) { remove_output(bytes + kAppendOverheadBytes); }

  /// Output is what this thread's rooms have produced: appends, and messages to other threads.
  void add_output(std::size_t bytes) { output_ += bytes; }
  void remove_output(std::size_t bytes) {
    output_ -= bytes;
    wake();
  }
  /// Forwarded is what this thread's sessions have sent to the rooms of other threads.
  void add_forwarded(std::size_t bytes) { forwarded_ += bytes; }
  void remove_forwarded(std::size_t bytes) {
    forwarded_ -= bytes;
    wake();
  }

  /// What this thread has sent to the rooms of other hubs is output too.
  void add_exported(std::size_t bytes) {
    exported_ += bytes;
    add_output(bytes);
  }
  void remove_exported(std::size_t bytes) {
    exported_ -= bytes;
    remove_output(bytes);
  }

  bool full() const { return output_ + forwarded_ > kBacklogBytes; }
  bool output_full() const { return output_ > kBacklogBytes; }
  /// The same without what is exported. Other hubs wait for this, so two never wait for each other.
  bool local_output_full() const { return output_ - exported_ > kBacklogBytes; }

  /// Calls `resume` once the backlog is half empty. Callers resume in the order of their calls.
  /// REQUIRES: full(); the backlog outlives the handle.
  Handle when_drained(std::function<void()> resume) { return wait(waiting_, std::move(resume)); }
  /// The same for the output alone. REQUIRES: output_full().
  Handle when_output_drained(std::function<void()> resume) {
    return wait(waiting_for_output_, std::move(resume));
  }

 private:
  using Waiters = std::map<std::uint64_t, std::function<void()>>;

  Handle wait(Waiters& waiters, std::function<void()> resume) {
    waiters.emplace(++last_waiter_, std::move(resume));
    return Handle([&waiters, waiter = last_waiter_] { waiters.erase(waiter); });
  }

  void wake() {
    while (output_ <= kBacklogBytes / 2 && !waiting_for_output_.empty())
      waiting_for_output_.extract(waiting_for_output_.begin()).mapped()();
    while (output_ + forwarded_ <= kBacklogBytes / 2 && !waiting_.empty())
      waiting_.extract(waiting_.begin()).mapped()();
  }

  std::size_t output_ = 0;
  std::size_t forwarded_ = 0;
  std::size_t exported_ = 0;
  std::uint64_t last_waiter_ = 0;
  Waiters waiting_;
  Waiters waiting_for_output_;
};

}  // namespace syncline::room

// Counts the bytes that a host's rooms have handed to the storage and that are not durable yet.
// Sessions stop reading from writers while the count is high, which bounds the host's memory and
// the time that other writers wait for the disk.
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
  void add(std::size_t bytes) { bytes_ += bytes + kAppendOverheadBytes; }

  /// Uncounts an append that succeeded or failed.
  void remove(std::size_t bytes) {
    bytes_ -= bytes + kAppendOverheadBytes;
    while (bytes_ <= kBacklogBytes / 2 && !waiting_.empty())
      waiting_.extract(waiting_.begin()).mapped()();
  }

  bool full() const { return bytes_ > kBacklogBytes; }

  /// Calls `resume` once the backlog is half empty. Callers resume in the order of their calls.
  /// REQUIRES: full(); the backlog outlives the handle.
  Handle when_drained(std::function<void()> resume) {
    waiting_.emplace(++last_waiter_, std::move(resume));
    return Handle([this, waiter = last_waiter_] { waiting_.erase(waiter); });
  }

 private:
  std::size_t bytes_ = 0;
  std::uint64_t last_waiter_ = 0;
  std::map<std::uint64_t, std::function<void()>> waiting_;
};

}  // namespace syncline::room

// PendingUpdates: holds the members' updates that wait for missing changes, within limits of size
// and time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <utility>

#include "base/function_ref.hpp"
#include "room/services.hpp"

namespace syncline::room {

/// Identity. Thread: the room's executor.
class PendingUpdates {
 public:
  /// Answers an update that has exceeded a limit.
  using Reject = std::function<void(const Member&, std::uint64_t sequence, bus::UpdateRefused)>;
  /// Takes a member's update `index`, or advances `index`. Returns whether the document changed.
  using Retry = FunctionRef<bool(Member&, std::size_t& index)>;

  /// `room` must outlive it.
  PendingUpdates(const RoomServices& room, Reject reject)
      : room_(room), reject_(std::move(reject)) {}
  PendingUpdates(const PendingUpdates&) = delete;
  PendingUpdates& operator=(const PendingUpdates&) = delete;

  void add(Member& member, Parked parked);
  Parked take(Member& member, std::size_t index);
  /// Drops the updates of `member` without an answer.
  void drop(Member& member);
  /// Calls `retry` for all updates, until a round changes nothing.
  void retry_all(Retry retry) const;

 private:
  const RoomServices& room_;
  const Reject reject_;
  /// Of all members.
  std::size_t count_ = 0;
};

}  // namespace syncline::room

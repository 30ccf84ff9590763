// SchemaChanges: gives an object another schema, minimum app version and content in one step.
//
// The operations run on a copy first, and the new schema checks all of that copy. The update and
// the head then go to the log in one append, so a crash leaves the old or the new object.
#pragma once

#include <functional>

#include "room/write/writes.hpp"

namespace syncline::room {

/// Identity. Thread: the room's executor.
class SchemaChanges {
 public:
  struct Hooks {
    std::function<void(const Member&, bus::Unsubscribed)> end_subscription;
    /// Called after a change, since rules can test the schema's name.
    std::function<void(const bus::Message&)> rights_changed;
  };

  /// `room` and `writes` must outlive it.
  SchemaChanges(const RoomServices& room, Writes& writes, Hooks hooks)
      : room_(room), writes_(writes), hooks_(std::move(hooks)) {}

  /// REQUIRES: as for JobQueue::run().
  void receive(const bus::Message& message, const bus::SetSchema& request);

 private:
  struct Plan;

  /// Checks the rights that a change needs besides `administer`.
  Result<void> authorize(const bus::Message& message, const Plan& plan) const;
  Result<Plan> plan_for(const bus::Message& message, const bus::SetSchema& request) const;
  /// Returns the write that carries out `plan`, and notes the outcome there. Safe on a worker.
  Result<Write> rehearse(Plan& plan, const Writer& writer, std::uint64_t memory_max) const;
  void change_head(const Plan& plan);
  void finish(const bus::Message& message, const Plan& plan);

  const RoomServices& room_;
  Writes& writes_;
  const Hooks hooks_;
};

}  // namespace syncline::room

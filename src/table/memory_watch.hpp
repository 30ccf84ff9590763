// MemoryWatch: unloads a table's idle rooms when the hub needs their memory, and returns what they
// have freed to the system.
#pragma once

#include <functional>
#include <string>

#include "base/callback_scope.hpp"
#include "room/ports.hpp"

namespace syncline::table {

/// Part of a RoomTable. It does nothing without Ports::memory. Identity. Thread: the executor.
class MemoryWatch {
 public:
  /// Unloads the idle rooms of `tenant`; all if that is null.
  using UnloadIdle = std::function<void(const stored::Tenant* tenant)>;

  /// `ports` must outlive it. `unload_idle` is called in a turn of its own.
  MemoryWatch(const room::Ports& ports, UnloadIdle unload_idle);

  /// Tells the hub's other threads of an idle room, until the handle ends.
  Handle count_idle_room() const;
  /// Call it when a room has been used or unloaded. The process is then measured soon.
  void check_soon();

 private:
  const room::Ports& ports_;
  /// Runs until the check has ended.
  Handle check_;
  bool checks_again_ = false;
  CallbackScope scope_;
  Handle evictor_;
};

}  // namespace syncline::table

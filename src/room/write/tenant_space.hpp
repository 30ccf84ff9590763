// TenantSpace: applies the limits of an object's tenant to its writes, and follows up on them.
//
// A member's update that does not fit is not rejected for good. A syncer sends it again by itself.
// A Yjs client cannot, so it gets a sync step 1 once there is space.
#pragma once

#include <cstddef>
#include <optional>
#include <span>

#include "base/function_ref.hpp"
#include "room/services.hpp"

namespace syncline::room {

/// Identity. Thread: the room's executor; the const methods are safe on a worker.
class TenantSpace {
 public:
  /// `room` must outlive it.
  explicit TenantSpace(const RoomServices& room) : room_(room) {}

  /// Whether a limit of the tenant keeps the object from growing.
  bool is_exhausted() const { return reached_limit().has_value(); }
  /// Whether a write may add `added` bytes to the document, if it frees `freed()`.
  bool admits(std::size_t added, FunctionRef<std::size_t()> freed) const;
  /// Returns the 413 "tenant_full" error.
  Error refuse() const;
  /// Whether a request other than a write may be handled. Some of them store more.
  Result<void> check_request(const bus::Body& request) const;

  /// Notes that an update of `member` was left out for lack of space.
  void await_space(Member& member);
  /// Call it for each accepted or refused write. In a full tenant, it makes the room store a
  /// snapshot soon, which frees the log.
  void note_write();

 private:
  std::optional<stored::Tenant::Limit> reached_limit() const;
  Result<void> check_setting(const Value& wanted, const Value& current) const;
  void check_space();

  const RoomServices& room_;
  Handle fold_timer_;
  Handle space_timer_;
};

/// Whether the tenants of `urls` may have these further objects. Error: 413 "tenant_full".
Result<void> check_new_objects(const Ports& ports, std::span<const std::string> urls);

/// Sends a Yjs client a sync step 1, unless it has yet to answer the last one.
void ask_for_missing(const RoomServices& room, Member& member);

}  // namespace syncline::room

// The operations of the message `maintain` (docs/reference/protocol.md#maintenance).
#pragma once

#include "bus/message.hpp"

namespace syncline::bus {

namespace maintenance_op {
// The object's rules decide on these.
inline constexpr const char* kUsage = "usage";
inline constexpr const char* kEraseHistory = "erase_history";
// These need the grant `**=admin`.
inline constexpr const char* kListAll = "list_all";
inline constexpr const char* kTenants = "tenants";
inline constexpr const char* kBeginTenantDeletion = "begin_tenant_deletion";
inline constexpr const char* kDelete = "delete";
inline constexpr const char* kPurge = "purge";
inline constexpr const char* kEraseIdentity = "erase_identity";
inline constexpr const char* kRestoreBegin = "restore_begin";
inline constexpr const char* kRestorePut = "restore_put";
inline constexpr const char* kRestoreCommit = "restore_commit";
inline constexpr const char* kRestoreTombstone = "restore_tombstone";
}  // namespace maintenance_op

inline bool is_maintenance(const Body& body, std::string_view op) {
  const auto* const request = std::get_if<Maintain>(&body);
  return request != nullptr && request->op == op;
}

/// The directory answers these, which name no object.
inline bool asks_about_tenants(const Body& body) {
  return is_maintenance(body, maintenance_op::kTenants) ||
         is_maintenance(body, maintenance_op::kBeginTenantDeletion);
}

/// Whether the request bypasses the object's rules, and so needs no room.
inline bool is_for_operators(const Body& body) {
  const auto* const request = std::get_if<Maintain>(&body);
  return request != nullptr && request->op != maintenance_op::kUsage &&
         request->op != maintenance_op::kEraseHistory;
}

}  // namespace syncline::bus

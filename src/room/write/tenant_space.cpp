#include "room/write/tenant_space.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "bus/tenants.hpp"
#include "room/tuning.hpp"

namespace syncline::room {

using stored::Tenant;

std::optional<Tenant::Limit> TenantSpace::reached_limit() const {
  const stored::ObjectState& state = room_.state;
  if (!state.tenant || !state.head.durable) return std::nullopt;
  // A Yjs client's first update creates the object.
  if (!state.stored) return state.tenant->limit_on_creation();
  return state.tenant->is_full() ? std::optional(Tenant::kTotalBytes) : std::nullopt;
}

bool TenantSpace::admits(std::size_t added, FunctionRef<std::size_t()> freed) const {
  // A history keeps a second copy of what is added.
  return added == 0 || !is_exhausted() || freed() >= (room_.log.recording() ? 2 : 1) * added;
}

Error TenantSpace::refuse() const {
  if (const auto limit = reached_limit()) return room_.state.tenant->refuse(*limit);
  return {Code::kTooLarge, bus::kTenantFull, "the tenant had no room for earlier changes"};
}

Result<void> TenantSpace::check_request(const bus::Body& request) const {
  const stored::ObjectState& state = room_.state;
  if (!state.tenant) return {};
  if (const auto* const rules = std::get_if<bus::SetAccess>(&request))
    return check_setting(rules->access, state.head.rules.print());
  if (const auto* const schema = std::get_if<bus::SetSchema>(&request))
    return check_setting(schema->schema, state.head.schema);
  const auto* const compact = std::get_if<bus::Compact>(&request);
  if (compact == nullptr || compact->mode != bus::Compact::kNow || !room_.log.recording() ||
      !is_exhausted())
    return {};
  const Error full = refuse();
  return Error(
      full.code(), bus::kTenantFull,
      full.message() + "; a compaction adds a snapshot to the history, unless it erases that");
}

Result<void> TenantSpace::check_setting(const Value& wanted, const Value& current) const {
  const std::uint64_t bytes = stored::setting_memory(wanted);
  const std::uint64_t before = stored::setting_memory(current);
  if (bytes <= std::max(before, kSmallSettingMemory)) return {};
  if (is_exhausted()) return refuse();
  Tenant& tenant = *room_.state.tenant;
  if (tenant.used(Tenant::kMemoryBytes) + bytes - before <= tenant.limit(Tenant::kMemoryBytes))
    return {};
  if (room_.ports.memory != nullptr) room_.ports.memory->evict_for(bytes, &tenant);
  return tenant.refuse(Tenant::kMemoryBytes);
}

void TenantSpace::await_space(Member& member) {
  member.awaits_space = true;
  note_write();
  if (!space_timer_) space_timer_ = room_.jobs.after(kTenantSpacePoll, [this] { check_space(); });
}

void TenantSpace::check_space() {
  const Handle fired = std::exchange(space_timer_, {});
  const bool has_space = !is_exhausted();
  for (auto& [session, member] : room_.subscribers) {
    if (!std::exchange(member.awaits_space, false)) continue;
    if (!has_space)
      await_space(member);
    else if (member.plain)
      ask_for_missing(room_, member);
  }
}

void TenantSpace::note_write() {
  if (fold_timer_ || !is_exhausted()) return;
  fold_timer_ = room_.jobs.after(kFullTenantFoldDelay, [this] {
    const Handle fired = std::exchange(fold_timer_, {});
    room_.log.request_fold();
  });
}

Result<void> check_new_objects(const Ports& ports, std::span<const std::string> urls) {
  std::map<std::shared_ptr<Tenant>, std::uint64_t> counts;
  for (const std::string& url : urls)
    if (const std::shared_ptr<Tenant> tenant = ports.tenant_of(url))
      if (const auto limit = tenant->limit_on_creation(++counts[tenant]))
        return tenant->refuse(*limit);
  return {};
}

void ask_for_missing(const RoomServices& room, Member& member) {
  if (!std::exchange(member.asked, true))
    room.send(member.session, bus::Lacks{.state_vector = room.state.doc->state_vector().encode()});
}

}  // namespace syncline::room

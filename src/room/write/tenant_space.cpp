#include "room/write/tenant_space.hpp"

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
  // A reload may have taken the tenant away from an object whose members still wait.
  if (!room_.state.tenant)
    return {Code::kTooLarge, bus::kTenantFull, "earlier changes are waiting"};
  return room_.state.tenant->refuse(reached_limit().value_or(Tenant::kTotalBytes));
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

void ask_for_missing(const RoomServices& room, Member& member) {
  if (!std::exchange(member.asked, true))
    room.send(member.session, bus::Lacks{.state_vector = room.state.doc->state_vector().encode()});
}

}  // namespace syncline::room

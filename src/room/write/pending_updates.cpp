#include "room/write/pending_updates.hpp"

#include <algorithm>

#include "room/tuning.hpp"
#include "room/write/write.hpp"

namespace syncline::room {

void PendingUpdates::add(Member& member, Parked parked) {
  const std::uint64_t sequence = parked.sequence;
  const bool is_yjs_edit = member.plain && !parked.relayed;
  if (member.parked_bytes + parked.bytes() > kParkedBytes || member.parked.size() >= kParkedUpdates)
    return reject_(member, sequence,
                   gap_refusal(", and too many updates are already waiting for missing changes"));
  const auto give_up = [this, id = member.id, sequence, is_yjs_edit] {
    Member* const waiting = room_.subscribers.find(id);
    if (waiting == nullptr) return;
    const auto found = std::ranges::find(waiting->parked, sequence, &Parked::sequence);
    if (found == waiting->parked.end()) return;
    take(*waiting, static_cast<std::size_t>(found - waiting->parked.begin()));
    bus::UpdateRefused refusal = gap_refusal();
    if (is_yjs_edit) refusal.reason = bus::kMissingDependency;
    reject_(*waiting, sequence, std::move(refusal));
  };
  parked.timeout = room_.jobs.after(is_yjs_edit ? kParkedEditFor : kParkedFor, give_up);
  member.parked_bytes += parked.bytes();
  ++count_;
  member.parked.push_back(std::move(parked));
}

Parked PendingUpdates::take(Member& member, std::size_t index) {
  Parked parked = std::move(member.parked[index]);
  member.parked.erase(member.parked.begin() + static_cast<std::ptrdiff_t>(index));
  member.parked_bytes -= parked.bytes();
  --count_;
  return parked;
}

void PendingUpdates::drop(Member& member) {
  while (!member.parked.empty()) take(member, member.parked.size() - 1);
}

void PendingUpdates::retry_all(Retry retry) const {
  // Each update that is applied may be what another waits for.
  for (bool progress = true; progress && count_ > 0;) {
    progress = false;
    for (auto& [session, member] : room_.subscribers)
      for (std::size_t index = 0; index < member.parked.size();)
        progress = retry(member, index) || progress;
  }
}

}  // namespace syncline::room

#include "sync/recovery/unseen_parts.hpp"

#include "access/stored.hpp"
#include "sync/trees.hpp"
#include "sync/units.hpp"

namespace syncline::sync {

void reject_unseen_parts(Queue& queue, const Kept& confirmed, const crdt::Doc& hub,
                         const crdt::IdMap* ids, const SharedRejection& why) {
  if (queue.empty()) return;
  const std::unique_ptr<crdt::Doc> seen = base_before(confirmed, queue, {});
  const auto is_same = [&](crdt::ID id) {
    const access::Stored before = access::Stored::at(*seen, id);
    if (!before.exists() || before.is_type()) return true;
    if (ids != nullptr) {
      const std::vector<crdt::IdMap::Run> runs = ids->runs_in({id.client, id.clock, 1});
      if (runs.empty()) return true;
      id = runs.front().to;
    }
    const access::Stored now = access::Stored::at(hub, id);
    return !now.exists() || now.fingerprint() == before.fingerprint();
  };
  const auto saw_all = [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
    if (unit == nullptr || unit->kind != crdt::StructKind::kAny) return true;
    for (crdt::Clock clock = part.clock; clock < part.clock + part.length; ++clock)
      if (!is_same({part.client, clock})) return false;
    return true;
  };
  crdt::IdSet rejected;
  for (Outbox::Entry& entry : queue) {
    const crdt::Update update = decoded(*entry.update);
    if (entry.relayed ||
        (!overlap(update.deletes, rejected) && crdt::all_parts(*seen, update.deletes, saw_all)))
      continue;
    rejected.add(units_of(update));
    if (!entry.refused) entry.rejection = why;
    entry.refused = true;
  }
}

}  // namespace syncline::sync

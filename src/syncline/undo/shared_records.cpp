#include "syncline/undo/shared_records.hpp"

#include <utility>
#include <vector>

#include "crdt/inspect.hpp"
#include "crdt/redo.hpp"

namespace syncline {

void spare_containers(const crdt::Doc& doc, crdt::StackItem& step,
                      FunctionRef<bool(crdt::ID)> stays) {
  std::vector<crdt::UnitView> spared;
  crdt::all_parts(doc, step.insertions.ids(), [&](const crdt::UnitView* unit, const auto&) {
    if (unit != nullptr && stays(unit->id)) spared.push_back(*unit);
    return true;
  });
  while (!spared.empty()) {
    const crdt::UnitView unit = spared.back();
    spared.pop_back();
    step.insertions.remove(unit.id.client, unit.id.clock, unit.length);
    step.deletions.remove(unit.id.client, unit.id.clock, unit.length);
    if (unit.kind == crdt::StructKind::kType)
      crdt::each_struct_in(doc, {.holder = unit.id},
                           [&](const crdt::UnitView& inner) { spared.push_back(inner); });
  }
}

void SharedRecords::note(std::span<const crdt::ID> made, const crdt::StackItem& step) {
  records_.insert(made.begin(), made.end());
  if (records_.empty()) return;
  own_clients_.insert(step.insertions.clients().begin(), step.insertions.clients().end());
}

void SharedRecords::note(const crdt::Restoration& restoration) {
  if (records_.contains(restoration.source)) records_.insert(restoration.copy);
}

void SharedRecords::spare(crdt::Doc& doc, crdt::StackItem& step) const {
  if (records_.empty()) return;
  spare_containers(doc, step, [&](crdt::ID made) {
    return records_.contains(made) && holds_foreign(doc, crdt::latest_copy(doc, made));
  });
}

bool SharedRecords::holds_foreign(const crdt::Doc& doc, crdt::ID type) const {
  bool found = false;
  for (std::vector<crdt::ID> open{type}; !open.empty() && !found;) {
    const crdt::ID holder = open.back();
    open.pop_back();
    if (crdt::live_type_at(doc, holder) == nullptr) continue;
    // Deleted content counts too, since its author may redo it.
    crdt::each_struct_in(doc, {.holder = holder}, [&](const crdt::UnitView& unit) {
      found = found || !own_clients_.contains(unit.id.client);
      if (unit.kind == crdt::StructKind::kType) open.push_back(unit.id);
    });
  }
  return found;
}

void SharedRecords::carry_over(const crdt::Succession& succession) {
  for (const crdt::ID old : std::exchange(records_, {}))
    if (const std::optional<crdt::ID> record = succession.own_id(old)) records_.insert(*record);
  for (const crdt::ClientId client : std::exchange(own_clients_, {}))
    for (const crdt::IdMap::Run& run :
         succession.own_runs_in({client, 0, crdt::clock_of(succession.before, client)}))
      own_clients_.insert(run.to.client);
}

}  // namespace syncline

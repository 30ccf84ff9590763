#include "sync/recovery/overtaken_writes.hpp"

#include <map>

#include "bus/message.hpp"
#include "crdt/inspect.hpp"
#include "sync/trees.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

bool is_live_record(const crdt::UnitView& unit, const crdt::Doc& doc) {
  if (unit.deleted || unit.kind != crdt::StructKind::kType) return false;
  return unit.key ? crdt::live_type_at(doc, unit.id)->kind() == crdt::TypeKind::kMap
                  : unit.parent.kind == crdt::TypeKind::kArray;
}

}  // namespace

Error moved_meanwhile(const std::string& what, const std::string& url) {
  return {
      Code::kConflict, bus::kMovedMeanwhile,
      what + " undone because another client has moved, changed or removed the record in " + url};
}

crdt::IdSet records_removed_by(const crdt::Update& update, const crdt::Doc& doc, Removals which) {
  crdt::IdSet records;
  if (which == Removals::kPossibleMoves && update.structs.empty()) return records;
  crdt::all_parts(doc, update.deletes, [&](const crdt::UnitView* unit, const crdt::IdRange&) {
    if (unit != nullptr && (which == Removals::kAll || !unit->key) && is_live_record(*unit, doc))
      records.add(unit->id.client, unit->id.clock, 1);
    return true;
  });
  return records;
}

Changes find_overtaken(crdt::Doc& local, FunctionRef<Kept()> confirmed, const Queue& queue,
                       FunctionRef<bool(crdt::ID)> is_gone, const crdt::StateVector& accepted,
                       const crdt::IdSet& except) {
  std::map<crdt::ID, bool> verdicts;
  const auto is_overtaken = [&](crdt::ID holder) {
    const auto [verdict, is_new] = verdicts.try_emplace(holder, false);
    for (std::optional<crdt::ID> at = holder; is_new && at && !verdict->second;) {
      const crdt::UnitView unit = *crdt::unit_at(local, *at);
      if (unit.deleted) break;
      verdict->second = is_live_record(unit, local) && is_gone(*at);
      at = unit.parent.holder;
    }
    return verdict->second;
  };
  const auto add_overtaken = [&](const crdt::IdSet& units, crdt::IdSet& out) {
    crdt::all_parts(local, units, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
      if (unit != nullptr && !unit->is_gc() && unit->parent.holder &&
          is_overtaken(*unit->parent.holder))
        out.add(part.client, part.clock, part.length);
      return true;
    });
  };
  crdt::IdSet inserted;
  crdt::IdSet deleted;
  for (const Outbox::Entry& entry : queue) {
    if (entry.refused || entry.relayed) continue;
    const crdt::Update update = decoded(*entry.update);
    if (has_reached(update, accepted)) continue;
    add_overtaken(units_of(update), inserted);
    add_overtaken(update.deletes, deleted);
  }
  inserted = minus(std::move(inserted), except);
  if (inserted.empty() && deleted.empty()) return {};

  const std::unique_ptr<crdt::Doc> without_them = base_document(confirmed(), 0);
  for (const Outbox::Entry& entry : queue) {
    crdt::Update update = decoded(*entry.update);
    update.deletes = minus(std::move(update.deletes), deleted);
    without_them->apply(std::move(update));
  }
  without_them->apply({.structs = {}, .deletes = std::move(inserted)});
  return object::restorable_difference(*without_them, local);
}

}  // namespace syncline::sync

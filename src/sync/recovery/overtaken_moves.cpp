#include "sync/recovery/overtaken_moves.hpp"

#include <algorithm>
#include <iterator>
#include <map>

#include "sync/recovery/overtaken_groups.hpp"
#include "sync/recovery/overtaken_writes.hpp"
#include "sync/trees.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

/// Returns the first source of each record that outdated moves have copied, by its last copy.
std::map<crdt::ID, crdt::ID> outdated_sources(const Queue& queue) {
  std::map<crdt::ID, crdt::ID> sources;
  for (const Outbox::Entry& entry : queue)
    for (const crdt::Move& move : entry.tentative.moves) {
      const auto earlier = sources.extract(move.from);
      if (earlier || entry.has_lost_source)
        sources.emplace(move.to, earlier ? earlier.mapped() : move.from);
    }
  return sources;
}

/// Returns an update that only uses up the IDs of `update`.
SharedBytes without_effect(crdt::Update update) {
  update.deletes = {};
  for (auto& [client, structs] : update.structs)
    for (crdt::Struct& one : structs)
      if (one.is_item()) one = {.id = one.id, .length = one.length};
  return share(crdt::encode_update_v1(update));
}

bool writes_only_in(const crdt::IdSet& records, const crdt::Update& update, const crdt::Doc& doc) {
  const auto is_inside = [&](const crdt::UnitView* unit, const crdt::IdRange&) {
    if (unit == nullptr || unit->is_gc()) return true;
    for (auto at = unit->parent.holder; at; at = crdt::unit_at(doc, *at)->parent.holder)
      if (records.contains(*at)) return true;
    return false;
  };
  return crdt::all_parts(doc, units_of(update), is_inside) &&
         crdt::all_parts(doc, update.deletes, is_inside);
}

}  // namespace

Changes find_writes_around_moves(crdt::Doc& local, const Kept& confirmed, const Queue& queue,
                                 FunctionRef<bool(crdt::ID)> is_live,
                                 const crdt::StateVector& accepted) {
  crdt::IdSet sources;
  crdt::IdSet copies;
  for (const auto& [copy, source] : outdated_sources(queue)) {
    if (crdt::live_type_at(local, copy) == nullptr || is_live(source) || is_live(copy) ||
        source.clock >= accepted.get(source.client))
      continue;
    sources.add(source.client, source.clock, 1);
    // Otherwise the report of a record around the copy may have these writes.
    if (const auto list = crdt::unit_at(local, copy)->parent.holder; !list || is_live(*list))
      copies.add(copy.client, copy.clock, 1);
  }
  if (sources.empty()) return {};

  Changes changes;
  const auto add_writes = [&](const crdt::IdSet& records, crdt::Doc& doc, const Queue& edits) {
    Overtaken found = find_overtaken(
        doc, [&] { return confirmed; }, edits, [&](crdt::ID id) { return records.contains(id); },
        accepted);
    mark_groups(found.changes, edits, doc);
    std::ranges::move(found.changes, std::back_inserter(changes));
  };
  // `local` has forgotten the content of the sources.
  const std::unique_ptr<crdt::Doc> unmoved = base_document(confirmed, 0);
  Queue edits = queue;
  for (Outbox::Entry& entry : edits) {
    if (entry.has_lost_source) entry.update = without_effect(decoded(*entry.update));
    unmoved->apply(decoded(*entry.update));
  }
  add_writes(sources, *unmoved, edits);

  // An edit that also writes elsewhere was rejected whole, and must not be resumed in part.
  edits = queue;
  for (Outbox::Entry& entry : edits)
    entry.refused = entry.rejection || !entry.tentative.moves.empty() ||
                    !writes_only_in(copies, decoded(*entry.update), local);
  add_writes(copies, local, edits);
  return changes;
}

}  // namespace syncline::sync

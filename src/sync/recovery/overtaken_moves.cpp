#include "sync/recovery/overtaken_moves.hpp"

#include <algorithm>
#include <iterator>
#include <map>

#include "sync/recovery/overtaken_groups.hpp"
#include "sync/recovery/undone_edits.hpp"
#include "sync/trees.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

/// Returns the unit that stands for `id` if that is a cancelled copy, and otherwise `id`.
crdt::ID source_of(crdt::ID id, const UndoneEdits& undone) {
  return undone.sources_of(crdt::IdRange{id.client, id.clock, 1}).front().source;
}

/// Returns the first source of each record that outdated moves have copied, by its last copy.
std::map<crdt::ID, crdt::ID> outdated_sources(const Queue& queue, const UndoneEdits& undone) {
  std::map<crdt::ID, crdt::ID> sources;
  for (const Outbox::Entry& entry : queue)
    for (const crdt::Move& move : entry.tentative.moves) {
      // A redo continues the move that was undone.
      const crdt::ID from =
          entry.tentative.restored.empty() ? move.from : source_of(move.from, undone);
      const auto earlier = sources.extract(from);
      if (earlier || entry.has_lost_source)
        sources.emplace(move.to, earlier ? earlier.mapped() : from);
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

Overtaken find_writes_around_moves(crdt::Doc& local, const Kept& confirmed, const Queue& queue,
                                   const UndoneEdits& undone, FunctionRef<bool(crdt::ID)> is_live,
                                   const crdt::StateVector& accepted) {
  const auto is_accepted = [&](crdt::ID id) { return id.clock < accepted.get(id.client); };
  crdt::IdSet sources;
  crdt::IdSet copies;
  for (const auto& [copy, source] : outdated_sources(queue, undone)) {
    if (crdt::live_type_at(local, copy) == nullptr || is_live(source) || is_live(copy) ||
        !is_accepted(source_of(source, undone)))
      continue;
    sources.add(source.client, source.clock, 1);
    // Otherwise the report of a record around the copy may have these writes.
    if (const auto list = crdt::unit_at(local, copy)->parent.holder; !list || is_live(*list))
      copies.add(copy.client, copy.clock, 1);
  }
  if (sources.empty()) return {};

  Overtaken all;
  const auto add_writes = [&](const crdt::IdSet& records, crdt::Doc& doc,
                              const EditSelection& edits) {
    Overtaken found = find_overtaken(
        doc, [&] { return confirmed; }, edits, [&](crdt::ID id) { return records.contains(id); },
        accepted, cancelled_writes(undone, edits, doc));
    mark_groups(found.changes, edits, doc);
    std::ranges::move(found.changes, std::back_inserter(all.changes));
    all.units.add(found.units);
  };
  // `local` has forgotten the content of the sources.
  const std::unique_ptr<crdt::Doc> unmoved = base_document(confirmed, 0);
  Queue edits = queue;
  const crdt::IdSet restored = undone.copies_of(sources);
  for (Outbox::Entry& entry : edits) {
    crdt::Update update = decoded(*entry.update);
    // A move that was undone is left out too, with its undo.
    if (entry.has_lost_source || overlap(undone.sources_of(update.deletes), sources) ||
        overlap(units_of(update), restored))
      entry.update = without_effect(std::move(update));
    unmoved->apply(decoded(*entry.update));
  }
  add_writes(sources, *unmoved, {edits, is_standing});

  // An edit that also writes elsewhere was rejected whole, and must not be resumed in part.
  const auto is_in_copies = [&](const Outbox::Entry& entry) {
    return !entry.relayed && !entry.rejection && entry.tentative.moves.empty() &&
           writes_only_in(copies, decoded(*entry.update), local);
  };
  add_writes(copies, local, {queue, is_in_copies});
  return all;
}

}  // namespace syncline::sync

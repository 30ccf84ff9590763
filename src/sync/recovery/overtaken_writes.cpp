#include "sync/recovery/overtaken_writes.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <ranges>

#include "crdt/inspect.hpp"
#include "object/resume/element_index.hpp"
#include "object/roots.hpp"
#include "sync/recovery/overtaken_groups.hpp"
#include "sync/recovery/overtaken_removals.hpp"
#include "sync/recovery/undone_edits.hpp"
#include "sync/trees.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

/// Here a record is any shared type in a list or map, so also a list or text that is a member.
bool is_live_record(const crdt::UnitView& unit) {
  return !unit.deleted && unit.kind == crdt::StructKind::kType &&
         (unit.key || unit.parent.kind == crdt::TypeKind::kArray);
}

/// Returns the records of `doc` that `update` removes.
crdt::IdSet records_removed_by(const crdt::Update& update, const crdt::Doc& doc, Removals which) {
  crdt::IdSet records;
  if (which == Removals::kPossibleMoves && update.structs.empty()) return records;
  crdt::all_parts(doc, update.deletes, [&](const crdt::UnitView* unit, const crdt::IdRange&) {
    if (unit != nullptr && (which == Removals::kAll || !unit->key) && is_live_record(*unit))
      records.add(unit->id.client, unit->id.clock, 1);
    return true;
  });
  return records;
}

bool inserts_type(const crdt::Update& update) {
  return std::ranges::any_of(update.structs, [](const auto& of) {
    return std::ranges::count(of.second, crdt::StructKind::kType, &crdt::Struct::kind) > 0;
  });
}

bool is_in_deleted_type(const crdt::UnitView& unit, const crdt::Doc& doc) {
  return unit.is_gc() ||
         (unit.parent.holder && crdt::live_type_at(doc, *unit.parent.holder) == nullptr);
}

crdt::IdSet units_of_kind(const crdt::Update& update, crdt::StructKind kind) {
  crdt::IdSet units;
  for (const auto& [client, structs] : update.structs)
    for (const crdt::Struct& one : structs)
      if (one.kind == kind) units.add(client, one.id.clock, one.length);
  return units;
}

/// The IDs that the hub has recorded of rejected insertions.
struct RecordedIds {
  crdt::IdSet elements;
  crdt::IdSet contents;
  /// The elements of each update.
  std::vector<crdt::IdSet> updates;

  /// Returns the elements that the hub may have got together with the edit that removes them.
  /// It logs those in the same way.
  crdt::IdSet removed_with(const crdt::Update& edit) const {
    crdt::IdSet removed = common(edit.deletes, elements);
    const crdt::IdSet units = units_of(edit);
    if (removed.empty() || units.empty()) return removed;
    const auto same = std::ranges::find_if(
        updates, [&](const crdt::IdSet& update) { return overlap(units, update); });
    return same != updates.end() ? common(removed, *same) : crdt::IdSet();
  }
};

/// The hub logs such IDs without content, and then their deletion, both in their author's name.
RecordedIds recorded_in(const std::vector<bus::Part>& log) {
  RecordedIds all;
  for (std::size_t i = 1; i < log.size(); ++i) {
    if (log[i].by != log[i - 1].by) continue;
    const Result<crdt::Update> deletion = crdt::decode_update_v1(*log[i].update);
    if (!deletion.ok() || !deletion->structs.empty()) continue;
    const Result<crdt::Update> insertion = crdt::decode_update_v1(*log[i - 1].update);
    if (!insertion.ok()) continue;
    const crdt::IdSet elements = units_of_kind(*insertion, crdt::StructKind::kDeleted);
    const crdt::IdSet contents = units_of_kind(*insertion, crdt::StructKind::kGC);
    if (elements != units_of(*insertion) || minus(deletion->deletes, contents) != elements)
      continue;
    all.elements.add(elements);
    all.contents.add(contents);
    all.updates.push_back(elements);
  }
  return all;
}

/// Records that were removed while the hub had the queued edits below `accepted`.
struct Stage {
  crdt::StateVector accepted;
  crdt::IdSet records;
};

/// Divides the `records` that `log` removes by the queued edits that precede their removal, oldest
/// first. `accepted` holds at its end. The answers to those edits were lost.
std::vector<Stage> stages_of(crdt::IdSet records, const std::vector<bus::Part>& log,
                             const Queue& queue, const crdt::StateVector& accepted) {
  crdt::IdSet sent;
  for (const Outbox::Entry& entry : queue)
    if (!accepted.clocks().empty()) sent.add(units_of(decoded(*entry.update)));
  sent = common(sent, units_below(accepted));
  if (sent.empty()) return {{accepted, std::move(records)}};
  std::vector<Stage> stages = {{accepted, {}}};
  for (const bus::Part& part : std::views::reverse(log)) {
    const Result<crdt::Update> update = crdt::decode_update_v1(*part.update);
    if (!update.ok()) continue;
    stages.back().records.add(common(update->deletes, records));
    // The log has a write into a removed record as a GC struct.
    if (!overlap(units_of(*update), sent) &&
        !overlap(units_of_kind(*update, crdt::StructKind::kGC), sent))
      continue;
    if (!stages.back().records.empty()) stages.push_back({stages.back().accepted, {}});
    for (const auto& [client, structs] : update->structs)
      stages.back().accepted.set(client, structs.front().id.clock);
  }
  std::ranges::reverse(stages);
  for (Stage& stage : stages) {
    stage.records = common(stage.records, records);
    records = minus(std::move(records), stage.records);
  }
  return stages;
}

/// Returns the `units` that have a matching container, at any depth.
crdt::IdSet units_inside(const crdt::IdSet& units, const crdt::Doc& doc,
                         FunctionRef<bool(crdt::ID)> matches) {
  crdt::IdSet inside;
  crdt::all_parts(doc, units, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
    if (unit == nullptr || unit->is_gc()) return true;
    std::optional<crdt::ID> at = unit->parent.holder;
    while (at && !matches(*at)) at = crdt::unit_at(doc, *at)->parent.holder;
    if (at) inside.add(part.client, part.clock, part.length);
    return true;
  });
  return inside;
}

/// Returns the `records` of `local`, except those of which `parts` bring an equal copy. A move has
/// kept the writes in those.
crdt::IdSet without_copied(const crdt::IdSet& records, const std::vector<bus::Part>& parts,
                           crdt::Doc& local) {
  const std::unique_ptr<crdt::Doc> merged = without(local, {});
  for (const bus::Part& part : parts)
    if (!merged->apply_update_v1(*part.update).ok()) return records;
  std::map<std::string_view, object::ElementIndex> roots;
  crdt::IdSet copied;
  crdt::all_parts(local, records, [&](const crdt::UnitView* unit, const crdt::IdRange&) {
    if (unit->key) return true;
    crdt::TypeView top = unit->parent;
    while (top.holder) top = crdt::unit_at(local, *top.holder)->parent;
    if (crdt::content_of_root(*merged, top.root).kind == crdt::TypeKind::kUntyped) return true;
    const auto index = roots.try_emplace(top.root, object::open_root(*merged, top.root)).first;
    const crdt::Element record = *crdt::live_element_at(local, unit->id);
    for (const object::ListedElement& copy : index->second.find(object::identity_of(record)))
      if (const auto* const type = std::get_if<crdt::SharedType*>(&copy.value);
          type != nullptr && !crdt::unit_at(local, (*type)->id()) &&
          to_json(copy.value) == to_json(record))
        copied.add(unit->id.client, unit->id.clock, 1);
    return true;
  });
  copied.add(units_inside(records, local, [&](crdt::ID id) { return copied.contains(id); }));
  return minus(records, copied);
}

/// Returns `local` as it would be if `queue` had not `inserted` and `deleted` these units.
std::unique_ptr<crdt::Doc> without_writes(const crdt::Doc& local, const Kept& confirmed,
                                          const Queue& queue, const crdt::IdSet& inserted,
                                          const crdt::IdSet& deleted) {
  // Applying a member's value would delete the one that it overwrites.
  const auto is_left_out = [&](crdt::ID id) {
    const std::optional<crdt::UnitView> unit = crdt::unit_at(local, id);
    if (!unit || is_in_deleted_type(*unit, local)) return unit.has_value();
    if (!unit->key || !inserted.contains(id)) return false;
    const crdt::UnitView last = *crdt::value_at(local, unit->parent, *unit->key);
    return inserted.contains({last.id.client, last.end() - 1});
  };
  std::unique_ptr<crdt::Doc> doc = base_document(confirmed, 0);
  for (const Outbox::Entry& entry : queue) {
    crdt::Update update = decoded(*entry.update);
    for (auto& [client, structs] : update.structs)
      for (crdt::Struct& one : structs)
        if (one.is_item() && is_left_out(one.id)) one = {.id = one.id, .length = one.length};
    // The content of a deleted type goes with it, or stays with it.
    crdt::IdSet deletes;
    crdt::all_parts(local, update.deletes, [&](const crdt::UnitView* unit, const auto& part) {
      if (unit != nullptr && !is_in_deleted_type(*unit, local))
        deletes.add(part.client, part.clock, part.length);
      return true;
    });
    update.deletes = overlap(deletes, deleted) ? minus(std::move(deletes), deleted) : deletes;
    doc->apply(std::move(update));
  }
  doc->apply({.structs = {}, .deletes = inserted});
  return doc;
}

/// Returns the writes of the `reached` edits in `records`, as they were before any later edit.
Overtaken in_doubt(const Queue& reached, const Kept& confirmed, const crdt::IdSet& records,
                   const crdt::IdSet& initial) {
  const std::unique_ptr<crdt::Doc> doc = base_document(confirmed, 0);
  for (const Outbox::Entry& entry : reached) doc->apply(decoded(*entry.update));
  const EditSelection edits(reached, is_standing);
  Overtaken found = find_overtaken(
      *doc, [&] { return confirmed; }, edits,
      [&](crdt::ID record) { return records.contains(record); }, {}, {initial});
  mark_groups(found.changes, edits, *doc);
  return {.changes = {},
          .units = std::move(found.units),
          .in_doubt = split_groups(std::move(found.changes))};
}

}  // namespace

Error moved_meanwhile(const std::string& what, const std::string& url) {
  return {
      Code::kConflict, bus::kMovedMeanwhile,
      what + " undone because another client has moved, changed or removed the record in " + url};
}

Error maybe_overtaken(const std::string& url) {
  return {Code::kConflict, "maybe_overtaken",
          "writes may have been undone because another client has moved, changed or removed the "
          "record in " +
              url};
}

crdt::IdSet initial_content(const Queue& queue, const crdt::Doc& local,
                            FunctionRef<bool(crdt::ID)> has_seen) {
  crdt::IdSet content;
  for (const Outbox::Entry& entry : queue) {
    const crdt::Update update = decoded(*entry.update);
    if (!inserts_type(update)) continue;
    const crdt::IdSet units = units_of(update);
    content.add(units_inside(units, local,
                             [&](crdt::ID id) { return units.contains(id) && has_seen(id); }));
  }
  return content;
}

NoWrites cancelled_writes(const UndoneEdits& undone, const EditSelection& edits,
                          const crdt::Doc& local) {
  if (undone.spared.empty()) return {};
  crdt::IdSet in_place;
  crdt::all_parts(local, undone.copies, [&](const crdt::UnitView* unit, const auto& part) {
    if (unit == nullptr || unit->is_gc()) return true;
    const std::optional<crdt::ID>& holder = unit->parent.holder;
    if (!unit->deleted ||
        (is_among(holder, undone.copies) && crdt::live_type_at(local, *holder) != nullptr))
      in_place.add(part.client, part.clock, part.length);
    return true;
  });
  crdt::IdSet units = undone.sources_of(in_place);
  for (const Outbox::Entry& entry : edits.queue())
    if (edits.has(entry)) units = minus(std::move(units), units_of(decoded(*entry.update)));
  const crdt::IdSet copies = undone.copies_of(units);
  units.add(copies);
  return {copies, common(undone.spared, units)};
}

Overtaken find_overtaken(crdt::Doc& local, FunctionRef<Kept()> confirmed,
                         const EditSelection& edits, FunctionRef<bool(crdt::ID)> is_gone,
                         const crdt::StateVector& accepted, const NoWrites& ignored) {
  std::map<crdt::ID, bool> verdicts;
  const auto is_overtaken = [&](crdt::ID holder) {
    const auto [verdict, is_new] = verdicts.try_emplace(holder, false);
    for (std::optional<crdt::ID> at = holder; is_new && at && !verdict->second;) {
      const std::optional<crdt::UnitView> unit = crdt::unit_at(local, *at);
      if (!unit || unit->deleted) break;
      verdict->second = is_live_record(*unit) && is_gone(*at);
      at = unit->parent.holder;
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
  for (const Outbox::Entry& entry : edits.queue()) {
    if (!edits.has(entry)) continue;
    const crdt::Update update = decoded(*entry.update);
    if (has_reached(update, accepted)) continue;
    add_overtaken(units_of(update), inserted);
    add_overtaken(update.deletes, deleted);
  }
  inserted = minus(std::move(inserted), ignored.inserted);
  deleted = minus(std::move(deleted), ignored.deleted);
  if (inserted.empty() && deleted.empty()) return {};
  const auto before = without_writes(local, confirmed(), edits.queue(), inserted, deleted);
  return {object::restorable_difference(*before, local, is_overtaken), std::move(inserted)};
}

Overtaken overtaken_by(const std::vector<bus::Part>& parts, crdt::Doc& local,
                       const PendingEdits& edits, Removals which, const crdt::StateVector& accepted,
                       bool is_log) {
  if (edits.empty()) return {};
  crdt::IdSet records;
  crdt::IdSet removed_twice;
  for (const bus::Part& part : parts) {
    const Result<crdt::Update> update = crdt::decode_update_v1(*part.update);
    if (!update.ok()) continue;
    records.add(records_removed_by(*update, local, which));
    // Clients that overwrite one plain element while online must not pay for a comparison.
    if (!accepted.clocks().empty() || inserts_type(*update))
      removed_twice.add(removed_elements(update->deletes, local));
  }
  if (records.empty() && removed_twice.empty()) return {};
  const Queue queue = edits.outbox().edits();
  for (const Outbox::Entry& entry : queue) records = minus(std::move(records), entry.refused_units);
  if (records.empty() && removed_twice.empty()) return {};
  crdt::IdSet left_out =
      initial_content(queue, local, [&](crdt::ID record) { return records.contains(record); });
  Overtaken overtaken;
  Queue reached;
  for (const Outbox::Entry& entry : queue)
    if (!is_log && has_reached(decoded(*entry.update), accepted)) reached.push_back(entry);
  if (!reached.empty())
    overtaken =
        in_doubt(reached, edits.confirmed(), without_copied(records, parts, local), left_out);
  for (const Stage& stage : stages_of(records, parts, queue, accepted)) {
    Overtaken found = find_overtaken(
        local, [&] { return edits.confirmed(); }, {queue, is_standing},
        [&](crdt::ID record) { return stage.records.contains(record); }, stage.accepted,
        {left_out});
    std::ranges::move(found.changes, std::back_inserter(overtaken.changes));
    overtaken.units.add(found.units);
    left_out.add(found.units);
  }
  if (removed_twice.empty() || !overlap(removed_elements(queue, local), removed_twice))
    return overtaken;
  const Kept confirmed = edits.confirmed();
  const std::unique_ptr<crdt::Doc> hub = base_document(confirmed, 0);
  for (const Outbox::Entry& entry : queue)
    if (crdt::Update update = decoded(*entry.update); has_reached(update, accepted))
      hub->apply(std::move(update));
  for (const bus::Part& part : parts)
    if (!hub->apply_update_v1(*part.update).ok()) return overtaken;
  std::ranges::move(find_overtaken_removals(local, confirmed, queue, *hub),
                    std::back_inserter(overtaken.changes));
  return overtaken;
}

SharedRejection mark_logged_rejections(Queue& queue, const bus::Subscribed& answer,
                                       const std::string& url) {
  if (!answer.complete || queue.size() < 2) return nullptr;
  const RecordedIds recorded = recorded_in(answer.missing);
  if (recorded.elements.empty()) return nullptr;
  std::vector<Outbox::Entry*> rejected;
  bool is_any_used = false;
  crdt::IdSet doubtful;
  // The recorded units that later edits write in, write beside or delete.
  crdt::IdSet used;
  const auto use = [&used](const std::optional<crdt::ID>& id, const crdt::IdSet& among) {
    if (is_among(id, among)) used.add(id->client, id->clock, 1);
  };
  for (auto entry = queue.rbegin(); entry != queue.rend(); ++entry) {
    const crdt::Update update = decoded(*entry->update);
    const crdt::IdSet units = units_of(update);
    doubtful.add(recorded.removed_with(update));
    // A creation that has lost looks the same in the log.
    doubtful.add(entry->tentative.units);
    if (!entry->refused && overlap(units, recorded.elements)) {
      rejected.push_back(&*entry);
      is_any_used = is_any_used || overlap(units, used);
      // Rejected insertions must leave the queue in order. The description of an earlier one
      // replays the queue, and would lose the elements behind one that has left.
      if (entry->relayed || entry->needs_new_ids ||
          overlap(common(units, recorded.elements), doubtful)) {
        rejected.clear();
        is_any_used = false;
      }
    }
    if (overlap(update.deletes, recorded.contents))
      used.add(common(update.deletes, recorded.contents));
    for (const auto& [client, structs] : update.structs)
      for (const crdt::Struct& one : structs) {
        use(one.holder, recorded.elements);
        for (const auto& id : {one.holder, one.origin, one.right_origin})
          use(id, recorded.contents);
      }
  }
  if (!is_any_used) return nullptr;
  SharedRejection why = std::make_shared<const Rejection>(
      Rejection{.error = Error(
                    Code::kDenied, "refused_before",
                    "the hub has rejected an edit of " + url + ", and its reason did not arrive")});
  for (Outbox::Entry* const entry : rejected) {
    entry->refused = true;
    entry->refused_units = units_of(decoded(*entry->update));
    entry->rejection = why;
  }
  return why;
}

}  // namespace syncline::sync

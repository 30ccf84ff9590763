#include "sync/recovery/rejected_edits.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <set>
#include <utility>

#include "access/same_units.hpp"
#include "access/view_mark.hpp"
#include "content/typed_form.hpp"
#include "crdt/inspect.hpp"
#include "crdt/stored_state.hpp"
#include "crdt/undo_manager.hpp"
#include "crdt/wire.hpp"
#include "object/resume/apply.hpp"
#include "object/resume/record_marks.hpp"
#include "object/resume/replacements.hpp"
#include "sync/recovery/edit_parts.hpp"
#include "sync/trees.hpp"
#include "sync/tuning.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

/// What updates do and the room's state does not show.
struct Untaken {
  crdt::IdSet units;
  crdt::DeleteSet deletes;

  /// `refused`: what the room said of the units that it has.
  void add(const crdt::Update& update, const crdt::IdSet& refused, const crdt::Doc& room) {
    for (const auto& [client, structs] : update.structs) {
      const crdt::Clock known = access::same_until(room, structs, crdt::clock_of(room, client));
      for (const crdt::Struct& one : structs) {
        if (!one.is_item()) continue;
        const crdt::Clock end = one.id.clock + one.length;
        const crdt::Clock from = std::max(one.id.clock, known);
        if (from < end) units.add(client, from, end - from);
        for (const auto& range : refused.intersection({client, one.id.clock, one.length}))
          units.add(client, range.clock, range.length);
      }
    }
    crdt::all_parts(room, update.deletes, [&](const crdt::UnitView* unit, const auto& part) {
      if (unit != nullptr && !unit->deleted) deletes.add(part.client, part.clock, part.length);
      return true;
    });
  }
};

/// The last value of the key that a unit is a value of; nullopt for other units, and for none.
std::optional<crdt::UnitView> value_beside(const crdt::UnitView* unit, const crdt::Doc& doc) {
  if (unit == nullptr || !unit->key) return std::nullopt;
  return crdt::value_at(doc, unit->parent, *unit->key);
}

/// Returns a test for the types of `doc` that hold one of `units`, at any depth.
object::MayDiffer types_around(const crdt::IdSet& units, const crdt::Doc& doc) {
  std::set<crdt::ID> types;
  crdt::all_parts(doc, units, [&](const crdt::UnitView* unit, const crdt::IdRange&) {
    std::optional<crdt::ID> holder = unit != nullptr ? unit->parent.holder : std::nullopt;
    while (holder && types.insert(*holder).second)
      holder = crdt::unit_at(doc, *holder)->parent.holder;
    return true;
  });
  return [types = std::move(types)](crdt::ID type) { return types.contains(type); };
}

/// What is in `here` and not in `room`, as far as it is `untaken`. What stands in the place of
/// something is an update.
object::Writes writes_of(const Untaken& untaken, crdt::Doc& room, crdt::Doc& here) {
  // A key is not removed if another edit has written it since.
  crdt::DeleteSet deletes;
  crdt::all_parts(room, untaken.deletes, [&](const crdt::UnitView* unit, const auto& part) {
    const auto now = value_beside(unit, here);
    if (!now || now->deleted || untaken.units.contains(now->id))
      deletes.add(part.client, part.clock, part.length);
    return true;
  });
  object::Writes removed;
  if (!deletes.empty())
    removed =
        object::restorable_writes(room, *without(room, deletes), {}, types_around(deletes, room));
  object::Writes added;
  if (!untaken.units.empty())
    added = object::restorable_writes(*without(here, untaken.units), here, {},
                                      types_around(untaken.units, here));
  for (object::Write& change : added) {
    const auto before = std::ranges::find_if(removed, [&](const object::Write& removal) {
      return removal.type == Change::Type::kDelete && object::is_same_target(removal, change);
    });
    if (change.type != Change::Type::kAdd || before == removed.end()) continue;
    change.type = Change::Type::kUpdate;
    change.old_value = std::move(before->old_value);
    removed.erase(before);
  }
  std::ranges::move(added, std::back_inserter(removed));
  return removed;
}

/// Whether both documents have the same content, with its kinds and formats, at these units.
bool has_equal_value(const crdt::Doc& room, crdt::ID old, const crdt::Doc& here, crdt::ID now) {
  const auto before = crdt::live_element_at(room, old);
  const auto after = crdt::live_element_at(here, now);
  return before && after && content::to_typed(*before) == content::to_typed(*after);
}

/// Returns the restorations of `queue`. Each leads from a source that is no such copy itself.
std::vector<crdt::Restoration> restorations_of(const Queue& queue) {
  UndoneEdits chains;
  std::vector<crdt::Restoration> all;
  for (const Outbox::Entry& entry : queue)
    for (const crdt::Restoration& one : entry.tentative.restored)
      for (crdt::Restoration part : chains.sources_of(one.sources())) {
        part.copy = {one.copy.client, one.copy.clock + (part.copy.clock - one.source.clock)};
        chains.copies.add(part.copy.client, part.copy.clock, part.length);
        chains.restorations.emplace(part.copy, part);
        all.push_back(part);
      }
  return all;
}

/// Leaves out the members that end as they were, and the elements and characters that an undo has
/// brought back unchanged. Repeating those would overwrite what others have written since.
void drop_cancelled(Untaken& untaken, const Queue& queue, const crdt::Doc& room,
                    const crdt::Doc& here) {
  std::vector<crdt::Restoration> cancelled;
  crdt::all_parts(room, untaken.deletes, [&](const crdt::UnitView* unit, const auto& part) {
    const auto now = value_beside(unit, here);
    if (!now) return true;
    const crdt::Restoration pair{
        {part.client, part.clock + part.length - 1}, {now->id.client, now->end() - 1}, 1};
    if (untaken.units.contains(pair.copy) && has_equal_value(room, pair.source, here, pair.copy))
      cancelled.push_back(pair);
    return true;
  });
  for (const crdt::Restoration& whole : restorations_of(queue))
    crdt::all_parts(here, whole.copies(), [&](const crdt::UnitView* copy, const auto& part) {
      if (copy == nullptr || copy->deleted || copy->key) return true;
      const crdt::Restoration pair = whole.slice(part.clock - whole.copy.clock, part.length);
      const auto source = crdt::unit_at(room, pair.source);
      if (untaken.deletes.contains(pair.source) && untaken.units.contains(pair.copy) &&
          source->parent.holder == copy->parent.holder &&
          (copy->kind != crdt::StructKind::kType ||
           has_equal_value(room, pair.source, here, pair.copy)))
        cancelled.push_back(pair);
      return true;
    });
  // What was inside a container goes with it.
  const auto spare = [](crdt::IdSet& units, const crdt::IdSet& outermost, const crdt::Doc& doc) {
    crdt::IdSet spared = outermost;
    crdt::all_parts(doc, units, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
      std::optional<crdt::ID> holder = unit != nullptr ? unit->parent.holder : std::nullopt;
      while (holder && !outermost.contains(*holder))
        holder = crdt::unit_at(doc, *holder)->parent.holder;
      if (holder) spared.add(part.client, part.clock, part.length);
      return true;
    });
    units = minus(std::move(units), spared);
  };
  if (cancelled.empty()) return;
  crdt::IdSet sources;
  crdt::IdSet copies;
  for (const crdt::Restoration& pair : cancelled) {
    sources.add(pair.source.client, pair.source.clock, pair.length);
    copies.add(pair.copy.client, pair.copy.clock, pair.length);
  }
  spare(untaken.deletes, sources, room);
  spare(untaken.units, copies, here);
}

/// Returns those of `units` that are elements or characters, with all that is inside them.
crdt::IdSet sequence_units(const crdt::IdSet& units, const crdt::Doc& doc) {
  crdt::IdSet found;
  crdt::all_parts(doc, units, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
    if (unit != nullptr && (!unit->key || is_among(unit->parent.holder, units)))
      found.add(part.client, part.clock, part.length);
    return true;
  });
  return found;
}

/// Adds the list elements that `entry` is about to remove from `doc`, except the `own` ones. The
/// source of a move is left out too, since it must be removed before its copy is inserted.
void note_removed_elements(const Outbox::Entry& entry, const crdt::IdSet& own, const crdt::Doc& doc,
                           object::RemovedElements& removed) {
  const crdt::DeleteSet deletes = decoded(*entry.update).deletes;
  crdt::all_parts(doc, minus(deletes, own), [&](const crdt::UnitView* unit, const auto& part) {
    if (unit == nullptr || unit->is_gc() || unit->key || is_among(unit->parent.holder, deletes) ||
        crdt::in_text(unit->parent.kind, unit->kind))
      return true;
    for (crdt::ID id{part.client, part.clock}; id.clock < part.clock + part.length; ++id.clock)
      removed.emplace(id, crdt::has_outdated_source(doc, std::array{crdt::Move{id, id}}, deletes));
    return true;
  });
  for (const crdt::Move& move : entry.tentative.moves) removed.erase(move.from);
}

/// An element that an undo has brought back is not replaced.
void forget_restored(object::RemovedElements& removed, const Queue& queue, const crdt::Doc& here) {
  for (const crdt::Restoration& one : restorations_of(queue))
    for (std::uint64_t at = 0; at < one.length && !removed.empty(); ++at)
      if (crdt::live_element_at(here, {one.copy.client, one.copy.clock + at}))
        removed.erase({one.source.client, one.source.clock + at});
}

/// Lets an update use up the ids that it leaves out, from what a document has on: the room refused
/// what stood there, or has lost it, and nothing that comes later may wait for it.
void close_gaps(crdt::Update& update, const crdt::Doc& doc) {
  for (auto& [client, structs] : update.structs) {
    for (crdt::Struct& one : structs)
      if (one.kind == crdt::StructKind::kSkip) one.kind = crdt::StructKind::kGC;
    const crdt::Clock known = crdt::clock_of(doc, client);
    const crdt::Clock next = structs.front().id.clock;
    if (known < next)
      structs.insert(structs.begin(), {.id = {client, known}, .length = next - known});
  }
}

/// Of the keys at which something is deleted, the values that the document itself put on top.
crdt::DeleteSet own_values_at(const crdt::DeleteSet& deletes, const crdt::Doc& doc) {
  crdt::DeleteSet values;
  crdt::all_parts(doc, deletes, [&](const crdt::UnitView* unit, const crdt::IdRange&) {
    const auto now = value_beside(unit, doc);
    if (now && now->id.client == doc.client()) values.add(doc.client(), now->id.clock, now->length);
    return true;
  });
  return values;
}

/// Whatever the room has said of what was written before. Whoever's value it takes away, what was
/// written at that key earlier and put on top (put_on_top) goes with it.
void take_as_written(crdt::Doc& doc, const Outbox::Entry& entry) {
  crdt::Update update = decoded(*entry.update);
  close_gaps(update, doc);
  // What is relayed tells of all that was ever deleted, also by the write itself.
  if (!entry.relayed) update.deletes.add(own_values_at(update.deletes, doc));
  doc.apply(std::move(update));
}

/// Drops what comes from the first of these units of each client on.
void drop_from(crdt::Update& update, const crdt::IdSet& units) {
  for (const auto& [client, ranges] : units.ranges()) {
    const auto found = update.structs.find(client);
    if (found == update.structs.end()) continue;
    const crdt::Clock clock = ranges.front().clock;
    std::erase_if(found->second, [&](const crdt::Struct& one) { return one.id.clock >= clock; });
    if (found->second.empty()) {
      update.structs.erase(found);
      continue;
    }
    crdt::Struct& last = found->second.back();
    if (const crdt::Clock end = last.id.clock + last.length; end > clock)
      crdt::wire::drop_back(last, end - clock);
  }
}

/// Everything that a queue deletes.
crdt::DeleteSet deleted_by(const Queue& queue) {
  crdt::DeleteSet deletes;
  for (const Outbox::Entry& entry : queue) deletes.add(decoded(*entry.update).deletes);
  return deletes;
}

/// Puts what is `untaken` of an update on top of what others did there meanwhile: it takes part in
/// no merge, so none may hide it. Not where it was undone here, or what hides it was. Returns the
/// ids that it has there.
crdt::IdSet put_on_top(crdt::Doc& doc, const Outbox::Entry& entry, const crdt::IdSet& untaken,
                       const crdt::DeleteSet& undone, crdt::CopySources& sources) {
  crdt::IdSet hidden;
  crdt::all_parts(doc, emptied(decoded(*entry.update), doc),
                  [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
                    const auto now = value_beside(unit, doc);
                    if (now && undone.contains(now->id)) return true;
                    for (const auto& range : untaken.intersection(part))
                      hidden.add(part.client, range.clock, range.length);
                    return true;
                  });
  return crdt::bring_back(doc, minus(std::move(hidden), undone), &sources);
}

/// put_on_top() has copied the lists and texts that others have removed.
void name_removed_sequences(object::Writes& writes, const crdt::CopySources& sources) {
  for (object::Write& write : writes)
    for (object::SequenceMark& mark : write.notes.sequences)
      if (const crdt::ID source = sources.of(mark.id); source != mark.id)
        mark = {.depth = mark.depth, .id = source, .is_gone = true};
}

crdt::IdSet written_by(const Queue& queue) {
  crdt::IdSet units;
  for (const Outbox::Entry& entry : queue) units.add(units_of(decoded(*entry.update)));
  return units;
}

/// Loads the first update of `kept`, usually a whole state, into the empty `doc`, and removes it.
/// That is several times as fast as applying it decoded. Returns false if it cannot be loaded.
bool load_first(Kept& kept, crdt::Doc& doc) {
  if (const SharedBytes folded = std::exchange(kept.folded, nullptr))
    return doc.apply_update_v2(crdt::StoredState::read(*folded).value().update().value()).ok();
  if (kept.base.empty()) return false;
  doc.load_own_state(*kept.base.front());
  kept.base.erase(kept.base.begin());
  return true;
}

bool has_place(const Change& change, crdt::Doc& room) {
  if (crdt::content_of_root(room, change.root).kind == crdt::TypeKind::kUntyped) return false;
  Path path = change.path;
  if (change.type == Change::Type::kAdd && !path.empty()) path.pop_back();
  return path.empty() ||
         content::Tree(object::open_root(room, change.root, object::root_kind_for(change)), {}, {})
             .get(path)
             .ok();
}

}  // namespace

std::unique_ptr<crdt::Doc> base_before(const Kept& confirmed, const Queue& queue,
                                       const crdt::IdSet& taken) {
  const crdt::IdSet queued = written_by(queue);
  const crdt::DocOptions options{.client = 0, .gc = false};
  auto doc = std::make_unique<crdt::Doc>(options);
  Kept rest = confirmed;
  const bool is_loaded = load_first(rest, *doc) && !doc->has_pending();
  if (const crdt::IdSet loaded = units_below(doc->state_vector());
      !is_loaded || overlap(queued, loaded) || overlap(taken, loaded)) {
    // The first update has to be filtered too.
    doc = std::make_unique<crdt::Doc>(options);
    rest = confirmed;
  }
  for (crdt::Update& update : base_updates(rest)) {
    update.deletes = minus(std::move(update.deletes), queued);
    drop_from(update, taken);
    doc->apply(std::move(update));
  }
  return doc;
}

RejectedEdits describe_rejected(const Kept& confirmed, const EditSelection& edits,
                                const DescribeOptions& options) {
  const auto& [hub, reported, detail, redone, divides] = options;
  const Queue& queue = edits.queue();
  const std::unique_ptr<crdt::Doc> base = hub == nullptr ? base_document(confirmed, 0) : nullptr;
  crdt::Doc& room = base ? *base : *hub;
  Untaken untaken;
  for (const Outbox::Entry& entry : queue) {
    crdt::Update update = decoded(*entry.update);
    if (edits.has(entry)) {
      update.deletes.add(entry.reapplied_removals);
      // The hub deletes rejected units, and that may have arrived without its answer.
      untaken.add(update, base && !entry.relayed ? emptied(update, room) : entry.refused_units,
                  room);
    } else if (base && base->unmet(update).empty()) {
      base->apply(std::move(update));
    }
  }
  if (redone != nullptr) {
    untaken.units.add(redone->copies_of(untaken.units));
    untaken.deletes = minus(std::move(untaken.deletes), sequence_units(redone->surviving, room));
  }
  crdt::IdSet taken = untaken.units;
  for (const Outbox::Entry& entry : queue) taken.add(emptied(decoded(*entry.update), room));
  untaken.units = minus(std::move(untaken.units), reported);
  RejectedEdits rejected;
  auto here = base_before(confirmed, queue, taken);
  const crdt::DeleteSet undone = deleted_by(queue);
  object::RemovedElements removed;
  crdt::CopySources sources;
  for (const Outbox::Entry& entry : queue) {
    if (detail == RejectedDetail::kTrees && edits.has(entry) && !rejected.before)
      rejected.before = value_of(*here);
    if (edits.has(entry)) note_removed_elements(entry, taken, *here, removed);
    take_as_written(*here, entry);
    if (!edits.has(entry)) continue;
    rejected.count += entry.changes;
    untaken.units.add(put_on_top(*here, entry, untaken.units, undone, sources));
  }
  if (detail == RejectedDetail::kTrees) rejected.after = value_of(*here);
  drop_cancelled(untaken, queue, room, *here);
  forget_restored(removed, queue, *here);
  object::Writes writes = writes_of(untaken, room, *here);
  name_removed_sequences(writes, sources);
  std::optional<EditParts> parts;
  if (divides) parts.emplace(edits, *here, sources).divide(writes, untaken.units, untaken.deletes);
  object::note_replacements(writes, removed, *here, [&](crdt::ID id, const object::Write& write) {
    return !write.notes.part || parts->part_of(id) == write.notes.part;
  });
  rejected.changes = object::to_changes(std::move(writes));
  if (detail == RejectedDetail::kDocument) rejected.document = std::move(here);
  return rejected;
}

Changes find_unplaced(const Kept& confirmed, const Queue& queue, crdt::Doc& hub) {
  const crdt::StateVector clocks = hub.state_vector();
  const EditSelection unsent(queue, [&](const Outbox::Entry& entry) {
    return is_standing(entry) && !has_reached(decoded(*entry.update), clocks);
  });
  Changes changes = describe_rejected(confirmed, unsent).changes;
  std::erase_if(changes, [&](const Change& change) { return has_place(change, hub); });
  return changes;
}

RejectedEntry find_beyond(const Kept& confirmed, const Queue& queue, crdt::Doc& local,
                          crdt::Doc& hub, const crdt::IdSet& refused) {
  Untaken beyond{.units = refused, .deletes = {}};
  const crdt::StateVector clocks = hub.state_vector();
  beyond.add(decoded(base_document(confirmed, 0)->encode_state_as_update_v1(clocks)), {}, hub);
  const crdt::IdSet queued = written_by(queue);
  beyond.units = minus(std::move(beyond.units), queued);
  // A deletion in another view may stand for hidden content.
  if (access::view_of_copy(clocks) != access::view_of_copy(local.state_vector()))
    beyond.deletes = {};
  if (beyond.units.empty() && beyond.deletes.empty()) return {};
  RejectedEntry found{.changes = object::to_changes(writes_of(beyond, hub, local))};
  if (!refused.empty()) return found;
  crdt::Update lost = decoded(without(local, queued)->encode_state_as_update_v1(clocks));
  lost.deletes = std::move(beyond.deletes);
  found.lost = share(crdt::encode_update_v1(lost));
  return found;
}

Changes still_lost(const RejectedEntry& entry, crdt::Doc& now) {
  crdt::Update lost = decoded(*entry.lost);
  if (!now.unmet(lost).empty()) return entry.changes;  // What it stands on was lost since.
  Untaken missing;
  missing.add(lost, {}, now);
  const auto whole = without(now, {});
  whole->apply(std::move(lost));
  return object::to_changes(writes_of(missing, now, *whole));
}

std::string list_paths(const Changes& changes) {
  std::set<std::string> listed;
  std::string text;
  for (const Change& change : changes) {
    const std::string path =
        (change.root == object::kDataRoot ? "" : change.root + ":") + to_pointer(change.path);
    if (!listed.insert(path).second) continue;
    if (listed.size() > tuning::kListedPaths) return text + ", ...";
    text += (text.empty() ? ": " : ", ") + path;
  }
  return text;
}

}  // namespace syncline::sync

#include "sync/recovery/rebase.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <tuple>
#include <utility>

#include "access/same_units.hpp"
#include "access/view_mark.hpp"
#include "base/check.hpp"
#include "crdt/inspect.hpp"
#include "crdt/undo_manager.hpp"
#include "object/record_marks.hpp"
#include "sync/trees.hpp"

namespace syncline::sync {
namespace {

/// Whether a room with these clocks took no struct of the update, or not all.
bool lacks(const crdt::StateVector& room, const crdt::Update& update) {
  return std::ranges::any_of(update.structs, [&](const auto& entry) {
    const crdt::Struct& last = entry.second.back();
    return room.get(entry.first) < last.id.clock + last.length;
  });
}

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

/// What is in `here` and not in `room`, as far as it is `untaken`. What stands in the place of
/// something is an update.
Changes changes_of(const Untaken& untaken, crdt::Doc& room, crdt::Doc& here) {
  Changes removed = object::restorable_difference(room, *without(room, untaken.deletes));
  Changes added = object::restorable_difference(*without(here, untaken.units), here);
  for (Change& change : added) {
    const auto before = std::ranges::find_if(removed, [&](const Change& removal) {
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

void take(crdt::Doc& doc, const Outbox::Entry& entry) {
  SYNCLINE_CHECK(doc.apply_update_v1(*entry.update).ok(),
                 "an update of our own document cannot be read");
}

/// As take(). Returns whether that deletes units which the entry does not name, although its writer
/// had their IDs, up to `clocks`, and they have not `arrived` since. Its copy had them masked.
bool take_and_meet_masked(crdt::Doc& doc, const Outbox::Entry& entry,
                          const crdt::StateVector& clocks, const crdt::IdSet& arrived) {
  crdt::DeleteSet deleted;
  const Handle listening = doc.on_update(
      [&deleted](const Bytes& made, crdt::Transaction&) { deleted = decoded(made).deletes; });
  take(doc, entry);
  const crdt::Update update = decoded(*entry.update);
  crdt::all_parts(doc, crdt::IdSet(deleted), [&](const crdt::UnitView*, const crdt::IdRange& part) {
    for (const crdt::IdSet* seen : {&update.deletes, &arrived})
      for (const crdt::IdSet::Range& range : seen->intersection(part))
        deleted.remove(part.client, range.clock, range.length);
    return true;
  });
  for (const auto& [client, structs] : update.structs)
    for (const crdt::Struct& one : structs) deleted.remove(client, one.id.clock, one.length);
  return std::ranges::any_of(deleted.ranges(), [&](const auto& of) {
    return of.second.front().clock < clocks.get(of.first);
  });
}

/// The last value of the key that a unit is a value of; nullopt for other units, and for none.
std::optional<crdt::UnitView> value_beside(const crdt::UnitView* unit, const crdt::Doc& doc) {
  if (unit == nullptr || !unit->key) return std::nullopt;
  return crdt::value_at(doc, unit->parent, *unit->key);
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
    // Neighbours that were refused are one struct.
    crdt::Struct& last = found->second.back();
    if (!last.is_item() || last.kind == crdt::StructKind::kDeleted)
      last.length = std::min(last.length, clock - last.id.clock);
  }
}

/// What an update brings and a document has as nothing, or deleted.
crdt::IdSet emptied(const crdt::Update& update, const crdt::Doc& doc) {
  crdt::IdSet units;
  for (const auto& [client, structs] : update.structs) {
    for (const crdt::Struct& one : structs) {
      if (!one.is_item()) continue;
      crdt::all_parts(doc, crdt::IdRange{client, one.id.clock, one.length},
                      [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
                        if (unit != nullptr && unit->deleted)
                          units.add(client, part.clock, part.length);
                        return true;
                      });
    }
  }
  return units;
}

/// Everything that a queue deletes.
crdt::DeleteSet deleted_by(const std::deque<Outbox::Entry>& queue) {
  crdt::DeleteSet deletes;
  for (const Outbox::Entry& entry : queue) deletes.add(decoded(*entry.update).deletes);
  return deletes;
}

/// Puts what is `untaken` of an update on top of what others did there meanwhile: it takes part in
/// no merge, so none may hide it. Not where it was undone here, or what hides it was. Returns the
/// ids that it has there.
crdt::IdSet put_on_top(crdt::Doc& doc, const Outbox::Entry& entry, const crdt::IdSet& untaken,
                       const crdt::DeleteSet& undone) {
  crdt::IdSet hidden;
  crdt::all_parts(doc, emptied(decoded(*entry.update), doc),
                  [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
                    const auto now = value_beside(unit, doc);
                    if (now && undone.contains(now->id)) return true;
                    for (const auto& range : untaken.intersection(part))
                      hidden.add(part.client, range.clock, range.length);
                    return true;
                  });
  for (const auto& [client, ranges] : undone.ranges())
    for (const crdt::IdSet::Range& range : ranges) hidden.remove(client, range.clock, range.length);
  return crdt::bring_back(doc, hidden);
}

/// What of a queued update the room refused, also where that has not been heard yet.
crdt::IdSet refused_of(const Outbox::Entry& entry, const crdt::Update& update,
                       const crdt::Doc& room) {
  return entry.refused || entry.relayed ? entry.refused_units : emptied(update, room);
}

/// Whether some of it has its place by one of these units, or in one of them.
bool stands_on(const crdt::Update& update, const crdt::IdSet& units) {
  const auto names = [&](const std::optional<crdt::ID>& id) { return id && units.contains(*id); };
  return std::ranges::any_of(update.structs, [&](const auto& of) {
    return std::ranges::any_of(of.second, [&](const crdt::Struct& one) {
      return names(one.origin) || names(one.right_origin) || names(one.holder);
    });
  });
}

/// What the room had before the queue came. By now it may have told us to delete refused parts of
/// it, and what was never seen cannot be missed: such deletions are left out. So is what came under
/// ids of what is `untaken`, or of what is nothing in the `room` by now: it would hide what was
/// written here, and what stands on that.
std::unique_ptr<crdt::Doc> base_before(const Kept& kept, const std::deque<Outbox::Entry>& queue,
                                       const crdt::Doc& room, crdt::IdSet untaken) {
  crdt::IdSet queued;
  for (const Outbox::Entry& entry : queue) {
    const crdt::Update update = decoded(*entry.update);
    untaken.add(emptied(update, room));
    for (const auto& [client, structs] : update.structs)
      for (const crdt::Struct& one : structs)
        if (one.is_item()) queued.add(client, one.id.clock, one.length);
  }
  auto doc = std::make_unique<crdt::Doc>(crdt::DocOptions{.client = 0, .gc = false});
  for (crdt::Update& update : base_updates(kept)) {
    for (const auto& [client, ranges] : queued.ranges())
      for (const crdt::IdSet::Range& range : ranges)
        update.deletes.remove(client, range.clock, range.length);
    drop_from(update, untaken);
    doc->apply(std::move(update));
  }
  return doc;
}

/// Of values that are deleted in a document, drops those in whose place `written` units stand: that
/// is what deleted them, and no deletion says so.
void drop_replaced(crdt::DeleteSet& deletes, const crdt::IdSet& written, const crdt::Doc& doc) {
  using Entry = std::tuple<std::string_view, std::optional<crdt::ID>, std::string_view>;
  const auto each = [&doc](const crdt::IdSet& set, const auto& visit) {
    crdt::all_parts(doc, set, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
      if (unit != nullptr && unit->key)
        visit(Entry{unit->parent.root, unit->parent.holder, *unit->key}, part);
      return true;
    });
  };
  std::set<Entry> replaced;
  each(written, [&](const Entry& entry, const crdt::IdRange&) { replaced.insert(entry); });
  if (replaced.empty()) return;
  const crdt::DeleteSet all = deletes;
  each(all, [&](const Entry& entry, const crdt::IdRange& range) {
    if (replaced.contains(entry)) deletes.remove(range.client, range.clock, range.length);
  });
}

/// Drops the units of `doc` that are inside one of `containers`, whose deletion took them along.
void drop_contained(crdt::DeleteSet& deletes, const crdt::IdSet& containers, const crdt::Doc& doc) {
  const crdt::DeleteSet all = deletes;
  crdt::all_parts(doc, all, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
    std::optional<crdt::ID> holder = unit != nullptr ? unit->parent.holder : std::nullopt;
    while (holder && !containers.contains(*holder))
      holder = crdt::unit_at(doc, *holder)->parent.holder;
    if (holder) deletes.remove(part.client, part.clock, part.length);
    return true;
  });
}

}  // namespace

bool is_mechanical(const Error& why) {
  return why.reason() == "client_id_taken" || why.reason() == "gap" || why.reason() == "rebuilt";
}

void find_beyond(Rebuilt& rebuilt, crdt::Doc& local, const crdt::IdSet& refused,
                 bool view_changed) {
  Untaken beyond{.units = refused, .deletes = {}};
  const crdt::StateVector room = rebuilt.doc->state_vector();
  beyond.add(decoded(local.encode_state_as_update_v1(room)), {}, *rebuilt.doc);
  crdt::IdSet queued;
  for (const Outbox::Entry& entry : rebuilt.queue) {
    const crdt::Update update = decoded(*entry.update);
    for (const auto& [client, structs] : update.structs) {
      for (const crdt::Struct& one : structs) {
        if (!one.is_item()) continue;  // It says nothing of these ids.
        beyond.units.remove(client, one.id.clock, one.length);
        queued.add(client, one.id.clock, one.length);
      }
    }
    for (const auto& [client, ranges] : update.deletes.ranges())
      for (const crdt::IdSet::Range& range : ranges)
        beyond.deletes.remove(client, range.clock, range.length);
  }
  if (view_changed) beyond.deletes = {};
  drop_replaced(beyond.deletes, queued, local);
  if (!beyond.deletes.empty())
    drop_contained(beyond.deletes, deleted_by(rebuilt.queue), *rebuilt.doc);
  if (beyond.units.empty() && beyond.deletes.empty()) return;
  rebuilt.beyond = changes_of(beyond, *rebuilt.doc, local);
  if (!refused.empty() || rebuilt.room == nullptr) return;
  crdt::Update lost = decoded(without(local, queued)->encode_state_as_update_v1(room));
  lost.deletes = std::move(beyond.deletes);
  rebuilt.lost_beyond = share(crdt::encode_update_v1(lost));
}

void replay(Rebuilt& rebuilt, bool same_history, bool stolen) {
  const crdt::StateVector room = rebuilt.doc->state_vector();
  const access::ViewMark earlier_view = access::view_of_copy(rebuilt.earlier_clocks);
  crdt::IdSet arrived;
  for (const Outbox::Entry& entry : rebuilt.queue) arrived.add(entry.arrived);
  std::set<crdt::ClientId> refused_clients;
  crdt::IdSet refused_units;
  for (Outbox::Entry& entry : rebuilt.queue) {
    const crdt::Update update = decoded(*entry.update);
    if (!same_history) entry.refused = true;
    // What was not sent yet under an id that somebody else has: it would be refused next.
    const auto goes_on = [&](const auto& of) { return refused_clients.contains(of.first); };
    if (stolen && lacks(room, update) && std::ranges::any_of(update.structs, goes_on))
      entry.refused = true;
    if (entry.refused)
      for (const auto& [client, structs] : update.structs) refused_clients.insert(client);
    // The room refuses what stands on what it refused; that may not have been heard yet.
    const bool lost =
        entry.refused || stands_on(update, refused_units) || !rebuilt.doc->unmet(update).empty();
    rebuilt.lost.push_back(lost);
    if (lost) {
      refused_units.add(refused_of(entry, update, *rebuilt.doc));
      rebuilt.lost_changes += entry.changes;
      continue;
    }
    rebuilt.replayed.push_back(entry);
    if (earlier_view == access::kWholeView) {
      take(*rebuilt.doc, entry);
    } else if (take_and_meet_masked(*rebuilt.doc, entry, rebuilt.earlier_clocks, arrived)) {
      rebuilt.replayed.back().tentative.units.add(earlier_view, 0, access::kViewMarkUnits);
    }
  }
}

LostEdits find_lost(const Rebuilt& rebuilt, std::optional<Kept> kept, crdt::Doc& local,
                    const Error& why) {
  LostEdits lost;
  if (!kept || std::ranges::count(rebuilt.lost, true) == 0) return lost;
  if (why.reason() == "recreated") {
    // Another object's ids say nothing of what was done here.
    lost.before = value_of(*base_document(*kept, 0));
    lost.after = value_of(local);
    // Writing went on since the journal was read.
    kept->queue.clear();
    for (const Outbox::Entry& entry : rebuilt.queue)
      kept->queue.push_back({.relayed = entry.relayed, .update = entry.update});
    lost.refused = find_unsent(*kept);
    return lost;
  }
  Untaken refused;
  Untaken later;
  // Who may not write at all may write nothing of what came later either.
  const auto part_of = [&](const Outbox::Entry& entry) -> Untaken& {
    return entry.refused || why.code() == Code::kDenied ? refused : later;
  };
  for (std::size_t i = 0; i < rebuilt.queue.size(); ++i) {
    if (!rebuilt.lost[i]) continue;
    const Outbox::Entry& entry = rebuilt.queue[i];
    const crdt::Update update = decoded(*entry.update);
    part_of(entry).add(update, refused_of(entry, update, *rebuilt.doc), *rebuilt.doc);
  }
  crdt::IdSet untaken = refused.units;
  untaken.add(later.units);
  const auto here = base_before(*kept, rebuilt.queue, *rebuilt.doc, std::move(untaken));
  const crdt::DeleteSet undone = deleted_by(rebuilt.queue);
  for (std::size_t i = 0; i < rebuilt.queue.size(); ++i) {
    const Outbox::Entry& entry = rebuilt.queue[i];
    if (rebuilt.lost[i] && !lost.before) lost.before = value_of(*here);
    take_as_written(*here, entry);
    // Where nobody minds what was written, it merges.
    if (!rebuilt.lost[i] || is_mechanical(why)) continue;
    crdt::IdSet& units = part_of(entry).units;
    units.add(put_on_top(*here, entry, units, undone));
  }
  lost.after = value_of(*here);
  // What was undone here since is in none of it: only what still stands is lost.
  lost.refused = changes_of(refused, *rebuilt.doc, *without(*here, later.units));
  lost.later = changes_of(later, *without(*rebuilt.doc, refused.deletes), *here);
  return lost;
}

/// The room may have refused some of it, and told us to delete that, before we heard or acted on
/// it.
Changes find_unsent(const Kept& kept) {
  std::deque<Outbox::Entry> queue;
  if (kept.first) queue.push_back({.update = kept.first});
  for (const Made& made : kept.queue)
    queue.push_back({.update = made.update, .relayed = made.relayed});
  const auto room = base_document(kept, 0);
  Untaken unsent;
  for (const Outbox::Entry& entry : queue) {
    const crdt::Update update = decoded(*entry.update);
    // What others wrote may have been deleted by others.
    unsent.add(update, entry.relayed ? crdt::IdSet() : emptied(update, *room), *room);
  }
  const auto here = base_before(kept, queue, *room, unsent.units);
  const crdt::DeleteSet undone = deleted_by(queue);
  for (const Outbox::Entry& entry : queue) {
    take_as_written(*here, entry);
    unsent.units.add(put_on_top(*here, entry, unsent.units, undone));
  }
  return changes_of(unsent, *room, *here);
}

Changes still_lost(const ParkedEdit& parked, crdt::Doc& now) {
  crdt::Update lost = decoded(*parked.lost);
  if (!now.unmet(lost).empty()) return parked.changes;  // What it stands on was lost since.
  Untaken missing;
  missing.add(lost, {}, now);
  const auto whole = without(now, {});
  whole->apply(std::move(lost));
  return changes_of(missing, now, *whole);
}

}  // namespace syncline::sync

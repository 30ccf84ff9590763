#include "sync/recovery/edit_checks.hpp"

#include <algorithm>

#include "crdt/harmful_removals.hpp"
#include "sync/recovery/unseen_parts.hpp"
#include "sync/trees.hpp"
#include "sync/units.hpp"

namespace syncline::sync {

bool EditChecks::fits(const Outbox::Entry& entry, const crdt::Update& update,
                      bool follows_misfit) const {
  if (!docs_.options.has_same_ids || entry.needs_new_ids || !docs_.doc.unmet(update).empty())
    return false;
  if (has_reached(update, docs_.known)) return true;
  if (stands_on(update, absent_.rejected())) return false;
  // Edits stay in order. An import may overtake them, since other clients may have its IDs too.
  if (entry.relayed) return true;
  if (follows_misfit || was_reapplied(update) ||
      buries_unseen_value(update, docs_.before, docs_.doc))
    return false;
  if (crdt::has_outdated_source(docs_.doc, crdt::unapplied_moves(docs_.doc, entry.tentative.moves),
                                update.deletes))
    return false;
  // Deleting a rejected value must delete the one that it would have replaced.
  const crdt::DeleteSet deletes = minus(update.deletes, absent_.contents());
  if (minus(deletes, absent_.rejected()) != deletes) return false;
  const crdt::IdSet& marks = entry.tentative.units;
  return marks.empty() || (!crdt::has_rival_creation(docs_.doc, update, marks) &&
                           !crdt::has_removed_rival(docs_.doc, update, marks) &&
                           crdt::harmful_removals(docs_.doc, update, marks).empty() &&
                           crdt::lost_replacements(docs_.doc, update, marks).empty());
}

bool EditChecks::would_be_rejected(const crdt::Update& update) const {
  if (has_reached(update, docs_.known)) return false;
  // Only its effect shows whether the hub lacks a mere deletion. If it is sent, it gets a report of
  // its own.
  const auto is_gone = [](const crdt::UnitView* unit, const crdt::IdRange&) {
    return unit != nullptr && unit->deleted;
  };
  const auto is_unsent = [&] {
    return !update.structs.empty() ||
           (docs_.options.has_same_ids && !crdt::all_parts(docs_.doc, update.deletes, is_gone));
  };
  return (docs_.options.is_read_only && is_unsent()) || absent_.writes_inside(update) ||
         absent_.moves_on(update);
}

std::optional<crdt::IdSet> EditChecks::left_out_by_hub(const Outbox::Entry& entry,
                                                       const crdt::Update& update) const {
  if (entry.refused || entry.relayed || !docs_.options.has_same_ids ||
      !has_reached(update, docs_.known) || !stands_on(update, absent_.rejected()))
    return std::nullopt;
  return emptied(update, docs_.doc);
}

bool EditChecks::has_outdated_move(const crdt::Update& update,
                                   std::span<const crdt::Move> moves) const {
  if (moves.empty() || has_reached(update, docs_.known)) return false;
  // A compaction may lack cancelled copies, so their sources count as deleted too.
  crdt::Update with_sources = update;
  with_sources.deletes.add(undone_.sources_of(update.deletes));
  // All edits of a reader are one report, so her own removals in the source are no news.
  if (docs_.options.is_read_only) with_sources.deletes.add(absent_.undeleted());
  return docs_.reapplier->has_outdated_move(with_sources, moves);
}

bool EditChecks::deletes_masked(const crdt::Update& update, const crdt::IdMap& ids) const {
  const auto is_there = [this](const crdt::UnitView* unit, const crdt::IdRange&) {
    if (unit == nullptr) return true;
    return unit->key ? !crdt::value_at(docs_.doc, unit->parent, *unit->key)->deleted
                     : !unit->is_gc();
  };
  return !crdt::all_parts(docs_.before, update.deletes, [&](const auto* old, const auto& part) {
    return old == nullptr || old->is_gc() || docs_.options.is_shown(docs_.before, *old) ||
           std::ranges::all_of(ids.runs_in(part), [&](const crdt::IdMap::Run& run) {
             return crdt::all_parts(docs_.doc, {run.to.client, run.to.clock, run.length}, is_there);
           });
  });
}

bool EditChecks::precedes_restore(const crdt::Update& update) const {
  return docs_.options.overruled && has_reached(update, docs_.accepted);
}

bool EditChecks::was_reapplied(const crdt::Update& update) const {
  return std::ranges::any_of(update.structs, [this](const auto& of) {
    const auto derived = static_cast<std::uint32_t>(of.first + docs_.options.shift);
    return crdt::clock_of(docs_.doc, derived) > 0 && docs_.old_clocks.get(derived) == 0;
  });
}

}  // namespace syncline::sync

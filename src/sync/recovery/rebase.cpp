#include "sync/recovery/rebase.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

#include "access/view_mark.hpp"
#include "crdt/inspect.hpp"
#include "crdt/reapply.hpp"
#include "object/resume/apply.hpp"
#include "object/resume/replacements.hpp"
#include "sync/recovery/joint_report.hpp"
#include "sync/recovery/lost_writes.hpp"
#include "sync/recovery/overruled_edits.hpp"
#include "sync/recovery/overtaken_removals.hpp"
#include "sync/recovery/rejected_amounts.hpp"
#include "sync/recovery/rejection_groups.hpp"
#include "sync/recovery/rival_merges.hpp"
#include "sync/recovery/undone_edits.hpp"
#include "sync/recovery/unseen_parts.hpp"
#include "sync/trees.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

/// Whether the `hub` shows a unit in another place under an ID of `update`, which `local` has
/// applied. Contents prove nothing, since the hub may mask them.
bool has_taken_id(const crdt::Update& update, const crdt::Doc& local, const crdt::Doc& hub) {
  const auto is_taken = [&](const crdt::Struct& one) {
    const std::optional<crdt::UnitView> theirs = crdt::unit_at(hub, one.id);
    if (!one.is_item() || !theirs || theirs->is_gc() || theirs->deleted) return false;
    if (one.key() && one.key() != theirs->key) return true;
    const std::optional<crdt::UnitView> ours = crdt::unit_at(local, one.id);
    return ours && !ours->is_gc() &&
           (ours->key != theirs->key || ours->parent.holder != theirs->parent.holder);
  };
  return std::ranges::any_of(
      update.structs, [&](const auto& of) { return std::ranges::any_of(of.second, is_taken); });
}

/// Marks the edits that the `hub` would deny, each judged on those before it as they were made.
void mark_denied(Queue& queue, const crdt::Doc& hub, const RebaseOptions& options) {
  if (std::ranges::all_of(queue, &Outbox::Entry::refused)) return;
  const std::unique_ptr<crdt::Doc> doc = without(hub, {});
  for (Outbox::Entry& entry : queue) {
    crdt::Update update = decoded(*entry.update);
    if (entry.needs_new_ids || !doc->unmet(update).empty()) continue;
    // A creation that merges with its rival becomes another update.
    if (crdt::has_rival_creation(*doc, update, entry.tentative.units)) return;
    if (!entry.relayed && entry.tentative.moves.empty() && options.is_denied(update, *doc))
      entry.refused = true;
    doc->apply(std::move(update));
  }
}

/// Returns one description for each group.
std::vector<RejectedEdits> describe_groups(const std::vector<RejectionGroup>& groups,
                                           const Queue& queue, crdt::Doc* hub,
                                           const UndoneEdits& redone,
                                           const RebaseOptions& options) {
  const auto describe = [&](const std::vector<std::size_t>& entries, RejectedDetail detail) {
    const bool divides = entries.size() > 1 && detail != RejectedDetail::kDocument;
    return describe_rejected(options.confirmed, {queue, entries},
                             {hub, options.reported, detail, &redone, divides});
  };
  const auto is_separable = [&](const RejectionGroup& group) {
    return std::ranges::all_of(group.entries,
                               [&](std::size_t index) { return queue[index].is_separable; });
  };
  // Each description reads the object and the queue, so the separable groups share one.
  const bool shares = std::ranges::count_if(groups, is_separable) > 1;
  std::vector<RejectedEdits> all(groups.size());
  std::vector<RejectedEdits*> sharing;
  std::vector<std::vector<std::size_t>> parts;
  std::vector<std::size_t> entries;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const std::vector<std::size_t>& own = groups[i].entries;
    if (!shares || !is_separable(groups[i])) {
      all[i] = describe(own, options.has_hook ? RejectedDetail::kTrees : RejectedDetail::kNone);
      continue;
    }
    sharing.push_back(&all[i]);
    parts.push_back(own);
    entries.insert(entries.end(), own.begin(), own.end());
    for (const std::size_t index : own) all[i].count += queue[index].changes;
  }
  if (!shares) return all;
  RejectedEdits joint = describe(entries, RejectedDetail::kDocument);
  std::vector<Changes> reports =
      divide_report(std::move(joint.changes), parts, queue, *hub, *joint.document);
  for (std::size_t i = 0; i < sharing.size(); ++i) sharing[i]->changes = std::move(reports[i]);
  return all;
}

/// Marks the removals among `changes` that belong to a move of `group`.
void mark_move_sources(object::Writes& changes, const RejectionGroup& group, const Queue& queue,
                       const Rebased& now) {
  for (const std::size_t index : group.entries)
    for (const crdt::Move& move : queue[index].tentative.moves) {
      const std::optional<crdt::ID> id = now.translate ? now.translate(move.from) : move.from;
      if (const auto source = id ? crdt::live_element_at(*now.doc, *id) : std::nullopt)
        object::mark_move_source(changes, to_json(*source));
    }
}

/// An earlier edit may have inserted a replaced element, and may have been reapplied.
void translate_replaced(object::Writes& writes, const object::IdTranslation& translate) {
  for (object::Write& write : writes)
    if (write.notes.replaced)
      for (object::ReplacedElement& old : *write.notes.replaced)
        old.id = translate(old.id).value_or(old.id);
}

/// One run of rebase(). It lives as long as the translation of IDs.
class Rebaser {
 public:
  Rebaser(crdt::Doc& before, crdt::Doc& doc, const Queue& queue, const RebaseOptions& options)
      : docs_(before, doc, queue, options), merges_(docs_, undone_, queue) {
    for (const Outbox::Entry& entry : queue) arrived_.add(entry.arrived);
    if (docs_.has_ids())
      undone_ =
          find_undone(queue, docs_.before, doc, docs_.current_ids(), options.overruled != nullptr);
  }

  /// Applies the entries that still fit, and appends them to `out`. Returns the others.
  std::vector<Outbox::Entry*> keep_fitting(Queue& queue, Queue& out) {
    std::vector<Outbox::Entry*> rest;
    // Only the reapplier knows what becomes of the edits behind a move that does not fit, or
    // behind an edit that was undone.
    bool is_open = false;
    for (Outbox::Entry& entry : queue) {
      const crdt::Update update = decoded(*entry.update);
      is_open = is_open || undone_.changes(update);
      const bool may_fit = !is_open || entry.relayed;
      if (may_fit) judge(entry, update);
      if (may_fit && !entry.refused && checks_.fits(entry, update, has_misfit_)) {
        keep(out.emplace_back(entry), update);
      } else {
        rest.push_back(&entry);
        is_open = is_open || (docs_.has_ids() && !entry.tentative.moves.empty());
        has_misfit_ = has_misfit_ || !entry.refused || is_open;
      }
    }
    return rest;
  }

  bool must_reapply() const { return has_misfit_ || docs_.options.ids != nullptr; }

  /// Reapplies `rest`, and appends the new updates to `out`.
  void reapply(const std::vector<Outbox::Entry*>& rest, Queue& out) {
    const crdt::IdMap& ids = docs_.current_ids();
    docs_.reapplier.emplace(docs_.before, docs_.doc, ids, unused_shift(), merges_.marked_units(),
                            std::bind_front(&RivalMerges::yield, &merges_));
    docs_.reapplier->withdraw(undone_.withdrawn);
    if (!docs_.has_same_view() && docs_.view != access::kWholeView)
      for (Outbox::Entry* entry : rest)
        entry->refused = entry->refused || checks_.deletes_masked(decoded(*entry->update), ids);
    // No client can restore acknowledged units that the hub lost before a compaction.
    crdt::IdSet written = docs_.options.has_same_ids
                              ? crdt::IdSet()
                              : minus(units_below(docs_.old_clocks), units_below(docs_.known));
    OverruledEdits restore(docs_.before, docs_.doc, *docs_.reapplier, docs_.known);
    std::unique_ptr<crdt::Doc> base;
    merges_.note_removals(rest);
    for (Outbox::Entry* entry : rest) {
      crdt::Update update = decoded(*entry->update);
      amounts_.note_removals(update);
      if (docs_.options.overruled && !entry->tentative.totals.empty()) {
        if (!base) base = base_document(docs_.options.confirmed, 0);
        amounts_.note_restore(update, entry->tentative.totals, *base, docs_.known);
      }
      const bool is_cancelled = leave_out_undone(*entry, update);
      std::vector<crdt::Move>& moves = entry->tentative.moves;
      std::erase_if(moves, [this](const crdt::Move& move) { return absent_.only_inserts(move); });
      const bool is_outdated = checks_.has_outdated_move(update, moves);
      if (is_outdated && !std::exchange(entry->refused, true))
        entry->rejection = docs_.options.outdated;
      if (docs_.options.overruled && !is_cancelled && !entry->refused &&
          !has_reached(update, docs_.known) && restore.overrules(update, entry->tentative.units)) {
        entry->refused = true;
        entry->rejection = docs_.options.overruled;
      }
      if (!is_cancelled) judge(*entry, update);
      if (!is_cancelled && entry->refused) {
        entry->has_lost_source = is_outdated;
        if (docs_.options.has_same_ids) entry->reapplied_removals = reapplied_removals(update);
        amounts_.reject(update, entry->tentative.totals);
        absent_.return_to_sources(update, moves);
        docs_.reapplier->skip(std::move(update), absent_.contents());
        continue;
      }
      if (!checks_.precedes_restore(update)) written.add(units_of(update));
      merges_.begin_edit(*entry);
      amounts_.correct(update, entry->tentative.totals);
      if (Bytes again = docs_.reapplier->reapply(std::move(update)); !again.empty())
        out.push_back({.update = share(std::move(again)),
                       .changes = entry->changes,
                       .tentative = docs_.reapplier->translate(entry->tentative)});
    }
    written = minus(std::move(written), common(undone_.copies, docs_.reapplier->yielded()));
    lost_ = docs_.reapplier->lost(minus(std::move(written), absent_.rejected()));
    lost_.add(merges_.dropped());
  }

  RebaseOutcome outcome() const {
    return {docs_, checks_, undone_, absent_.rejected(), merges_.dropped(), lost_};
  }

  /// Returns the undone edits with only the `copies` that were neither made nor rejected.
  UndoneEdits redone_for(const Queue& queue) const {
    if (!docs_.reapplier) return {};
    UndoneEdits redone = undone_;
    redone.copies = common(undone_.copies, docs_.reapplier->yielded());
    for (const Outbox::Entry& entry : queue)
      if (entry.refused && !redone.copies.empty())
        redone.copies = minus(std::move(redone.copies), units_of(decoded(*entry.update)));
    return redone;
  }

  std::optional<crdt::ID> new_id(crdt::ID old) const { return docs_.new_id(old); }
  const RejectedAmounts& amounts() const { return amounts_; }

  /// REQUIRES: if anything was reapplied, this outlives the result.
  std::unique_ptr<crdt::Succession> succession() const {
    if (!docs_.options.has_same_ids || !docs_.has_same_view() || docs_.own) return nullptr;
    crdt::Succession all{.before = docs_.before,
                         .doc = docs_.doc,
                         .rejected = absent_.rejected(),
                         .undeleted = absent_.undeleted()};
    if (docs_.reapplier) {
      all.translate = [this](const crdt::IdRange& old) { return docs_.reapplier->runs_in(old); };
      all.yielded = minus(docs_.reapplier->yielded(), cancelled_);
    }
    return std::make_unique<crdt::Succession>(std::move(all));
  }

 private:
  /// Marks `entry` if it is rejected, and then notes its units.
  void judge(Outbox::Entry& entry, const crdt::Update& update) {
    if (!docs_.has_ids()) {
      entry.rejection = docs_.options.rejection;
      entry.refused = true;
      return;
    }
    if (std::optional<crdt::IdSet> units = checks_.left_out_by_hub(entry, update)) {
      entry.refused = !units->empty();
      entry.refused_units = *std::move(units);
    }
    entry.refused = entry.refused || checks_.would_be_rejected(update);
    if (entry.refused) absent_.add(entry, update);
  }

  /// Takes out of an edit what an undo has cancelled. Returns whether that is all of it, so that
  /// nothing is left to reject. A rejection that the hub has sent is still reported.
  bool leave_out_undone(Outbox::Entry& entry, crdt::Update& update) {
    if (!undone_.changes(update)) return false;
    for (const crdt::Restoration& restoration : undone_.restorations_in(update))
      cancelled_.add(docs_.reapplier->cancel(restoration));
    if (entry.rejection) return false;
    // The hub would deny a copy of a denied write too, but only after the reports of later edits.
    const crdt::IdSet copies = common(units_of(update), undone_.copies);
    if (entry.refused && !minus(copies, docs_.reapplier->yielded()).empty()) return false;
    std::erase_if(entry.tentative.moves, [this](const crdt::Move& move) {
      return docs_.reapplier->yielded().contains(move.to) || undone_.withdrawn.contains(move.from);
    });
    const bool is_cancelled = undone_.cancels(update);
    // Deleting a withdrawn value that the hub has rejected would delete the spared one instead.
    update.deletes = minus(minus(std::move(update.deletes), undone_.spared), undone_.withdrawn);
    if (is_cancelled) entry.refused = false;
    return is_cancelled;
  }

  /// Returns the new IDs of the units that `update` removes, except of overwritten members.
  crdt::IdSet reapplied_removals(const crdt::Update& update) const {
    crdt::IdSet removed;
    const crdt::IdSet own =
        minus(minus(update.deletes, units_below(docs_.known)), docs_.reapplier->yielded());
    crdt::all_parts(docs_.before, own, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
      if (unit == nullptr || unit->is_gc()) return true;
      if (!unit->key || crdt::value_at(docs_.before, unit->parent, *unit->key)->deleted)
        removed.add(part.client, part.clock, part.length);
      return true;
    });
    // A redone removal names the copy that its undo has made.
    removed.add(minus(common(update.deletes, cancelled_), undone_.spared));
    return docs_.reapplier->translate(removed);
  }

  /// Applies an update as it is. If that deletes units which were masked for its writer, the entry
  /// gets the mark of the old view, so that the hub judges it by that view.
  void keep(Outbox::Entry& entry, const crdt::Update& update) {
    crdt::DeleteSet deleted;
    Handle listening;
    if (!docs_.has_same_view() && docs_.old_view != access::kWholeView)
      listening = docs_.doc.on_update(
          [&deleted](const Bytes& made, crdt::Transaction&) { deleted = decoded(made).deletes; });
    docs_.doc.apply(update);
    for (const auto& [client, structs] : update.structs)
      docs_.known.set(client, std::max(docs_.known.get(client),
                                       structs.back().id.clock + structs.back().length));
    if (deleted.empty()) return;
    const crdt::IdSet unseen =
        minus(minus(minus(deleted, update.deletes), arrived_), units_of(update));
    if (minus(unseen, units_below(docs_.old_clocks)) != unseen)
      entry.tentative.units.add(docs_.old_view, 0, access::kViewMarkUnits);
  }

  /// An earlier rebase may have derived the same client ID for other units.
  std::uint32_t unused_shift() const {
    std::uint32_t shift = docs_.options.shift;
    const auto is_used = [&](const auto& of) {
      return of.second > docs_.known.get(of.first) &&
             docs_.old_clocks.get(static_cast<std::uint32_t>(of.first + shift)) > 0;
    };
    while (docs_.options.has_same_ids && std::ranges::any_of(docs_.old_clocks.clocks(), is_used))
      shift += kClientShift;
    return shift;
  }

  DocumentPair docs_;
  UndoneEdits undone_;
  AbsentUnits absent_{docs_};
  const EditChecks checks_{docs_, absent_, undone_};
  RivalMerges merges_;
  RejectedAmounts amounts_{docs_.before, docs_.doc, [this](crdt::ID old) { return new_id(old); }};
  /// Outbox::Entry::arrived of the whole queue.
  crdt::IdSet arrived_;
  /// The units that reapply() has found no place for.
  crdt::IdSet lost_;
  /// The copies in `undone_` for which a unit stands that has not yielded.
  crdt::IdSet cancelled_;
  bool has_misfit_ = false;
};

}  // namespace

Rebased rebase(crdt::Doc& before, std::unique_ptr<crdt::Doc> hub, Queue queue,
               const RebaseOptions& options) {
  Rebased out{.doc = std::move(hub)};
  // The hub would reject such an edit, but its answer may not have arrived.
  for (Outbox::Entry& entry : queue)
    if (options.has_same_ids && !entry.relayed && !entry.refused &&
        has_taken_id(decoded(*entry.update), before, *out.doc))
      entry.needs_new_ids = true;
  if (options.has_same_ids && options.is_denied) mark_denied(queue, *out.doc, options);
  if (options.has_same_ids && options.foresee) options.foresee(queue, *out.doc);
  if (const access::ViewMark view = access::view_of_copy(before.state_vector());
      view != access::kWholeView && view != access::view_of_copy(out.doc->state_vector()) &&
      (options.has_same_ids || options.ids != nullptr))
    reject_unseen_parts(queue, options.confirmed, *out.doc, options.ids, options.outdated);
  if (options.has_same_ids || options.ids != nullptr)
    out.overtaken =
        find_overtaken_removals(before, options.confirmed, queue, *out.doc, options.ids);
  const auto rebaser = std::make_shared<Rebaser>(before, *out.doc, queue, options);
  const std::vector<Outbox::Entry*> rest = rebaser->keep_fitting(queue, out.queue);
  if (rebaser->must_reapply()) {
    rebaser->reapply(rest, out.queue);
    out.translate = [rebaser](crdt::ID old) { return rebaser->new_id(old); };
  }
  out.succession = rebaser->succession();
  describe_lost_writes(rebaser->outcome(), queue, out);
  const std::vector<RejectionGroup> groups = group_rejected(queue, before, options.rejection);
  out.rejected = describe_groups(groups, queue, options.has_same_ids ? out.doc.get() : nullptr,
                                 rebaser->redone_for(queue), options);
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const RejectionGroup& group = groups[i];
    RejectedEdits& edits = out.rejected[i];
    edits.why = group.why;
    out.has_lost_source |= group.has_lost_source;
    object::Writes writes = object::to_writes(std::move(edits.changes));
    if (group.has_lost_source) object::mark_outdated_move(writes);
    if (group.why == options.overruled) object::join_replacements(writes, object::Join::kRequired);
    if (options.has_same_ids && out.translate) translate_replaced(writes, out.translate);
    if (options.has_same_ids) mark_move_sources(writes, group, queue, out);
    edits.changes = object::to_changes(std::move(writes));
    if (group.has_totals)
      std::ranges::move(rebaser->amounts().subtracted(), std::back_inserter(edits.changes));
  }
  return out;
}

}  // namespace syncline::sync

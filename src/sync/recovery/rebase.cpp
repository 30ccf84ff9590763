#include "sync/recovery/rebase.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "access/same_units.hpp"
#include "access/view_mark.hpp"
#include "content/rival.hpp"
#include "crdt/harmful_removals.hpp"
#include "crdt/inspect.hpp"
#include "crdt/reapply.hpp"
#include "object/conflicts.hpp"
#include "object/reapply.hpp"
#include "sync/recovery/overruled_edits.hpp"
#include "sync/recovery/overtaken_groups.hpp"
#include "sync/recovery/overtaken_moves.hpp"
#include "sync/recovery/overtaken_removals.hpp"
#include "sync/recovery/overtaken_writes.hpp"
#include "sync/recovery/rejected_amounts.hpp"
#include "sync/recovery/rejection_groups.hpp"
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

/// If another client has taken IDs of `queue`, the replica's document may have its units in place
/// of ours. Returns a document that has ours, or null if no ID is taken.
std::unique_ptr<crdt::Doc> with_own_units(const Kept& confirmed, const Queue& queue) {
  crdt::IdSet taken;
  for (const Outbox::Entry& entry : queue)
    if (entry.needs_new_ids) taken.add(units_of(decoded(*entry.update)));
  if (taken.empty()) return nullptr;
  std::unique_ptr<crdt::Doc> doc = base_before(confirmed, queue, taken);
  for (const Outbox::Entry& entry : queue) doc->apply(decoded(*entry.update));
  return doc;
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

/// Returns one description for each group. It changes the marks in `queue`.
std::vector<RejectedEdits> describe_groups(const std::vector<RejectionGroup>& groups, Queue& queue,
                                           crdt::Doc* hub, const UndoneEdits& redone,
                                           const RebaseOptions& options) {
  const auto describe = [&](const std::vector<std::size_t>& entries, RejectedDetail detail) {
    for (Outbox::Entry& entry : queue) entry.refused = false;
    for (const std::size_t index : entries) queue[index].refused = true;
    return describe_rejected(options.confirmed, queue, hub, options.reported, detail, redone);
  };
  std::vector<RejectedEdits> all(groups.size());
  // Each description reads the object and the queue, so the foreseen edits share one.
  std::vector<std::size_t> foreseen;
  std::map<std::size_t, RejectedEdits*> by_entry;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const std::vector<std::size_t>& entries = groups[i].entries;
    if (entries.size() == 1 && groups[i].is_foreseen()) {
      foreseen.push_back(entries.front());
      by_entry.emplace(entries.front(), &all[i]);
      all[i].count = queue[entries.front()].changes;
    } else {
      all[i] = describe(entries, options.has_hook ? RejectedDetail::kTrees : RejectedDetail::kNone);
    }
  }
  if (foreseen.empty()) return all;
  RejectedEdits joint = describe(foreseen, RejectedDetail::kEntries);
  for (std::size_t i = 0; i < joint.changes.size(); ++i)
    by_entry.at(joint.entries[i])->changes.push_back(std::move(joint.changes[i]));
  return all;
}

/// Marks the removals among `changes` that belong to a move of `group`.
void mark_move_sources(Changes& changes, const RejectionGroup& group, const Queue& queue,
                       const Rebased& now) {
  for (const std::size_t index : group.entries)
    for (const crdt::Move& move : queue[index].tentative.moves) {
      const std::optional<crdt::ID> id = now.translate ? now.translate(move.from) : move.from;
      if (const auto source = id ? crdt::live_element_at(*now.doc, *id) : std::nullopt)
        object::mark_move_source(changes, to_json(*source));
    }
}

/// Returns the units that `edits` delete without putting another member or element in their place.
crdt::IdSet removed_by(const std::vector<Outbox::Entry*>& edits) {
  crdt::IdSet removed;
  for (const Outbox::Entry* entry : edits) {
    crdt::Update update = decoded(*entry->update);
    for (const auto& [client, structs] : update.structs)
      for (const crdt::Struct& one : structs)
        if (one.origin && one.kind != crdt::StructKind::kString)
          update.deletes.remove(one.origin->client, one.origin->clock, 1);
    removed.add(update.deletes);
  }
  return removed;
}

/// One run of rebase(). It lives as long as the translation of IDs.
class Rebaser {
 public:
  Rebaser(crdt::Doc& before, crdt::Doc& doc, const Queue& queue, const RebaseOptions& options)
      : own_(with_own_units(options.confirmed, queue)),
        before_(own_ ? *own_ : before),
        doc_(doc),
        options_(options),
        known_(options.ids != nullptr ? options.ids->clocks() : doc.state_vector()) {
    for (const Outbox::Entry& entry : queue) {
      unreplayed_.push_back(entry.update);
      marks_.add(entry.tentative);
      arrived_.add(entry.arrived);
      if (!entry.needs_new_ids || !options.has_same_ids) continue;
      const crdt::Update update = decoded(*entry.update);
      for (const auto& [client, structs] : update.structs) {
        const crdt::Clock end =
            std::min(structs.back().id.clock + structs.back().length, known_.get(client));
        if (const crdt::Clock same = access::same_until(doc, structs, end); same < end)
          known_.set(client, same);
      }
    }
    if (options.has_same_ids) identity_ = crdt::IdMap::identity(known_);
    if (options.has_same_ids || options.ids != nullptr)
      undone_ = find_undone(queue, before_, doc, options.has_same_ids ? identity_ : *options.ids,
                            options.overruled != nullptr);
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
      if ((!is_open || entry.relayed) && !rejects(entry, update) && fits(entry, update)) {
        keep(out.emplace_back(entry), update);
      } else {
        rest.push_back(&entry);
        const bool has_ids = options_.has_same_ids || options_.ids != nullptr;
        is_open = is_open || (has_ids && !entry.tentative.moves.empty());
        has_misfit_ = has_misfit_ || !entry.refused || is_open;
      }
    }
    return rest;
  }

  bool must_reapply() const { return has_misfit_ || options_.ids != nullptr; }

  /// Reapplies `rest`, and appends the new updates to `out`.
  void reapply(const std::vector<Outbox::Entry*>& rest, Queue& out) {
    if (options_.has_same_ids) identity_ = crdt::IdMap::identity(known_);
    const crdt::IdMap& ids = options_.has_same_ids ? identity_ : *options_.ids;
    reapplier_.emplace(before_, doc_, ids, unused_shift(), marks_.units,
                       std::bind_front(&Rebaser::yield, this));
    reapplier_->withdraw(undone_.withdrawn);
    if (view_ != old_view_ && view_ != access::kWholeView)
      for (Outbox::Entry* entry : rest)
        entry->refused = entry->refused || deletes_masked(decoded(*entry->update), ids);
    // No client can restore acknowledged units that the hub lost before a compaction.
    crdt::IdSet written = options_.has_same_ids
                              ? crdt::IdSet()
                              : minus(units_below(old_clocks_), units_below(known_));
    OverruledEdits restore(before_, doc_, *reapplier_, known_);
    std::unique_ptr<crdt::Doc> base;
    if (options_.has_strict_defaults || !undone_.surviving.empty())
      removed_defaults_ = common(removed_by(rest), marks_.units);
    if (!options_.has_strict_defaults)
      removed_defaults_ = common(removed_defaults_, undone_.surviving);
    for (Outbox::Entry* entry : rest) {
      crdt::Update update = decoded(*entry->update);
      amounts_.note_removals(update);
      if (options_.overruled && !entry->tentative.totals.empty()) {
        if (!base) base = base_document(options_.confirmed, 0);
        amounts_.note_restore(update, entry->tentative.totals, *base, known_);
      }
      const bool is_cancelled = leave_out_undone(*entry, update);
      std::vector<crdt::Move>& moves = entry->tentative.moves;
      std::erase_if(moves, [this](const crdt::Move& move) { return only_inserts(move); });
      const bool is_outdated =
          !moves.empty() && !has_reached(update, known_) && has_outdated_move(update, moves);
      if (is_outdated && !std::exchange(entry->refused, true)) entry->rejection = options_.outdated;
      if (options_.overruled && !is_cancelled && !entry->refused && !has_reached(update, known_) &&
          restore.overrules(update, entry->tentative.units)) {
        entry->refused = true;
        entry->rejection = options_.overruled;
      }
      if (!is_cancelled && rejects(*entry, update)) {
        entry->has_lost_source = is_outdated;
        if (options_.has_same_ids) entry->reapplied_removals = reapplied_removals(update);
        amounts_.reject(update, entry->tentative.totals);
        return_to_sources(update, moves);
        reapplier_->skip(std::move(update), contents_);
        continue;
      }
      if (!precedes_restore(update)) written.add(units_of(update));
      initial_ = entry->tentative.units;
      amounts_.correct(update, entry->tentative.totals);
      if (Bytes again = reapplier_->reapply(std::move(update)); !again.empty())
        out.push_back({.update = share(std::move(again)),
                       .changes = entry->changes,
                       .tentative = reapplier_->translate(entry->tentative)});
    }
    written = minus(std::move(written), common(undone_.copies, reapplier_->yielded()));
    lost_ = reapplier_->lost(minus(std::move(written), rejected_));
    lost_.add(dropped_);
  }

  /// Sets the writes of `queue` that are inside removed records, and the others without a place.
  void describe_losses(const Queue& queue, Rebased& out) const {
    Overtaken inside = overtaken(queue);
    const auto is_live = [this](crdt::ID old) { return is_live_type(old); };
    Overtaken around;
    if (reapplier_ && view_ == old_view_)
      around =
          find_writes_around_moves(before_, options_.confirmed, queue, undone_, is_live, accepted_);
    if (const crdt::IdSet rest = minus(minus(lost_, inside.units), around.units); !rest.empty())
      out.placeless = object::restorable_difference(*without(before_, rest), before_);
    // A place that a compaction has dropped has a reason of its own.
    const bool is_compacted = !options_.has_same_ids && overlap(lost_, inside.units);
    Changes& report = is_compacted ? out.placeless : out.overtaken;
    report.insert(report.begin(), inside.changes.begin(), inside.changes.end());
    mark_groups(out.placeless, queue, before_);
    mark_groups(out.overtaken, queue, before_);
    std::ranges::move(around.changes, std::back_inserter(out.overtaken));
  }

  /// Whether the new document shows a shared type of the old one.
  bool is_live_type(crdt::ID old) const {
    const std::optional<crdt::ID> id = reapplier_ ? new_id(old) : old;
    return id && crdt::live_type_at(doc_, *id) != nullptr;
  }

  Overtaken overtaken(Queue queue) const {
    if (!options_.has_same_ids && options_.ids == nullptr) return {};
    if (options_.overruled)
      for (Outbox::Entry& entry : queue) entry.refused |= precedes_restore(decoded(*entry.update));
    const auto is_gone = [&](crdt::ID old) {
      if (rejected_.contains(old) || dropped_.contains(old) || is_live_type(old)) return false;
      // If a restore has removed the list of an unsent record, its insertion is reported whole.
      if (options_.overruled && old.clock >= accepted_.get(old.client)) return false;
      if (const crdt::UnitView member = *crdt::unit_at(before_, old); member.key) {
        // The edits of a list or text that a restore has dropped are resumed in the restored one.
        if (options_.overruled && member.type != crdt::TypeKind::kMap && reapplier_ && !new_id(old))
          return false;
        // A member may be masked in another view, and a new one may have lost to a concurrent
        // value.
        return view_ == old_view_ && old.clock < accepted_.get(old.client);
      }
      if (view_ == old_view_) return true;
      // Another view may lack the whole list. A hidden element stays in it.
      if (const auto list = crdt::unit_at(before_, old)->parent.holder) return is_live_type(*list);
      const std::optional<crdt::ID> id = reapplier_ ? new_id(old) : old;
      const auto unit = id ? crdt::unit_at(doc_, *id) : std::nullopt;
      return unit && !unit->is_gc();
    };
    const auto has_seen = [this](crdt::ID old) {
      const std::optional<crdt::ID> holder = crdt::unit_at(before_, old)->parent.holder;
      return old.clock < accepted_.get(old.client) && (!holder || is_live_type(*holder));
    };
    NoWrites ignored = cancelled_writes(undone_, queue, before_);
    ignored.inserted.add(initial_content(queue, before_, has_seen));
    return find_overtaken(
        before_, [this] { return options_.confirmed; }, queue, is_gone, {}, ignored);
  }

  /// Returns the undone edits with only the `copies` that were neither made nor rejected.
  UndoneEdits redone_for(const Queue& queue) const {
    if (!reapplier_) return {};
    UndoneEdits redone = undone_;
    redone.copies = common(undone_.copies, reapplier_->yielded());
    for (const Outbox::Entry& entry : queue)
      if (entry.refused && !redone.copies.empty())
        redone.copies = minus(std::move(redone.copies), units_of(decoded(*entry.update)));
    return redone;
  }

  std::optional<crdt::ID> new_id(crdt::ID old) const { return reapplier_->new_id(old); }
  const RejectedAmounts& amounts() const { return amounts_; }

  /// REQUIRES: if anything was reapplied, this outlives the result.
  std::unique_ptr<crdt::Succession> succession() const {
    if (!options_.has_same_ids || view_ != old_view_ || own_) return nullptr;
    crdt::Succession all{
        .before = before_, .doc = doc_, .rejected = rejected_, .undeleted = undeleted_};
    if (reapplier_) {
      all.translate = [this](const crdt::IdRange& old) { return reapplier_->runs_in(old); };
      all.yielded = minus(reapplier_->yielded(), cancelled_);
    }
    return std::make_unique<crdt::Succession>(std::move(all));
  }

 private:
  /// Judges what `update` deletes by the sources of cancelled copies, which a compaction may lack.
  bool has_outdated_move(crdt::Update update, std::span<const crdt::Move> moves) const {
    update.deletes.add(undone_.sources_of(update.deletes));
    return reapplier_->has_outdated_move(update, moves);
  }

  /// A restore undoes such an edit without a report, as if it had been acknowledged.
  bool precedes_restore(const crdt::Update& update) const {
    return options_.overruled && has_reached(update, accepted_);
  }

  /// Takes out of an edit what an undo has cancelled. Returns whether that is all of it, so that
  /// nothing is left to reject. A rejection that the hub has sent is still reported.
  bool leave_out_undone(Outbox::Entry& entry, crdt::Update& update) {
    if (!undone_.changes(update)) return false;
    for (const crdt::Restoration& restoration : undone_.restorations_in(update))
      cancelled_.add(reapplier_->cancel(restoration));
    if (entry.rejection) return false;
    // The hub would deny a copy of a denied write too, but only after the reports of later edits.
    const crdt::IdSet copies = common(units_of(update), undone_.copies);
    if (entry.refused && !minus(copies, reapplier_->yielded()).empty()) return false;
    std::erase_if(entry.tentative.moves, [this](const crdt::Move& move) {
      return reapplier_->yielded().contains(move.to) || undone_.withdrawn.contains(move.from);
    });
    const bool is_cancelled = undone_.cancels(update);
    // Deleting a withdrawn value that the hub has rejected would delete the spared one instead.
    update.deletes = minus(minus(std::move(update.deletes), undone_.spared), undone_.withdrawn);
    if (is_cancelled) entry.refused = false;
    return is_cancelled;
  }

  /// A creation does not merge if it would lose a member that its writer may not change. It then
  /// replaces the rival, and the hub rejects that with its reason.
  std::vector<crdt::Alias> yield(crdt::ID ours, crdt::SharedType& rival, bool was_deleted) {
    const crdt::Doc& source = undone_.surviving.contains(ours) ? as_created(ours) : before_;
    // After an earlier creation of this writer, the rival's deleted content may be its own.
    const crdt::IdSet none;
    // A report needs the dropped content in the old document, which an undo has deleted it from.
    const bool may_drop =
        options_.has_strict_defaults && rivals_.insert(rival.id()).second && &source == &before_;
    content::Yielded yielded =
        content::yield_to(rival, source, ours, marks_, may_drop ? initial_ : none, was_deleted);
    for (const crdt::Alias& alias : yielded.aliases)
      if (loses_claim(alias, source, rival)) return {};
    dropped_.add(yielded.dropped);
    if (!was_deleted) add_deleted_defaults(ours, rival, yielded.aliases);
    return std::move(yielded.aliases);
  }

  /// Lets the rival's content also stand for `removed_defaults_`, so that later edits delete it,
  /// and their undo does not double it.
  void add_deleted_defaults(crdt::ID ours, crdt::SharedType& rival,
                            std::vector<crdt::Alias>& aliases) {
    if (aliases.empty() || removed_defaults_.empty() || !crdt::live_type_at(before_, ours)) return;
    const content::Yielded all =
        content::yield_to(rival, as_created(ours), ours, marks_, {}, false);
    for (const auto& [from, length, to, is_container] : all.aliases)
      for (const auto& part : removed_defaults_.intersection({from.client, from.clock, length}))
        if (to)
          aliases.push_back({.from = {from.client, part.clock},
                             .length = part.length,
                             .to = crdt::ID{to->client, to->clock + part.clock - from.clock},
                             .is_container = is_container && undone_.surviving.contains(from)});
  }

  /// Whether `alias` yields a member that its writer may not change. An equal value is no change,
  /// so it counts only if the rules also forbid replacing `rival`.
  bool loses_claim(const crdt::Alias& alias, const crdt::Doc& source,
                   const crdt::SharedType& rival) const {
    if (alias.is_container || !alias.to || !options_.may_edit) return false;
    using enum content::TreeTouch::Kind;
    const auto may = [this](content::TreeTouch::Kind kind, const crdt::UnitView& unit) {
      if (!unit.key) return true;
      crdt::SharedType* const map = crdt::live_type_at(doc_, *unit.parent.holder);
      return options_.may_edit({.kind = kind, .type = map, .key = std::string(*unit.key)}).ok();
    };
    const auto is_free = [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
      if (unit == nullptr || may(kChange, *unit)) return true;
      const auto ours = crdt::live_element_at(
          source, {alias.from.client, alias.from.clock + part.clock - alias.to->clock});
      const auto theirs = crdt::live_element_at(doc_, {part.client, part.clock});
      const auto key = crdt::unit_at(doc_, rival.id())->key;
      return ours && theirs && to_json(*ours) == to_json(*theirs) && may(kRemove, *unit) &&
             (!key || options_.may_edit({.type = rival.parent(), .key = std::string(*key)}).ok());
    };
    return !crdt::all_parts(doc_, crdt::IdRange{alias.to->client, alias.to->clock, alias.length},
                            is_free);
  }

  /// Returns the old document after the edit that made `unit`. Call it in the order of the queue.
  const crdt::Doc& as_created(crdt::ID unit) {
    if (!replayed_) replayed_ = base_document(options_.confirmed, 0);
    for (; !unreplayed_.empty() && !crdt::unit_at(*replayed_, unit); unreplayed_.pop_front())
      replayed_->apply(decoded(*unreplayed_.front()));
    return *replayed_;
  }

  /// Whether `update` deletes something that the hub had kept, and that the new view may hide.
  /// Reapplying such a deletion would do nothing.
  bool deletes_masked(const crdt::Update& update, const crdt::IdMap& ids) const {
    const auto is_there = [this](const crdt::UnitView* unit, const crdt::IdRange&) {
      if (unit == nullptr) return true;
      return unit->key ? !crdt::value_at(doc_, unit->parent, *unit->key)->deleted : !unit->is_gc();
    };
    return !crdt::all_parts(before_, update.deletes, [&](const auto* old, const auto& part) {
      return old == nullptr || old->is_gc() || options_.is_shown(before_, *old) ||
             std::ranges::all_of(ids.runs_in(part), [&](const crdt::IdMap::Run& run) {
               return crdt::all_parts(doc_, {run.to.client, run.to.clock, run.length}, is_there);
             });
    });
  }

  /// Returns whether `entry` is rejected. If so, marks it and notes its units.
  bool rejects(Outbox::Entry& entry, const crdt::Update& update) {
    if (!options_.has_same_ids && options_.ids == nullptr) {
      entry.rejection = options_.rejection;
      return entry.refused = true;
    }
    if (!has_reached(update, known_)) {
      if (options_.is_read_only && !update.structs.empty()) entry.refused = true;
      if (note_contents(update) || moves_on(update)) entry.refused = true;
    } else if (!entry.refused && !entry.relayed && options_.has_same_ids &&
               stands_on(update, rejected_)) {
      // The hub's answer has not arrived, but its state shows what it has left out.
      entry.refused_units = emptied(update, doc_);
      entry.refused = !entry.refused_units.empty();
    }
    if (!entry.refused) return false;
    rejected_.add(entry.refused_units);
    if (options_.has_same_ids)
      crdt::all_parts(doc_, entry.refused_units, [&](const crdt::UnitView* unit, const auto& part) {
        if (unit != nullptr && unit->is_gc()) contents_.add(part.client, part.clock, part.length);
        return true;
      });
    rejected_.add(minus(units_of(update), units_below(known_)));
    note_copies(units_of(update), entry.tentative.moves);
    while (note_contents(update)) continue;
    if (!has_reached(update, known_)) undeleted_.add(update.deletes);
    if (overlap(update.deletes, moved_) || is_any_live(elements_among(update.deletes)))
      moved_.add(minus(minus(elements_among(units_of(update)), contents_), entry.tentative.units));
    return true;
  }

  /// Adds the `units` of a rejected edit to `copies_` if it has moves, except its new elements.
  void note_copies(const crdt::IdSet& units, std::span<const crdt::Move> moves) {
    crdt::IdSet copies;
    for (const crdt::Move& move : moves)
      if (!only_inserts(move)) copies.add(move.to.client, move.to.clock, 1);
    if (copies.empty()) return;
    crdt::all_parts(before_, units, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
      if (unit == nullptr || unit->is_gc() || is_among(unit->parent.holder, units))
        copies.add(part.client, part.clock, part.length);
      return true;
    });
    copies_.add(copies);
  }

  /// Moving a record whose insertion was rejected only inserts it.
  bool only_inserts(const crdt::Move& move) const {
    return rejected_.contains(move.from) && !copies_.contains(move.from);
  }

  /// Whether the new document shows one of these old units.
  bool is_any_live(const crdt::IdSet& units) const {
    if (!reapplier_ && !options_.has_same_ids) return false;
    const auto is_gone = [](const crdt::UnitView* unit, const crdt::IdRange&) {
      return unit == nullptr || unit->deleted;
    };
    return !crdt::all_parts(doc_, reapplier_ ? reapplier_->translate(units) : units, is_gone);
  }

  /// Returns the new IDs of the units that `update` removes, except of overwritten members.
  crdt::IdSet reapplied_removals(const crdt::Update& update) const {
    crdt::IdSet removed;
    const crdt::IdSet own =
        minus(minus(update.deletes, units_below(known_)), reapplier_->yielded());
    crdt::all_parts(before_, own, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
      if (unit == nullptr || unit->is_gc()) return true;
      if (!unit->key || crdt::value_at(before_, unit->parent, *unit->key)->deleted)
        removed.add(part.client, part.clock, part.length);
      return true;
    });
    // A redone removal names the copy that its undo has made.
    removed.add(minus(common(update.deletes, cancelled_), undone_.spared));
    return reapplier_->translate(removed);
  }

  /// Lets later edits in the copies of a rejected update go to their sources.
  void return_to_sources(const crdt::Update& update, std::span<const crdt::Move> moves) {
    const crdt::IdSet returned = reapplier_->return_to_sources(update, moves);
    // A further move of a declared copy is checked against its source, so it cannot double that.
    for (const crdt::Move& move : moves) moved_.remove(move.to.client, move.to.clock, 1);
    if (returned.empty()) return;
    for (crdt::IdSet* const units : {&rejected_, &contents_, &moved_})
      *units = minus(std::move(*units), returned);
    // A write beside a unit without a source, such as a format, still has its container.
    crdt::all_parts(before_, units_of(update), [&](const crdt::UnitView* unit, const auto& part) {
      if (unit != nullptr && is_among(unit->parent.holder, returned))
        contents_.remove(part.client, part.clock, part.length);
      return true;
    });
  }

  /// Whether `update` writes something, and removes one of `moved_` from a list that stays.
  bool moves_on(const crdt::Update& update) const {
    return !update.structs.empty() && overlap(update.deletes, moved_) &&
           !crdt::all_parts(before_, update.deletes, [&](const auto* unit, const auto& part) {
             return !moved_.intersects(part) || is_among(unit->parent.holder, update.deletes);
           });
  }

  crdt::IdSet elements_among(const crdt::IdSet& units) const {
    crdt::IdSet elements;
    crdt::all_parts(before_, units, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
      if (unit != nullptr && !unit->is_gc() && unit->parent.kind == crdt::TypeKind::kArray)
        elements.add(part.client, part.clock, part.length);
      return true;
    });
    return elements;
  }

  /// Notes the items of `update` that belong to `contents_`. Returns whether any is new.
  bool note_contents(const crdt::Update& update) {
    bool found = false;
    for (const auto& [client, structs] : update.structs)
      for (const crdt::Struct& one : structs) {
        const bool is_inside = is_among(one.holder, rejected_) || is_among(one.origin, contents_) ||
                               is_among(one.right_origin, contents_);
        if (!is_inside || contents_.contains(one.id)) continue;
        contents_.add(client, one.id.clock, one.length);
        found = true;
      }
    return found;
  }

  bool fits(const Outbox::Entry& entry, const crdt::Update& update) const {
    if (!options_.has_same_ids || entry.needs_new_ids || !doc_.unmet(update).empty()) return false;
    if (has_reached(update, known_)) return true;
    if (stands_on(update, rejected_)) return false;
    // Edits stay in order. An import may overtake them, since other clients may have its IDs too.
    if (entry.relayed) return true;
    if (has_misfit_ || was_reapplied(update) || buries_unseen_value(update, before_, doc_))
      return false;
    if (crdt::has_outdated_source(doc_, crdt::unapplied_moves(doc_, entry.tentative.moves),
                                  update.deletes))
      return false;
    // Deleting a rejected value must delete the one that it would have replaced.
    const crdt::DeleteSet deletes = minus(update.deletes, contents_);
    if (minus(deletes, rejected_) != deletes) return false;
    const crdt::IdSet& marks = entry.tentative.units;
    return marks.empty() || (!crdt::has_rival_creation(doc_, update, marks) &&
                             !crdt::has_removed_rival(doc_, update, marks) &&
                             crdt::harmful_removals(doc_, update, marks).empty() &&
                             crdt::lost_replacements(doc_, update, marks).empty());
  }

  /// Whether the hub has this queue under derived IDs, as after the restore of a data file. Those
  /// count from the hub's clocks, so no further update may keep its IDs.
  bool was_reapplied(const crdt::Update& update) const {
    return std::ranges::any_of(update.structs, [this](const auto& of) {
      const auto derived = static_cast<std::uint32_t>(of.first + options_.shift);
      return crdt::clock_of(doc_, derived) > 0 && old_clocks_.get(derived) == 0;
    });
  }

  /// Applies an update as it is. If that deletes units which were masked for its writer, the entry
  /// gets the mark of the old view, so that the hub judges it by that view.
  void keep(Outbox::Entry& entry, const crdt::Update& update) {
    crdt::DeleteSet deleted;
    Handle listening;
    if (old_view_ != view_ && old_view_ != access::kWholeView)
      listening = doc_.on_update(
          [&deleted](const Bytes& made, crdt::Transaction&) { deleted = decoded(made).deletes; });
    doc_.apply(update);
    for (const auto& [client, structs] : update.structs)
      known_.set(client,
                 std::max(known_.get(client), structs.back().id.clock + structs.back().length));
    if (deleted.empty()) return;
    const crdt::IdSet unseen =
        minus(minus(minus(deleted, update.deletes), arrived_), units_of(update));
    if (minus(unseen, units_below(old_clocks_)) != unseen)
      entry.tentative.units.add(old_view_, 0, access::kViewMarkUnits);
  }

  /// An earlier rebase may have derived the same client ID for other units.
  std::uint32_t unused_shift() const {
    std::uint32_t shift = options_.shift;
    const auto is_used = [&](const auto& of) {
      return of.second > known_.get(of.first) &&
             old_clocks_.get(static_cast<std::uint32_t>(of.first + shift)) > 0;
    };
    while (options_.has_same_ids && std::ranges::any_of(old_clocks_.clocks(), is_used))
      shift += kClientShift;
    return shift;
  }

  const std::unique_ptr<crdt::Doc> own_;
  crdt::Doc& before_;
  crdt::Doc& doc_;
  const RebaseOptions options_;
  const crdt::StateVector old_clocks_ = before_.state_vector();
  const access::ViewMark old_view_ = access::view_of_copy(old_clocks_);
  const access::ViewMark view_ = access::view_of_copy(doc_.state_vector());
  /// The old units that need no derived ID.
  crdt::StateVector known_;
  /// The old units that the hub had.
  const crdt::StateVector accepted_ = known_;
  crdt::Tentative marks_;
  crdt::IdSet arrived_;
  crdt::IdSet rejected_;
  /// The rejected units that leave no place for a later write: the content of containers, and the
  /// members that the hub has denied by their path.
  crdt::IdSet contents_;
  /// The rejected units that may belong to the copy of a moved element.
  crdt::IdSet copies_;
  /// The list elements of rejected edits that also removed some. Those are back, so an edit that
  /// moves one of these again would double it.
  crdt::IdSet moved_;
  /// The units that reapply() has found no place for.
  crdt::IdSet lost_;
  /// The marked units of the edit that is being reapplied.
  crdt::IdSet initial_;
  /// The marked units that later edits remove. Without strict defaults, only those that an undo
  /// restores.
  crdt::IdSet removed_defaults_;
  /// The containers that creations have met, and the initial units that those had deleted.
  std::set<crdt::ID> rivals_;
  crdt::IdSet dropped_;
  /// What the rejected edits would have deleted.
  crdt::IdSet undeleted_;
  UndoneEdits undone_;
  /// Its copies for which a unit stands that has not yielded.
  crdt::IdSet cancelled_;
  /// The state of as_created().
  std::unique_ptr<crdt::Doc> replayed_;
  std::deque<SharedBytes> unreplayed_;
  bool has_misfit_ = false;
  crdt::IdMap identity_;
  std::optional<crdt::Reapplier> reapplier_;
  RejectedAmounts amounts_{before_, doc_, [this](crdt::ID old) { return new_id(old); }};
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
  rebaser->describe_losses(queue, out);
  const std::vector<RejectionGroup> groups = group_rejected(queue, before, options.rejection);
  out.rejected = describe_groups(groups, queue, options.has_same_ids ? out.doc.get() : nullptr,
                                 rebaser->redone_for(queue), options);
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const RejectionGroup& group = groups[i];
    RejectedEdits& edits = out.rejected[i];
    edits.why = group.why;
    out.has_lost_source |= group.has_lost_source;
    if (group.has_lost_source) object::mark_outdated_move(edits.changes);
    if (group.why == options.overruled) object::mark_replacements(edits.changes);
    if (options.has_same_ids) mark_move_sources(edits.changes, group, queue, out);
    if (group.has_totals)
      std::ranges::move(rebaser->amounts().subtracted(), std::back_inserter(edits.changes));
  }
  return out;
}

}  // namespace syncline::sync

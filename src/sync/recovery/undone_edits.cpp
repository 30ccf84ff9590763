#include "sync/recovery/undone_edits.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "access/view_mark.hpp"
#include "crdt/inspect.hpp"
#include "object/resume/element_index.hpp"
#include "sync/trees.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

using crdt::Restoration;

void add_range(crdt::IdSet& units, const crdt::IdRange& range) {
  units.add(range.client, range.clock, range.length);
}

crdt::IdSet sources_in(const Outbox::Entry& entry) {
  crdt::IdSet units;
  for (const Restoration& one : entry.tentative.restored) add_range(units, one.sources());
  return units;
}

/// Returns what a move keeps of the live list element `id`. It is empty unless that is a map.
std::string key_of_element(const crdt::Doc& doc, crdt::ID id) {
  crdt::SharedType* const type = crdt::live_type_at(doc, id);
  const bool is_record =
      type != nullptr && type->kind() == crdt::TypeKind::kMap && !crdt::unit_at(doc, id)->key;
  return is_record ? object::identity_of(type) : std::string();
}

class UndoneSearch {
 public:
  UndoneSearch(const crdt::Doc& before, const crdt::Doc& hub, const crdt::IdMap& ids,
               bool crosses_restore)
      : before_(before), hub_(hub), ids_(ids), crosses_restore_(crosses_restore) {
    unseen_ = minus(units_below(hub.state_vector()), at_hub(units_below(before.state_vector())));
    crdt::all_parts(hub, unseen_, [this](const crdt::UnitView* unit, const crdt::IdRange&) {
      unseen_keys_.insert(key_of_element(hub_, unit->id));
      return true;
    });
    unseen_keys_.erase("");
  }

  UndoneEdits run(const Queue& queue) && {
    for (const Outbox::Entry& entry : queue) {
      if (entry.relayed) continue;
      crdt::Update update = decoded(*entry.update);
      for (const auto& [client, structs] : update.structs)
        for (const crdt::Struct& one : structs)
          if (one.is_item() && one.kind != crdt::StructKind::kDeleted)
            available_.add(client, one.id.clock, one.length);
      const bool is_unsent = lacks(update);
      edits_.push_back(
          {is_unsent ? units_of(update) : crdt::IdSet(), std::move(update.deletes), is_unsent});
      if (is_unsent && !entry.tentative.restored.empty()) cancel(entry);
    }
    crdt::IdSet deleted;
    for (const Edit& edit : edits_) deleted.add(edit.deleted);
    found_.surviving = minus(found_.spared, found_.sources_of(minus(deleted, found_.spared)));
    return std::move(found_);
  }

 private:
  struct Edit {
    /// Empty if the hub may have it.
    crdt::IdSet inserted;
    crdt::IdSet deleted;
    bool is_unsent = false;
  };

  crdt::IdSet at_hub(const crdt::IdSet& old) const {
    crdt::IdSet::ByClient units;
    for (const auto& [client, ranges] : old.ranges())
      for (const crdt::IdSet::Range& range : ranges)
        for (const crdt::IdMap::Run& run : ids_.runs_in({client, range.clock, range.length}))
          units[run.to.client].push_back({run.to.clock, run.length});
    return crdt::IdSet::of(std::move(units));
  }

  /// Whether the hub certainly lacks `update`. Only its effect shows that of a mere deletion.
  bool lacks(const crdt::Update& update) const {
    if (!update.structs.empty()) return !overlap(units_of(update), accepted_);
    // A restore hides that effect. If the hub had the deletion, the restore has undone it.
    return crosses_restore_ || !minus(update.deletes, accepted_).empty() ||
           !crdt::all_parts(hub_, at_hub(update.deletes), [](const auto* unit, const auto&) {
             return unit == nullptr || unit->deleted;
           });
  }

  /// Cancels the restorations of `undo`, which is the last of `edits_`.
  void cancel(const Outbox::Entry& undo) {
    crdt::IdSet open = sources_in(undo);
    std::size_t first = edits_.size();
    for (std::size_t at = edits_.size() - 1; at-- > 0 && !open.empty();) {
      const Edit& removal = edits_[at];
      if (!overlap(removal.deleted, open)) continue;
      open = minus(std::move(open), removal.deleted);
      for (const Restoration& whole : undo.tentative.restored)
        for (const crdt::IdSet::Range& range : removal.deleted.intersection(whole.sources())) {
          const Restoration part = whole.slice(range.clock - whole.source.clock, range.length);
          if ((removal.is_unsent || is_superseded(part.copy)) && spare(part)) first = at;
        }
    }
    withdraw_from(first);
  }

  /// Returns false if no source is available, so that the copies must be made.
  bool spare(const Restoration& restoration) {
    bool any = false;
    for (const Restoration& earlier : found_.sources_of(restoration.sources()))
      for (const crdt::IdSet::Range& range : available_.intersection(earlier.sources())) {
        const Restoration inner = earlier.slice(range.clock - earlier.source.clock, range.length);
        const Restoration outer =
            restoration.slice(inner.copy.clock - restoration.source.clock, range.length);
        add_range(found_.spared, outer.sources());
        add_range(found_.copies, outer.copies());
        found_.restorations[outer.copy] = {inner.source, outer.copy, range.length};
        any = true;
      }
    return any;
  }

  /// Withdraws what the edits from `first` on both insert and delete.
  void withdraw_from(std::size_t first) {
    crdt::IdSet inserted;
    crdt::IdSet deleted;
    for (std::size_t at = first; at < edits_.size(); ++at) {
      inserted.add(edits_[at].inserted);
      deleted.add(edits_[at].deleted);
    }
    const crdt::IdSet gone = found_.sources_of(minus(std::move(deleted), found_.spared));
    const crdt::IdSet passing = common(inserted, gone);
    found_.withdrawn.add(passing);
    available_ = minus(std::move(available_), passing);
  }

  /// Whether another client has moved the record that `copy` restores or is in, or has set its key.
  bool is_superseded(crdt::ID copy) const {
    for (std::optional<crdt::ID> at = copy; at && !accepted_.contains(*at);) {
      const std::optional<crdt::UnitView> unit = crdt::unit_at(before_, *at);
      if (!unit || unit->is_gc()) return false;
      if (unit->key ? has_unseen_value(*unit) : unseen_keys_.contains(key_of_element(before_, *at)))
        return true;
      at = unit->parent.holder;
    }
    return false;
  }

  bool has_unseen_value(const crdt::UnitView& member) const {
    crdt::TypeView parent = member.parent;
    if (parent.holder) {
      const auto runs = ids_.runs_in({parent.holder->client, parent.holder->clock, 1});
      if (runs.empty()) return false;
      parent.holder = runs.front().to;
    }
    const std::optional<crdt::UnitView> value = crdt::value_at(hub_, parent, *member.key);
    return value && !value->deleted && unseen_.contains(value->id);
  }

  const crdt::Doc& before_;
  const crdt::Doc& hub_;
  const crdt::IdMap& ids_;
  const bool crosses_restore_;
  const crdt::IdSet accepted_ = units_below(ids_.clocks());
  /// The units that can stand for a copy. A large queue drops values that it deletes itself.
  crdt::IdSet available_ = accepted_;
  /// The hub's units that `before` lacks, and the keys of the list elements among them.
  crdt::IdSet unseen_;
  std::set<std::string> unseen_keys_;
  std::vector<Edit> edits_;
  UndoneEdits found_;
};

}  // namespace

bool has_undone_edit(const Queue& queue, const crdt::StateVector& clocks) {
  crdt::IdSet sources;
  for (const Outbox::Entry& entry : queue)
    if (!entry.tentative.restored.empty() && !has_reached(decoded(*entry.update), clocks))
      sources.add(sources_in(entry));
  return !sources.empty() && std::ranges::any_of(queue, [&](const Outbox::Entry& entry) {
    return !entry.relayed && overlap(decoded(*entry.update).deletes, sources);
  });
}

bool endangers_others(const Queue& queue, const crdt::Doc& doc, const crdt::Doc& hub) {
  const crdt::StateVector clocks = hub.state_vector();
  const crdt::DeleteSet deleted = hub.delete_set();
  const bool is_partial = access::view_of_copy(clocks) != access::kWholeView;
  const auto has_container = [](const auto& of) {
    return std::ranges::count(of.second, crdt::StructKind::kType, &crdt::Struct::kind) > 0;
  };
  crdt::DeleteSet named = deleted;
  for (const Outbox::Entry& entry : queue) {
    const crdt::Update update = decoded(*entry.update);
    named.add(update.deletes);
    // Only its effect shows whether the hub has a mere deletion.
    if (entry.relayed || has_reached(update, clocks) ||
        (update.structs.empty() && minus(update.deletes, deleted).empty()))
      continue;
    if (overlap(update.deletes, deleted)) return true;
    // In a partial copy, a restored container lacks its absent parts.
    if (is_partial && !entry.tentative.restored.empty() &&
        std::ranges::any_of(update.structs, has_container))
      return true;
  }
  // A write that has arrived in a removed value is deleted here, although no edit names it.
  return overlap(minus(doc.delete_set(), named), units_below(clocks));
}

bool meets_unsent_tombstone(const crdt::Update& update, const crdt::Doc& doc,
                            const crdt::StateVector& clocks) {
  const auto meets = [&](const crdt::Struct& one) {
    if (!one.is_item() || one.id.clock < crdt::clock_of(doc, one.id.client)) return false;
    const std::optional<crdt::UnitView> place =
        one.origin
            ? crdt::unit_at(doc, *one.origin)
            : crdt::UnitView{.key = one.key(), .parent = {one.root().value_or(""), one.holder}};
    const auto last =
        place && place->key ? crdt::value_at(doc, place->parent, *place->key) : std::nullopt;
    return last && last->deleted && last->end() > clocks.get(last->id.client);
  };
  return std::ranges::any_of(update.structs,
                             [&](const auto& of) { return std::ranges::any_of(of.second, meets); });
}

bool buries_unseen_value(const crdt::Update& update, const crdt::Doc& before,
                         const crdt::Doc& hub) {
  return !crdt::all_parts(before, units_of(update), [&](const crdt::UnitView* old, const auto&) {
    if (old == nullptr || !old->key || !crdt::value_at(before, old->parent, *old->key)->deleted)
      return true;
    if (old->parent.holder && crdt::live_type_at(before, *old->parent.holder) == nullptr)
      return true;
    const std::optional<crdt::UnitView> value = crdt::value_at(hub, old->parent, *old->key);
    return !value || value->deleted || crdt::unit_at(before, value->id).has_value();
  });
}

bool UndoneEdits::changes(const crdt::Update& update) const {
  if (spared.empty()) return false;
  const crdt::IdSet units = units_of(update);
  return overlap(update.deletes, spared) || overlap(update.deletes, withdrawn) ||
         overlap(units, copies) || overlap(units, withdrawn);
}

bool UndoneEdits::cancels(const crdt::Update& update) const {
  return changes(update) && minus(minus(units_of(update), copies), withdrawn).empty() &&
         minus(sources_of(minus(update.deletes, spared)), withdrawn).empty();
}

std::vector<Restoration> UndoneEdits::restorations_in(const crdt::Update& update) const {
  std::vector<Restoration> found;
  for (const auto& [client, structs] : update.structs) {
    const auto end =
        restorations.lower_bound({client, structs.back().id.clock + structs.back().length});
    for (auto at = restorations.lower_bound(structs.front().id); at != end; ++at)
      found.push_back(at->second);
  }
  return found;
}

std::vector<Restoration> UndoneEdits::sources_of(const crdt::IdRange& range) const {
  std::vector<Restoration> parts;
  const crdt::Clock end = range.clock + range.length;
  for (crdt::ID at{range.client, range.clock}; at.clock < end; at.clock += parts.back().length) {
    const auto next = restorations.upper_bound(at);
    if (copies.contains(at)) {
      const Restoration& whole = std::prev(next)->second;
      const std::uint64_t offset = at.clock - whole.copy.clock;
      parts.push_back(whole.slice(offset, std::min(whole.length - offset, end - at.clock)));
    } else {
      const bool has_next = next != restorations.end() && next->first.client == at.client;
      parts.push_back({at, at, (has_next ? std::min(end, next->first.clock) : end) - at.clock});
    }
  }
  return parts;
}

crdt::IdSet UndoneEdits::sources_of(const crdt::IdSet& units) const {
  crdt::IdSet sources;
  for (const auto& [client, ranges] : units.ranges())
    for (const crdt::IdSet::Range& range : ranges)
      for (const Restoration& part : sources_of(crdt::IdRange{client, range.clock, range.length}))
        add_range(sources, part.sources());
  return sources;
}

crdt::IdSet UndoneEdits::copies_of(const crdt::IdSet& sources) const {
  crdt::IdSet found;
  for (const auto& [first, whole] : restorations)
    for (const crdt::IdSet::Range& range : sources.intersection(whole.sources()))
      add_range(found, whole.slice(range.clock - whole.source.clock, range.length).copies());
  return common(found, copies);
}

UndoneEdits find_undone(const Queue& queue, const crdt::Doc& before, const crdt::Doc& hub,
                        const crdt::IdMap& ids, bool crosses_restore) {
  if (!has_undone_edit(queue, ids.clocks())) return {};
  return UndoneSearch(before, hub, ids, crosses_restore).run(queue);
}

}  // namespace syncline::sync

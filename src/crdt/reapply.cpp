#include "crdt/reapply.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "crdt/derived_containers.hpp"
#include "crdt/engine.hpp"
#include "crdt/inspect.hpp"
#include "crdt/schedule.hpp"
#include "crdt/source_aliases.hpp"
#include "crdt/tentative.hpp"
#include "crdt/tuning.hpp"

namespace syncline::crdt {
namespace {

/// Returns the item that holds a unit; null if the unit is unknown or collected.
const Item* find_item(Doc& doc, const std::optional<ID>& id) {
  const StructStore& store = engine_of(doc).store;
  if (!id || id->clock >= store.state(id->client)) return nullptr;
  const Item& item = store[store.find(store.index_of(id->client), id->clock)];
  return item.is_gc() ? nullptr : &item;
}

ID last_id(const StructStore& store, Ref item) { return store.id_of(store[item].last()); }

std::optional<ID> last_unit(const SharedType& list) {
  const TypeState& type = state_of(list);
  const StructStore& store = type.engine.store;
  Ref ref = type.first;
  if (ref == kNone) return std::nullopt;
  while (store[ref].right != kNone) ref = store[ref].right;
  return last_id(store, ref);
}

/// If the deleted element `lost` was a replacement, the one that won may stand before it. Returns a
/// live element that `counts`, between `lost` and the deleted elements that it descends from.
const Item* winner_before(const StructStore& store, const Item& lost,
                          FunctionRef<bool(ID)> counts) {
  std::size_t steps = 0;
  for (const Item* at = &lost; at->origin() != kNowhere;) {
    const Item& replaced = store[store.find(at->origin())];
    if (!replaced.deleted || replaced.is_gc()) break;
    for (Ref ref = replaced.right; ref != kNone && &store[ref] != at; ref = store[ref].right) {
      if (store[ref].visible() && counts(store.id_of(store[ref]))) return &store[ref];
      if (++steps >= tuning::kRivalSearchItems) return nullptr;
    }
    if (++steps >= tuning::kRivalSearchItems) break;
    at = &replaced;
  }
  return nullptr;
}

/// Returns the items of `update`, each after those that it refers to.
std::vector<Struct> in_causal_order(Update& update) {
  struct Collector {
    /// The next clock of each client of the update. All other units count as known.
    ClientMap<Clock> clocks;
    std::vector<Struct> items;

    Clock state(ClientId client) const {
      const auto found = clocks.find(client);
      return found != clocks.end() ? found->second : ~Clock{0};
    }
    void apply(Struct& item, std::uint64_t /*offset*/) {
      clocks[item.id.client] = item.id.clock + item.length;
      if (item.is_item()) items.push_back(item);
    }
  } collector;
  for (auto& [client, structs] : update.structs) {
    if (!structs.empty()) collector.clocks[client] = structs.front().id.clock;
    for (Struct& item : structs)
      if (item.kind == StructKind::kSkip) item.kind = StructKind::kGC;
  }
  Schedule(collector, update.structs).run();
  return std::move(collector.items);
}

}  // namespace

/// A place in the new document: under `key`, or else in the list behind `left`.
struct Reapplier::Target {
  SharedType* parent = nullptr;
  std::optional<std::string> key;
  std::optional<ID> left;

  /// Gives `item` the origins, or else the parent and key, of this place.
  void anchor(Struct& item) const {
    const TypeState& type = state_of(*parent);
    const StructStore& store = type.engine.store;
    item.origin = left;
    item.right_origin.reset();
    item.holder.reset();
    item.has_key = key.has_value();
    if (key) {
      const Ref value = type.map.get(type.engine.find_key(*key));
      if (value != kNone) item.origin = last_id(store, value);
    } else if (const Item* const neighbour = find_item(parent->doc(), left);
               neighbour != nullptr && left->clock + 1 < neighbour->end()) {
      item.right_origin = ID{left->client, left->clock + 1};
    } else if (const Ref right = neighbour != nullptr ? neighbour->right : type.first;
               right != kNone) {
      item.right_origin = store.id_of(store[right]);
    }
    const bool names_parent = !item.origin && !item.right_origin;
    if (names_parent && !type.is_root()) item.holder = type.holder_id;
    using Name = std::optional<std::string_view>;
    item.set_root(names_parent && type.is_root() ? Name(type.name) : std::nullopt);
    item.set_key(names_parent && key ? Name(*key) : std::nullopt);
  }
};

Reapplier::Reapplier(Doc& before, Doc& doc, const IdMap& ids, std::uint32_t shift,
                     const IdSet& tentative, Yield yield)
    : before_(before),
      doc_(doc),
      ids_(ids),
      shift_(shift),
      tentative_(tentative),
      yield_(std::move(yield)) {}

ClientId Reapplier::derived_client(ClientId old) const {
  // Adding a constant keeps the IDs of hot keys consecutive.
  return static_cast<std::uint32_t>(old + shift_);
}

std::vector<IdMap::Run> Reapplier::runs_in(const IdRange& range) const {
  std::vector<IdMap::Run> runs = ids_.runs_in(range);
  const Clock hub_end = ids_.clocks().get(range.client);
  const Clock end = range.clock + range.length;
  for (Clock at = std::max(range.clock, hub_end), until = 0; at < end; at = until) {
    const auto next = aliases_.upper_bound({range.client, at});
    if (!yielded_.contains({range.client, at})) {
      until = next != aliases_.end() && next->first.client == range.client
                  ? std::min(end, next->first.clock)
                  : end;
      runs.push_back({at, until - at, {derived_client(range.client), at - hub_end}});
      continue;
    }
    const Alias& alias = std::prev(next)->second;
    until = std::min(end, alias.from.clock + alias.length);
    if (alias.to)
      runs.push_back({at, until - at, {alias.to->client, alias.to->clock + at - alias.from.clock}});
  }
  return runs;
}

std::optional<ID> Reapplier::new_id(ID old) const {
  const std::vector<IdMap::Run> runs = runs_in({old.client, old.clock, 1});
  return runs.empty() ? std::nullopt : std::optional(runs.front().to);
}

Bytes Reapplier::reapply(Update update) {
  Bytes made;
  recreated_ = {};
  const Handle listening =
      doc_.on_update([&made](const Bytes& bytes, Transaction&) { made = bytes; });
  doc_.transact([&](Transaction&) {
    const DeleteSet deleted = translate(update.deletes);
    for (Struct& item : in_causal_order(update)) insert_unless_yielding(std::move(item), deleted);
    doc_.apply({.structs = {}, .deletes = translate(std::move(update.deletes))});
  });
  return made;
}

void Reapplier::skip(Update update, const IdSet& except) {
  skipped_deletes_.add(update.deletes);
  for (const Struct& item : in_causal_order(update)) {
    note_target(item);
    if (!item.origin || !skipped_deletes_.contains(*item.origin) || except.contains(item.id))
      continue;
    const ID last{item.id.client, item.id.clock + item.length - 1};
    const ID old = standing_for(*item.origin);
    const Item* const value = find_item(doc_, new_id(old));
    const bool replaces_element =
        tentative_.contains(last) && update.deletes.contains(*item.origin);
    if (value != nullptr && (value->key() != kNone || replaces_element))
      replaced_.emplace(last, old);
  }
}

bool Reapplier::has_outdated_move(const Update& update, std::span<const Move> moves) const {
  IdSet own;
  for (const auto& [client, structs] : update.structs)
    for (const Struct& one : structs) own.add(client, one.id.clock, one.length);
  std::vector<Move> translated;
  for (const Move& move : moves) {
    if (own.contains(move.from)) continue;
    // An earlier rebase may have delivered the move under its derived IDs.
    const std::optional<ID> copy = new_id(move.to);
    if (copy && copy->clock < clock_of(doc_, copy->client)) return false;
    const std::optional<ID> source = new_id(move.from);
    if (!source) return true;
    translated.push_back({*source, move.to});
  }
  if (translated.empty()) return false;
  if (has_outdated_source(doc_, translated, translate(update.deletes))) return true;
  // A compaction drops what others have removed. Inside a source, the old unit has no place either.
  return !all_parts(before_, update.deletes, [&](const UnitView* old, const IdRange& part) {
    if (old == nullptr ||
        (!old->is_gc() &&
         (!old->parent.holder || live_type_at(before_, *old->parent.holder) != nullptr)))
      return true;
    const Clock end = std::min(part.clock + part.length, ids_.clocks().get(part.client));
    if (end <= part.clock) return true;
    std::uint64_t kept = 0;
    for (const IdMap::Run& run : ids_.runs_in({part.client, part.clock, end - part.clock}))
      kept += run.length;
    return kept == end - part.clock;
  });
}

IdSet Reapplier::return_to_sources(const Update& update, std::span<const Move> moves) {
  IdSet units;
  if (moves.empty()) return units;
  const std::unique_ptr<Doc> copies = copies_in(update, moves);
  const IdSet had = translate(update.deletes);
  for (const Move& move : moves) {
    const std::optional<ID> source = new_id(move.from);
    if (!source || !live_element_at(doc_, *source) ||
        move.to.clock < ids_.clocks().get(move.to.client))
      continue;
    returned_.add(move.to.client, move.to.clock, 1);
    for (const Alias& alias : source_aliases(*copies, doc_, {*source, move.to}, had)) {
      add(alias);
      units.add(alias.from.client, alias.from.clock, alias.length);
    }
  }
  return units;
}

void Reapplier::withdraw(const IdSet& units) {
  for (const auto& [client, ranges] : units.ranges())
    for (const IdSet::Range& range : ranges)
      add({.from = {client, range.clock}, .length = range.length, .to = std::nullopt});
}

IdSet Reapplier::cancel(const Restoration& restoration) {
  const auto& [source, copy, length] = restoration;
  const Clock hub_end = ids_.clocks().get(source.client);
  IdSet own;
  IdSet placeless;
  placeless.add(copy.client, copy.clock, length);
  for (const IdMap::Run& run : runs_in(restoration.sources())) {
    const Restoration part = restoration.slice(run.clock - source.clock, run.length);
    placeless.remove(copy.client, part.copy.clock, part.length);
    if (run.clock >= hub_end && find_item(doc_, run.to) == nullptr) continue;
    const auto merged = aliases_.find(part.source);
    add({part.copy, part.length, run.to, merged != aliases_.end() && merged->second.is_container});
    if (!yielded_.contains(part.source)) own.add(copy.client, part.copy.clock, part.length);
  }
  withdraw(placeless);
  return own;
}

ID Reapplier::standing_for(ID old) const {
  const auto found = replaced_.find(old);
  return found != replaced_.end() ? found->second : old;
}

void Reapplier::insert_unless_yielding(Struct item, const DeleteSet& deleted) {
  note_target(item);
  if (const std::optional<Clock> length = recreate_derived(item, before_, doc_))
    add({.from = item.id, .length = *length, .to = item.id});
  const bool is_unsent = item.id.clock >= ids_.clocks().get(item.id.client);
  if (is_unsent && tentative_.contains(item.id) && !yielded_.contains(item.id) &&
      find_item(doc_, new_id(item.id)) == nullptr)
    look_for_rival(item, deleted);
  for (const IdSet::Range& skipped :
       yielded_.intersection({item.id.client, item.id.clock, item.length})) {
    if (const std::uint64_t front = skipped.clock - item.id.clock; front > 0) {
      Struct piece = item;
      wire::drop_back(piece, item.length - front);
      insert(std::move(piece), deleted);
    }
    if (skipped.end() == item.id.clock + item.length) return;
    wire::drop_front(item, skipped.end() - item.id.clock);
  }
  insert(std::move(item), deleted);
}

void Reapplier::look_for_rival(const Struct& item, const DeleteSet& deleted) {
  const Item* const old = find_item(before_, item.id);
  const std::optional<Target> place =
      old != nullptr ? parent_of(*old) : target_in_deleted_type(item);
  if (!place) return;
  SharedType* rival = nullptr;
  if (place->key) {
    const std::optional<ID> value = Map(*place->parent).entry_id(*place->key);
    if (value && !deleted.contains(*value)) rival = live_type_at(doc_, *value);
  } else if (const Item* const element =
                 old != nullptr ? rival_element(item, *place->parent) : nullptr) {
    rival = live_type_at(doc_, engine_of(doc_).store.id_of(*element));
    if (item.type != TypeKind::kText || rival == nullptr || rival->kind() != TypeKind::kText)
      return add({.from = item.id,
                  .length = item.kind == StructKind::kDeleted ? item.length : 1,
                  .to = std::nullopt});
  }
  if (item.kind != StructKind::kType || rival == nullptr || rival->kind() != item.type) return;
  const bool was_deleted =
      item.origin ? !yielded_.contains(*item.origin) && new_id(*item.origin) == rival->id()
                  : item.holder && recreated_.contains(*item.holder);
  for (const Alias& alias : yield_(item.id, *rival, was_deleted)) {
    add(alias);
    if (was_deleted) recreated_.add(alias.from.client, alias.from.clock, alias.length);
  }
}

const Item* Reapplier::rival_element(const Struct& item, const SharedType& list) const {
  const Item* const replaced = find_item(before_, item.origin);
  if (replaced == nullptr || !replaced->deleted) return nullptr;
  // Another client has deleted the old element, or it was a replacement that lost.
  const bool is_known = item.origin->clock < ids_.clocks().get(item.origin->client);
  const Item* const copy = find_item(doc_, new_id(*item.origin));
  if ((copy != nullptr && !copy->deleted) || (!is_known && !yielded_.contains(*item.origin)))
    return nullptr;

  const StructStore& store = engine_of(doc_).store;
  const auto is_unseen = [&](ID id) {
    return id.clock >= clock_of(before_, id.client) && id.client != derived_client(item.id.client);
  };
  if (const Item* const winner = copy != nullptr ? winner_before(store, *copy, is_unseen) : nullptr)
    return winner;
  const std::optional<ID> left = nearest_left(item.id, list);
  const Item* const at = find_item(doc_, left);
  if (at != nullptr && at->visible() && left->clock + 1 < at->end())
    return later_element(item, {left->client, left->clock + 1}) ? nullptr : at;
  std::size_t steps = 0;
  for (Ref ref = at != nullptr ? at->right : as_it_is(list).first;
       ref != kNone && steps < tuning::kRivalSearchItems; ref = store[ref].right) {
    if (!store[ref].visible()) continue;
    // It is a rival unless the writer knew it as a later element.
    const std::optional<ID> known = later_element(item, store.id_of(store[ref]));
    if (!known) return &store[ref];
    // One that was just reapplied has lost its left neighbour, and may have landed before a rival.
    if (known->clock < ids_.clocks().get(known->client)) break;
    ++steps;
  }
  // A rival may also stand behind an element that its writer had not seen.
  return copy != nullptr ? find_item(doc_, successor_of(doc_, *new_id(*item.origin), is_unseen))
                         : nullptr;
}

std::optional<ID> Reapplier::later_element(const Struct& item, ID now) const {
  const StructStore& store = engine_of(before_).store;
  std::size_t steps = 0;
  for (Ref ref = find_item(before_, item.id)->right;
       ref != kNone && ++steps < tuning::kRivalSearchItems; ref = store[ref].right) {
    if (store[ref].deleted) continue;
    const IdRange range = store.range_of(store[ref]);
    for (const IdMap::Run& run : runs_in(range))
      if (run.to.client == now.client && run.to.clock <= now.clock &&
          now.clock < run.to.clock + run.length)
        return ID{range.client, run.clock + now.clock - run.to.clock};
  }
  return std::nullopt;
}

void Reapplier::add(const Alias& alias) {
  if (yielded_.intersects({alias.from.client, alias.from.clock, alias.length})) return;
  aliases_.emplace(alias.from, alias);
  if (alias.is_container && alias.to) rivals_.insert(live_type_at(doc_, *alias.to));
  yielded_.add(alias.from.client, alias.from.clock, alias.length);
}

void Reapplier::insert(Struct item, const DeleteSet& deleted) {
  if (item.kind == StructKind::kDeleted) return;
  const auto [old_client, old_clock] = item.id;
  const Clock hub_end = ids_.clocks().get(old_client);
  const ClientId client = derived_client(old_client);
  const Clock next = clock_of(doc_, client);
  // The hub may have the first units, under their old or their derived IDs.
  const std::uint64_t known = std::max(hub_end + next, old_clock) - old_clock;
  if (known >= item.length) return;
  const std::optional<Target> target = target_of(item, {old_client, old_clock + known}, deleted);
  if (!target) return;

  if (known > 0) wire::drop_front(item, known);
  item.id = {client, old_clock + known - hub_end};
  target->anchor(item);
  const bool replaces = item.origin && deleted.contains(*item.origin);
  if (!target->key && !replaces && rivals_.contains(target->parent))
    appended_.add(client, item.id.clock, item.length);
  Update update;
  std::vector<Struct>& structs = update.structs[client];
  if (item.id.clock > next)
    structs.push_back({.id = {client, next}, .length = item.id.clock - next});
  structs.push_back(std::move(item));
  doc_.apply(std::move(update));
}

DeleteSet Reapplier::translate(DeleteSet deletes) const {
  for (const auto& [rejected, old] : replaced_)
    if (deletes.contains(rejected)) deletes.add(old.client, old.clock, 1);
  for (const auto& [from, alias] : aliases_)
    if (alias.is_container) deletes.remove(from.client, from.clock, 1);
  DeleteSet::ByClient ranges;
  for (const auto& [client, old_ranges] : deletes.ranges())
    for (const IdSet::Range& range : old_ranges)
      for (const IdMap::Run& run : runs_in({client, range.clock, range.length}))
        if (const Clock known = clock_of(doc_, run.to.client); run.to.clock < known)
          ranges[run.to.client].push_back(
              {run.to.clock, std::min(run.length, known - run.to.clock)});
  return DeleteSet::of(std::move(ranges));
}

Tentative Reapplier::translate(const Tentative& marks) const {
  Tentative made;
  for (const auto& [client, ranges] : marks.units.ranges())
    for (const IdSet::Range& range : ranges)
      for (const IdMap::Run& run : runs_in({client, range.clock, range.length}))
        if (run.clock >= ids_.clocks().get(client) && !yielded_.contains({client, run.clock})) {
          made.units.add(run.to.client, run.to.clock, run.length);
          for (const IdSet::Range& own :
               appended_.intersection({run.to.client, run.to.clock, run.length}))
            made.units.remove(run.to.client, own.clock, own.length);
        }
  for (const auto& [client, ranges] : marks.totals.ranges())
    for (const IdSet::Range& range : ranges)
      for (const IdMap::Run& run : runs_in({client, range.clock, range.length}))
        made.totals.add(run.to.client, run.to.clock, run.length);
  made.lists_all_moves = marks.lists_all_moves;
  for (const Move& move : marks.moves)
    if (const std::optional<ID> from = new_id(move.from), to = new_id(move.to); from && to)
      made.moves.push_back({*from, *to});
  for (const Tentative::Conversion& conversion : marks.conversions) {
    const std::optional<ID> text = new_id(conversion.text);
    const std::optional<ID> first = new_id(conversion.first);
    if (text && first && made.units.contains(*text))
      made.conversions.push_back({*text, *first, conversion.string});
  }
  return made;
}

std::optional<Reapplier::Target> Reapplier::parent_of(const Item& old) {
  const Engine& engine = engine_of(before_);
  const TypeState& old_parent = engine.type(old.parent);
  SharedType* const parent =
      old_parent.is_root() ? &engine_of(doc_).root(old_parent.name) : type_of(old_parent.holder_id);
  if (parent == nullptr) return std::nullopt;
  if (old.key() == kNone) return Target{parent, std::nullopt, std::nullopt};
  return Target{parent, std::string(engine.key_text(old.key())), std::nullopt};
}

std::optional<Reapplier::Target> Reapplier::target_of(const Struct& item, ID id,
                                                      const DeleteSet& deleted) {
  const Item* const old = find_item(before_, id);
  std::optional<Target> target = old != nullptr ? parent_of(*old) : target_in_deleted_type(item);
  if (old != nullptr && target && !target->key) {
    // The first content of a container that has yielded goes behind that of its rival.
    const bool is_first = id == item.id && !item.origin && !item.right_origin;
    target->left = is_first && item.holder && yielded_.contains(*item.holder)
                       ? last_unit(*target->parent)
                       : nearest_left(id, *target->parent);
  }
  if (!target || !target->key) return target;
  const std::optional<ID> value = Map(*target->parent).entry_id(*target->key);
  if (!value || deleted.contains(*value)) return target;
  const Engine& engine = engine_of(before_);
  // A later edit deletes the container. That spares a rival, which must then keep its own value.
  if (old == nullptr || engine.is_deleted(engine.type(old->parent)))
    return rivals_.contains(target->parent) ? std::nullopt : target;
  const TypeState& old_parent = engine.type(old->parent);
  // This displaces a value that the writer had not seen, so its final one must be still to come.
  const Ref last = old_parent.map.get(old->key());
  const ID final_id = last_id(engine.store, last);
  const bool comes = !engine.store[last].deleted &&
                     final_id.clock >= ids_.clocks().get(final_id.client) &&
                     find_item(doc_, new_id(final_id)) == nullptr;
  return comes ? target : std::nullopt;
}

std::optional<Reapplier::Target> Reapplier::target_in_deleted_type(const Struct& item) {
  Engine& engine = engine_of(doc_);
  if (!item.origin && !item.right_origin) {
    SharedType* const parent = item.holder ? type_of(*item.holder) : nullptr;
    if (parent == nullptr) return std::nullopt;
    return Target{parent, std::optional<std::string>(item.key()), std::nullopt};
  }
  const ID old = item.origin ? *item.origin : *item.right_origin;
  const std::optional<ID> beside = new_id(standing_for(old));
  const Item* const neighbour = find_item(doc_, beside);
  if (neighbour == nullptr) return noted_target(old);
  if (engine.is_deleted(engine.type(neighbour->parent))) return std::nullopt;
  Target target{&engine.type(neighbour->parent), std::nullopt, std::nullopt};
  if (neighbour->key() != kNone) {
    target.key = engine.key_text(neighbour->key());
  } else if (item.origin) {
    target.left = beside;
  }
  return target;
}

void Reapplier::note_target(const Struct& item) {
  if (find_item(before_, item.id) != nullptr) return;
  if (std::optional<Target> target = target_in_deleted_type(item))
    noted_.insert_or_assign(item.id, NotedTarget{.end = item.id.clock + item.length,
                                                 .holder = as_it_is(*target->parent).holder_id,
                                                 .key = std::move(target->key),
                                                 .left = target->left});
}

std::optional<Reapplier::Target> Reapplier::noted_target(ID old) {
  const auto next = noted_.upper_bound(old);
  if (next == noted_.begin()) return std::nullopt;
  const auto& [first, noted] = *std::prev(next);
  if (first.client != old.client || old.clock >= noted.end) return std::nullopt;
  SharedType* const parent = live_type_at(doc_, noted.holder);
  if (parent == nullptr) return std::nullopt;
  return Target{parent, noted.key, noted.left};
}

std::optional<ID> Reapplier::nearest_left(ID id, const SharedType& list) const {
  const StructStore& old_store = engine_of(before_).store;
  const StructStore& store = engine_of(doc_).store;
  const Ref start = old_store.find(old_store.index_of(id.client), id.clock);
  for (Ref ref = start; ref != kNone; ref = old_store[ref].left) {
    IdRange units = old_store.range_of(old_store[ref]);
    if (ref == start) units.length = id.clock - units.clock;
    std::vector<IdMap::Run> runs = runs_in(units);
    for (; !runs.empty(); runs.pop_back()) {
      if (returned_.contains({units.client, runs.back().clock})) continue;
      const ID first = runs.back().to;
      Clock end = std::min(first.clock + runs.back().length, store.state(first.client));
      while (end > first.clock) {
        const Item& found = store[store.find(store.index_of(first.client), end - 1)];
        if (found.parent == as_it_is(list).index) return ID{first.client, end - 1};
        end = found.clock();
      }
    }
  }
  return std::nullopt;
}

SharedType* Reapplier::type_of(ID old_holder) {
  const std::optional<ID> holder = new_id(old_holder);
  return holder ? live_type_at(doc_, *holder) : nullptr;
}

IdSet Reapplier::lost(const IdSet& units) const {
  IdSet absent;
  all_parts(before_, units, [&](const UnitView* old, const IdRange& part) {
    if (old == nullptr || old->deleted) return true;
    absent.add(part.client, part.clock, part.length);
    // A record that lost its place is reported with its content.
    if (old->kind != StructKind::kType)
      for (const IdSet::Range& range : yielded_.intersection(part))
        absent.remove(part.client, range.clock, range.length);
    for (const IdMap::Run& run : runs_in(part))
      all_parts(doc_, IdRange{run.to.client, run.to.clock, run.length},
                [&](const UnitView* unit, const IdRange& copy) {
                  if (unit != nullptr && !unit->is_gc())
                    absent.remove(part.client, run.clock + (copy.clock - run.to.clock),
                                  copy.length);
                  return true;
                });
    return true;
  });
  return absent;
}

}  // namespace syncline::crdt

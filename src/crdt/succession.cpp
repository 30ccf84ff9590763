#include "crdt/succession.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "crdt/engine.hpp"
#include "crdt/inspect.hpp"
#include "crdt/redo.hpp"

namespace syncline::crdt {
namespace {

/// Visits the parts of `range` that are not among `units`.
void each_part_outside(const IdSet& units, const IdRange& range,
                       FunctionRef<void(const IdRange&)> visit) {
  std::vector<IdSet::Range> holes = units.intersection(range);
  holes.push_back({range.clock + range.length, 0});
  Clock clock = range.clock;
  for (const IdSet::Range& hole : holes) {
    if (hole.clock > clock) visit({range.client, clock, hole.clock - clock});
    clock = hole.end();
  }
}

/// Undoes the garbage collection of the new document, as far as the old one has the content.
class KeptContent {
 public:
  KeptContent(const Succession& succession, RunningTransaction& transaction)
      : succession_(succession), transaction_(transaction) {}

  void carry() {
    std::vector<Ref> restored;
    for (const auto& [id, index] : old_.store.clients()) {
      const StructList& structs = old_.store.client(index).structs;
      structs.each(structs.first(), [&](Ref ref) {
        const Item& old = old_.store[ref];
        if (old.redone) restored.push_back(ref);
        if (!old.is_gc() && (old.keep || (old.deleted && old.kind != StructKind::kDeleted)))
          each_struct_for(old_.store.range_of(old),
                          [&](Ref target, ID first) { fill(target, old, first); });
        return true;
      });
    }
    while (!open_.empty()) {
      const auto [old, type] = open_.back();
      open_.pop_back();
      fill_type(old_.type(old), new_.type(type));
    }
    for (const Ref ref : restored) link_to_copy(ref);
  }

 private:
  /// Visits the new structs for `old`, each with its first old ID. Deleted ones are cut to fit.
  void each_struct_for(const IdRange& old, FunctionRef<void(Ref, ID)> visit) {
    for (const IdMap::Run& run : succession_.runs_in(old)) {
      const ClientIndex client = store_.index_of(run.to.client);
      const Clock end = run.to.clock + run.length;
      for (Clock clock = run.to.clock; clock < end;) {
        Ref ref = store_.find(client, clock);
        if (store_[ref].deleted && store_[ref].clock() < clock) ref = cut(ref, clock);
        if (store_[ref].deleted && store_[ref].end() > end) cut(ref, end);
        visit(ref, {old.client, run.clock + clock - run.to.clock});
        clock = store_[ref].end();
      }
    }
  }

  /// Returns the part from `clock` on. Unlike the engine, it also cuts a GC.
  Ref cut(Ref left, Clock clock) {
    if (!store_[left].is_gc()) return new_.cut_before(transaction_, left, clock);
    StructList& structs = store_.client(store_[left].client()).structs;
    const StructList::Position at = structs.position_of(left, store_[left]);
    const Ref right = store_.take();
    store_[right] = store_[left];
    store_[right].set_clock(clock);
    store_[right].set_length(store_[left].end() - clock);
    store_[left].set_length(clock - store_[left].clock());
    structs.insert_after(at, right);
    return right;
  }

  /// Gives `target` the content of `old` from `first` on, if it is a tombstone.
  void fill(Ref target, const Item& old, ID first) {
    Item& item = store_[target];
    if (item.is_gc()) return;
    if (old.keep) new_.keep(target, true);
    if (item.kind == StructKind::kDeleted && old.kind == StructKind::kType) {
      copy_content(old_, old, new_, item);
      TypeState& held = new_.type(static_cast<TypeIndex>(item.content()));
      held.holder = target;
      held.holder_id = store_.id_of(item);
      held.parent_type = item.parent;
    } else if (item.kind == StructKind::kDeleted && old.kind != StructKind::kDeleted) {
      store_.client(item.client()).text_in_order = false;
      item.length() == old.length() ? copy_content(old_, old, new_, item)
                                    : copy_part(old, first, item);
    }
    if (!item.deleted || item.kind != StructKind::kType || old.kind != StructKind::kType) return;
    const auto type = static_cast<TypeIndex>(old.content());
    if (seen_.insert(type).second) open_.emplace_back(type, static_cast<TypeIndex>(item.content()));
  }

  void copy_part(const Item& old, ID first, Item& item) {
    Struct part = old_.structs_of(first, old.end()).front();
    if (part.length > item.length()) wire::drop_back(part, part.length - item.length());
    store_.set_content(item, part.view());
  }

  void fill_type(const TypeState& old, TypeState& type) {
    fill_list(old.first, {.parent = type.index});
    for (const KeyMap::Entry& entry : old.map.entries())
      fill_list(entry.first,
                {.parent = type.index, .key = new_.intern_key(old_.key_text(entry.key))});
  }

  /// Repeats a sequence, or the values of one key, from the old item `first` on.
  void fill_list(Ref first, Engine::Spot spot) {
    for (Ref ref = first; ref != kNone; ref = old_.store[ref].right) {
      const Item& old = old_.store[ref];
      each_struct_for(old_.store.range_of(old), [&](Ref target, ID id) {
        if (store_[target].is_gc()) {
          link(target, spot);
          copy_origin(store_[target], id);
        }
        if (store_[target].parent != spot.parent || store_[target].key() != spot.key) return;
        fill(target, old, id);
        spot.left = target;
      });
    }
  }

  /// Makes a tombstone of a GC, behind `spot.left`.
  void link(Ref ref, const Engine::Spot& spot) {
    TypeState& type = new_.type(spot.parent);
    const bool is_member = spot.key != kNone;
    const Ref first = is_member ? type.map.first(spot.key) : type.first;
    Item& item = store_[ref];
    item.kind = StructKind::kDeleted;
    item.parent = spot.parent;
    item.set_key(spot.key);
    item.left = spot.left;
    item.right = spot.left != kNone ? std::exchange(store_[spot.left].right, ref) : first;
    if (item.right != kNone) store_[item.right].left = ref;
    if (is_member) {
      if (item.right == kNone) type.map.set(spot.key, ref);
      if (item.left == kNone) type.map.set_first(spot.key, ref);
    } else {
      if (item.right == kNone) type.last = ref;
      if (item.left == kNone) type.first = ref;
      type.add(ref, item, 0);
    }
  }

  /// An encoded state must not have a cycle, so the origin stays only if it is certainly older.
  void copy_origin(Item& item, ID old) {
    const Origins origins = origins_at(succession_.before, old);
    const std::optional<ID> was =
        old == origins.first ? origins.origin : ID{old.client, old.clock - 1};
    const std::optional<ID> origin = was ? succession_.new_id(*was) : std::nullopt;
    if (!origin) return;
    const ID id = store_.id_of(item);
    const Unit unit{store_.index_of(origin->client), origin->clock};
    const bool is_older = origin->client == id.client
                              ? origin->clock < id.clock
                              : origin == was && !succession_.yielded.contains(old);
    if (is_older && store_[store_.find(unit)].parent == item.parent) item.set_origin(unit);
  }

  void link_to_copy(Ref ref) {
    const IdRange sources = old_.store.range_of(old_.store[ref]);
    const ID copy = old_.store.id_of(old_.redone_of(ref));
    for (const IdMap::Run& run :
         succession_.own_runs_in({copy.client, copy.clock, sources.length})) {
      const Clock start = sources.clock + run.clock - copy.clock;
      each_struct_for({sources.client, start, run.length}, [&](Ref target, ID id) {
        const Item& item = store_[target];
        const Unit to{store_.index_of(run.to.client), run.to.clock + id.clock - start};
        // After a cancelled removal, the source stands for its copy.
        if (item.deleted && !item.is_gc() && item.first() != to && !store_[store_.find(to)].is_gc())
          new_.note_redone(target, to);
      });
    }
  }

  const Succession& succession_;
  RunningTransaction& transaction_;
  const Engine& old_ = engine_of(succession_.before);
  Engine& new_ = engine_of(succession_.doc);
  StructStore& store_ = new_.store;
  /// The old and new types that are still to be filled.
  std::vector<std::pair<TypeIndex, TypeIndex>> open_;
  std::set<TypeIndex> seen_;
};

}  // namespace

std::vector<IdMap::Run> Succession::runs_in(const IdRange& old) const {
  std::vector<IdMap::Run> runs;
  each_part_outside(rejected, old, [&](const IdRange& part) {
    const IdMap::Run same{part.clock, part.length, {part.client, part.clock}};
    for (const IdMap::Run& run : translate ? translate(part) : std::vector{same})
      if (const Clock end = clock_of(doc, run.to.client); run.to.clock < end)
        runs.push_back({run.clock, std::min(run.length, end - run.to.clock), run.to});
  });
  return runs;
}

std::vector<IdMap::Run> Succession::own_runs_in(const IdRange& old) const {
  std::vector<IdMap::Run> runs;
  each_part_outside(yielded, old, [&](const IdRange& part) {
    for (const IdMap::Run& run : runs_in(part)) runs.push_back(run);
  });
  return runs;
}

std::optional<ID> Succession::new_id(ID old) const {
  const std::vector<IdMap::Run> runs = runs_in({old.client, old.clock, 1});
  return runs.empty() ? std::nullopt : std::optional(runs.front().to);
}

std::optional<ID> Succession::own_id(ID old) const {
  return yielded.contains(old) ? std::nullopt : new_id(old);
}

void carry_kept_content(const Succession& succession) {
  engine_of(succession.doc).change([&](RunningTransaction& transaction) {
    KeptContent(succession, transaction).carry();
  });
}

}  // namespace syncline::crdt

// What an undo step captures, and how it is taken back.
//
// The order in which units are visited decides clocks and origins of what comes back, so it follows
// Yjs: clients as they came, clocks ascending, insertions before deletions.
#include "crdt/undo_manager.hpp"

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "crdt/id_ranges.hpp"
#include "crdt/redo.hpp"

namespace syncline::crdt {

namespace {

/// Visits every struct of a set that is here, cut at the set's ends; `visit` may cut more.
template <typename Visit>
void each_struct(Engine& engine, RunningTransaction& transaction, const UnitSet& units,
                 const Visit& visit) {
  StructStore& store = engine.store;
  for (const ClientId id : units.clients()) {
    const ClientIndex client = store.index_of(id);
    if (client == kNone) continue;
    const Clock known = store.client(client).end;
    for (const IdSet::Range& range : units.ids().ranges().at(id)) {
      if (range.clock >= known) break;
      Ref ref = engine.clean_start(transaction, client, range.clock);
      for (;;) {
        if (range.end() < store[ref].end()) engine.clean_start(transaction, client, range.end());
        visit(ref);
        const Clock next = store[ref].end();
        if (next >= known || next >= range.end()) break;
        ref = store.find(client, next);
      }
    }
  }
}

/// Raises a flag for a scope.
class Raised {
 public:
  explicit Raised(bool& flag) : flag_(flag) { flag_ = true; }
  ~Raised() { flag_ = false; }
  Raised(const Raised&) = delete;
  Raised& operator=(const Raised&) = delete;

 private:
  bool& flag_;
};

RunningTransaction& running(Transaction& transaction) {
  return static_cast<RunningTransaction&>(transaction);
}

/// The type that holds a type; nullptr for roots, and for what was deleted long ago.
SharedType* holder_of(Engine& engine, const SharedType& type) {
  const TypeState& state = state_of(type);
  return state.parent_type == kNone ? nullptr : &engine.type(state.parent_type);
}

/// Returns the list element whose place the item `ref` took in `step`, if any.
std::optional<ID> replaced_by(const Engine& engine, Ref ref, const StackItem& step) {
  const StructStore& store = engine.store;
  const Item* item = &store[ref];
  if (item->is_gc() || item->key() != kNone ||
      engine.type(item->parent).kind() != TypeKind::kArray ||
      step.deletions.ids().contains(store.id_of(item->last())))
    return std::nullopt;
  // Back over the step's earlier replacements, to the element that it found there.
  while (item->origin() != kNowhere && step.deletions.ids().contains(store.id_of(item->origin()))) {
    const ID replaced = store.id_of(item->origin());
    if (!step.insertions.ids().contains(replaced)) return replaced;
    item = &store[store.find(item->origin())];
  }
  return std::nullopt;
}

}  // namespace

UnitSet UnitSet::of(std::vector<IdRange> ranges) {
  UnitSet units;
  for (const IdRange& range : ranges)
    if (units.clients_.empty() || units.clients_.back() != range.client)
      units.clients_.push_back(range.client);
  units.ids_ = id_set_of(std::move(ranges));
  return units;
}

void UnitSet::add(ClientId client, Clock clock, std::uint64_t length) {
  if (!ids_.ranges().contains(client)) clients_.push_back(client);
  ids_.add(client, clock, length);
}

void UnitSet::add(const UnitSet& other) {
  for (const ClientId client : other.clients_) {
    if (!ids_.ranges().contains(client)) clients_.push_back(client);
  }
  ids_.add(other.ids_);
}

void UnitSet::remove(ClientId client, Clock clock, std::uint64_t length) {
  ids_.remove(client, clock, length);
  if (!ids_.ranges().contains(client)) std::erase(clients_, client);
}

UndoManager::UndoManager(Engine& engine, UndoOptions options)
    : engine_(engine), options_(std::move(options)) {
  SYNCLINE_CHECK(options_.now_ms != nullptr, "UndoOptions::now_ms is given");
  ++engine_.undo_managers;
  engine_.typing.forget_caret();
  capturing_ = engine_.make_callbacks().after_transaction.add(
      [this](Transaction& transaction) { capture(running(transaction)); });
}

UndoManager::UndoManager(std::vector<SharedType*> scope, UndoOptions options)
    : UndoManager(state_of(*scope.at(0)).engine, std::move(options)) {
  for (SharedType* type : scope) add_to_scope(*type);
}

UndoManager::UndoManager(Doc& doc, UndoOptions options)
    : UndoManager(engine_of(doc), std::move(options)) {
  whole_doc_ = true;
}

UndoManager::~UndoManager() { --engine_.undo_managers; }

void UndoManager::take_steps_of(UndoManager& earlier) {
  undo_ = std::move(earlier.undo_);
  redo_ = std::move(earlier.redo_);
  last_change_ms_ = earlier.last_change_ms_;
}

void UndoManager::set_steps(UndoStack stack, std::deque<StackItem> steps) {
  (stack == UndoStack::kUndo ? undo_ : redo_) = std::move(steps);
}

void UndoManager::add_to_scope(SharedType& type) {
  SYNCLINE_CHECK(&state_of(type).engine == &engine_, "an undo manager is of one document");
  if (std::find(scope_.begin(), scope_.end(), &type) == scope_.end()) scope_.push_back(&type);
  state_of(type).in_undo_scope = true;
}

Handle UndoManager::on_item_added(std::function<void(StackEvent&)> listener) {
  return added_.add(std::move(listener));
}
Handle UndoManager::on_item_updated(std::function<void(StackEvent&)> listener) {
  return updated_.add(std::move(listener));
}
Handle UndoManager::on_item_popped(std::function<void(StackEvent&)> listener) {
  return popped_.add(std::move(listener));
}
Handle UndoManager::on_cleared(std::function<void(const ClearedEvent&)> listener) {
  return cleared_.add(std::move(listener));
}

// What is captured.

bool UndoManager::in_scope(const SharedType* type) const {
  if (whole_doc_) return true;
  for (; type != nullptr; type = holder_of(engine_, *type)) {
    if (std::find(scope_.begin(), scope_.end(), type) != scope_.end()) return true;
  }
  return false;
}

bool UndoManager::wants(RunningTransaction& transaction) const {
  if (options_.capture_transaction && !options_.capture_transaction(transaction)) return false;
  const auto changes_scope = [&](TypeIndex told) { return in_scope(&engine_.type(told)); };
  if (!whole_doc_ &&
      std::none_of(transaction.told.begin(), transaction.told.end(), changes_scope)) {
    return false;
  }
  if (transaction.undone_by() != nullptr) return transaction.undone_by() == this;
  const auto& tracked = options_.tracked_origins;
  return std::find(tracked.begin(), tracked.end(), transaction.origin()) != tracked.end();
}

std::vector<SharedType*> UndoManager::changed_types(const RunningTransaction& transaction) const {
  std::vector<SharedType*> result;
  std::unordered_set<SharedType*> seen;
  for (const TypeIndex told : transaction.told) {
    SharedType* type = &engine_.type(told);
    for (; type != nullptr && seen.insert(type).second; type = holder_of(engine_, *type)) {
      result.push_back(type);
    }
  }
  return result;
}

void UndoManager::capture(RunningTransaction& transaction) {
  if (transaction.undone_by() == this && !popped_.empty()) {
    current_changes_ = changed_types(transaction);
  }
  if (!wants(transaction)) return;
  if (undoing_) {
    stop_capturing();
  } else if (!redoing_) {
    clear({.undo = false, .redo = true});
  }

  std::vector<IdRange> inserted;
  std::vector<IdRange> deleted;
  const StructStore& store = engine_.store;
  auto touched = transaction.touched_clients();
  std::sort(touched.begin(), touched.end(),
            [](const auto& a, const auto& b) { return a.client < b.client; });
  for (const auto& it : touched) {
    if (it.after > it.before) {
      inserted.push_back({store.client(it.client).id, it.before, it.after - it.before});
    }
  }
  for (const ClientIndex client : transaction.clients_of_deletions()) {
    const ClientId id = store.client(client).id;
    for (const IdSet::Range& range : transaction.deletes().ranges().at(id)) {
      deleted.push_back({id, range.clock, range.length});
    }
  }
  StackItem step;
  step.insertions = UnitSet::of(std::move(inserted));
  step.deletions = UnitSet::of(std::move(deleted));

  const std::int64_t now = options_.now_ms();
  std::deque<StackItem>& stack = undoing_ ? redo_ : undo_;
  const bool own = undoing_ || redoing_;
  const bool grows = last_change_ms_ > 0 && now - last_change_ms_ < options_.capture_timeout_ms &&
                     !stack.empty() && !own;
  // In this order, since both steps may need the types around what they deleted.
  if (!grows && !own && options_.steps_max > 0 && undo_.size() >= options_.steps_max) {
    engine_.change(
        [&](RunningTransaction& dropping) { keep(dropping, undo_.front().deletions, false); });
    undo_.pop_front();
  }
  keep(transaction, step.deletions, true);
  if (grows) {
    stack.back().deletions.add(step.deletions);
    stack.back().insertions.add(step.insertions);
  } else {
    stack.push_back(std::move(step));
  }
  if (!own) last_change_ms_ = now;

  auto& listeners = grows ? updated_ : added_;
  if (listeners.empty()) return;
  const auto changed = changed_types(transaction);
  StackEvent event{stack.back(), undoing_ ? UndoStack::kRedo : UndoStack::kUndo,
                   transaction.origin(), changed};
  listeners.each([&](const auto& listener) { listener(event); });
}

void UndoManager::keep(RunningTransaction& transaction, const UnitSet& deletions, bool kept) {
  each_struct(engine_, transaction, deletions, [&](Ref ref) {
    const Item& item = engine_.store[ref];
    if (!item.is_gc() && in_scope(&engine_.type(item.parent))) engine_.keep(ref, kept);
  });
}

void UndoManager::clear(ClearedEvent which) {
  if (!(which.undo && can_undo()) && !(which.redo && can_redo())) return;
  engine_.change([&](RunningTransaction& transaction) {
    const auto empty = [&](std::deque<StackItem>& stack) {
      for (const StackItem& item : stack) keep(transaction, item.deletions, false);
      stack.clear();
    };
    if (which.undo) empty(undo_);
    if (which.redo) empty(redo_);
    cleared_.each([&](const auto& listener) { listener(which); });
  });
}

// How it is taken back.

std::optional<StackItem> UndoManager::undo() {
  const Raised raised(undoing_);
  return pop(UndoStack::kUndo);
}

std::optional<StackItem> UndoManager::redo() {
  const Raised raised(redoing_);
  return pop(UndoStack::kRedo);
}

std::optional<StackItem> UndoManager::pop(UndoStack from) {
  std::deque<StackItem>& stack = from == UndoStack::kUndo ? undo_ : redo_;
  const bool joins = engine_.in_transaction();
  current_changes_.clear();
  engine_.change([&](RunningTransaction& transaction) {
    if (!joins) transaction.undo_manager = this;
    while (!stack.empty() && !current_) {
      StackItem item = std::move(stack.back());
      stack.pop_back();
      const auto undo_item = [&] { return take_back(transaction, item); };
      if (options_.around_step ? options_.around_step(item, undo_item) : undo_item())
        current_ = std::move(item);
    }
    for (const RunningTransaction::Changed& change : transaction.changes()) {
      if (change.type == kNone || !change.list) continue;
      if (const auto& markers = engine_.type(change.type).markers) markers->forget();
    }
  });
  std::optional<StackItem> done = std::exchange(current_, std::nullopt);
  if (done) {
    StackEvent event{*done, from, Origin(), current_changes_};
    popped_.each([&](const auto& listener) { listener(event); });
  }
  return done;
}

bool UndoManager::take_back(RunningTransaction& transaction, const StackItem& step) {
  StructStore& store = engine_.store;
  const auto within = [&](Ref ref) {
    const Item& item = store[ref];
    return !item.is_gc() && in_scope(&engine_.type(item.parent));
  };

  const UnitSet restored =
      options_.keeps_one_value ? restore_replaced(transaction, step) : UnitSet();
  std::vector<Ref> inserted;
  each_struct(engine_, transaction, step.insertions, [&](Ref ref) {
    if (store[ref].redone) {
      // Deleted once and brought back: its copy is what goes.
      const auto copy = engine_.follow_redone({store[ref].client(), store[ref].clock()});
      ref = copy.item;
      if (copy.offset > 0) {
        ref =
            engine_.clean_start(transaction, store[ref].client(), store[ref].clock() + copy.offset);
      }
    }
    if (!store[ref].deleted && within(ref)) inserted.push_back(ref);
  });
  std::vector<Ref> deleted;
  each_struct(engine_, transaction, options_.keeps_one_value ? restored : step.deletions,
              [&](Ref ref) {
                // What came and went in the same step stays away.
                if (within(ref) && !step.insertions.ids().contains(store.id_of(store[ref]))) {
                  deleted.push_back(ref);
                }
              });

  bool changed = false;
  const std::unordered_set<Ref> wanted(deleted.begin(), deleted.end());
  const std::unordered_set<Ref> undone(
      inserted.begin(), options_.keeps_one_value ? inserted.end() : inserted.begin());
  Redo redo(
      engine_, transaction,
      {wanted, [&](ID id) { return step.insertions.ids().contains(id) || deleted_by_a_step(id); },
       options_.ignore_remote_map_changes, options_.keeps_one_value ? &undone : nullptr});
  for (const Ref ref : deleted) {
    if (redo.bring_back(ref)) changed = true;
  }
  // Children before their parents: filters see more.
  for (auto ref = inserted.rbegin(); ref != inserted.rend(); ++ref) {
    if (!deletion_allowed(*ref)) continue;
    engine_.delete_item(transaction, *ref);
    changed = true;
  }
  return changed;
}

UnitSet UndoManager::restore_replaced(RunningTransaction& transaction, const StackItem& step) {
  const StructStore& store = engine_.store;
  std::vector<std::pair<ID, Unit>> successors;
  IdSet moved;
  for (const Move& move : step.moves)
    for (const ID id : {move.from, move.to}) moved.add(id.client, id.clock, 1);
  each_struct(engine_, transaction, step.insertions, [&](Ref ref) {
    const std::optional<ID> replaced = replaced_by(engine_, ref, step);
    if (replaced && (moved.contains(*replaced) || moved.contains(store.id_of(store[ref].last()))))
      return;
    if (replaced && in_scope(&engine_.type(store[ref].parent)))
      successors.emplace_back(*replaced, store[ref].last());
  });
  const auto isolate = [&](ClientIndex client, Clock clock) {
    if (clock + 1 < store.client(client).end) engine_.clean_start(transaction, client, clock + 1);
    return engine_.clean_start(transaction, client, clock);
  };
  UnitSet units = step.deletions;
  for (const auto& [replaced, successor] : successors) {
    const auto [ref, offset] = engine_.follow_redone(successor);
    if (store[ref].deleted || store[ref].is_gc()) {
      units.remove(replaced.client, replaced.clock, 1);
      continue;
    }
    const Ref current = isolate(store[ref].client(), store[ref].clock() + offset);
    const Ref old = isolate(store.index_of(replaced.client), replaced.clock);
    if (store[old].redone || store[old].is_gc()) continue;
    const Ref made = copy_item(engine_, transaction, old,
                               {store[current].parent, kNone, current, store[current].right});
    if (options_.on_replacement) options_.on_replacement(store.id_of(store[made]));
  }
  return units;
}

bool UndoManager::deletion_allowed(Ref ref) const {
  if (!options_.delete_filter) return true;
  const Item& item = engine_.store[ref];
  UndoneRun run{engine_.store.range_of(item), item.kind, engine_.type(item.parent)};
  if (item.key() != kNone) run.key = engine_.key_text(item.key());
  if (item.kind == StructKind::kType)
    run.type = &engine_.type(static_cast<TypeIndex>(item.content()));
  return options_.delete_filter(run);
}

bool UndoManager::deleted_by_a_step(ID id) const {
  const auto deletes = [&](const StackItem& item) { return item.deletions.ids().contains(id); };
  return std::any_of(undo_.begin(), undo_.end(), deletes) ||
         std::any_of(redo_.begin(), redo_.end(), deletes);
}

ID CopySources::of(ID id) const {
  const auto next = copies_.upper_bound(id);
  if (next == copies_.begin()) return id;
  const auto& [source, copy, length] = std::prev(next)->second;
  if (copy.client != id.client || id.clock >= copy.clock + length) return id;
  return of({source.client, source.clock + id.clock - copy.clock});
}

IdSet bring_back(Doc& doc, const IdSet& deleted, CopySources* sources) {
  UnitSet units;
  for (const auto& [client, ranges] : deleted.ranges())
    for (const IdSet::Range& range : ranges) units.add(client, range.clock, range.length);
  IdSet copies;
  Engine& engine = engine_of(doc);
  engine.change([&](RunningTransaction& transaction) {
    const StructStore& store = engine.store;
    std::vector<Ref> items;
    std::unordered_set<Ref> wanted;
    each_struct(engine, transaction, units, [&](Ref ref) {
      if (!store[ref].deleted || store[ref].is_gc()) return;
      items.push_back(ref);
      for (; ref != kNone && store[ref].deleted; ref = engine.type(store[ref].parent).holder)
        wanted.insert(ref);
    });
    Redo redo(engine, transaction, {wanted, nullptr, true});
    for (const Ref item : items) {
      if (!redo.bring_back(item)) continue;
      const ID copy = store.id_of(engine.redone_of(item));
      copies.add(copy.client, copy.clock, store[item].length());
      for (Ref ref = item; sources != nullptr && wanted.contains(ref);
           ref = engine.type(store[ref].parent).holder)
        sources->add(
            {store.id_of(store[ref]), store.id_of(engine.redone_of(ref)), store[ref].length()});
    }
  });
  return copies;
}

}  // namespace syncline::crdt

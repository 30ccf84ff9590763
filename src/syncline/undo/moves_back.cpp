#include "syncline/undo/moves_back.hpp"

#include <algorithm>
#include <utility>

#include "content/diff.hpp"
#include "crdt/engine.hpp"
#include "crdt/inspect.hpp"
#include "crdt/redo.hpp"

namespace syncline {

using crdt::ID;
using crdt::SharedType;
using crdt::TypeKind;

MovesBack::MovesBack(crdt::Doc& doc, crdt::StackItem& step)
    : doc_(doc), step_(step), own_(step.insertions.ids()) {
  crdt::all_parts(doc, step.insertions.ids(), [&](const crdt::UnitView* unit, const auto& part) {
    for (std::uint64_t i = 0; unit != nullptr && unit->deleted && i < part.length; ++i) {
      const ID now = crdt::latest_copy(doc_, {part.client, part.clock + i});
      own_.add(now.client, now.clock, 1);
    }
    return true;
  });
  for (const auto [from, to] : crdt::join_chains(step.moves)) {
    // The step has also created the record, or has removed it in the end.
    if (step.insertions.ids().contains(from) || step.deletions.ids().contains(to)) continue;
    const ID copy = crdt::latest_copy(doc_, to);
    const std::optional<crdt::Element> element = crdt::live_element_at(doc, copy);
    if (!element || !can_restore(from)) {
      step.deletions.remove(from.client, from.clock, 1);
      step.insertions.remove(to.client, to.clock, 1);
      spared_.add(copy.client, copy.clock, 1);
      continue;
    }
    Record& record = records_.emplace_back(Record{from, copy, {}});
    std::vector<std::string> keys;
    if (SharedType* const type = crdt::live_type_at(doc, copy)) collect(*type, keys, record);
  }
}

bool MovesBack::can_restore(ID source) const {
  // A source outside the history's scope has lost its content.
  const std::optional<crdt::UnitView> unit = crdt::unit_at(doc_, source);
  if (!unit || unit->is_gc() || unit->kind == crdt::StructKind::kDeleted) return false;
  const std::optional<ID> list = unit->parent.holder;
  return !list || crdt::live_type_at(doc_, crdt::latest_copy(doc_, *list)) != nullptr ||
         (step_.deletions.ids().contains(*list) && can_restore(*list));
}

bool MovesBack::spares(const crdt::UndoneRun& run) const {
  if (spared_.empty()) return false;
  for (std::optional<ID> at = ID{run.ids.client, run.ids.clock}; at;
       at = crdt::unit_at(doc_, *at)->parent.holder)
    if (spared_.contains(*at)) return true;
  return false;
}

bool MovesBack::is_later_change(SharedType& holder, std::uint32_t item) const {
  const crdt::StructStore& store = state_of(holder).engine.store;
  const crdt::IdRange units = store.range_of(store[item]);
  const auto count = [&units](const crdt::IdSet& set) {
    std::uint64_t sum = 0;
    for (const crdt::IdSet::Range& range : set.intersection(units)) sum += range.length;
    return sum;
  };
  if (!store[item].deleted) return count(own_) < units.length;
  return !store[item].redone && count(own_) > count(step_.deletions.ids());
}

bool MovesBack::has_later_change(SharedType& type) const {
  const crdt::TypeState& state = state_of(type);
  const crdt::StructStore& store = state.engine.store;
  const auto has_changed = [&](crdt::Ref ref) {
    SharedType* const inner = crdt::live_type_at(doc_, store.id_of(store[ref]));
    return is_later_change(type, ref) || (inner != nullptr && has_later_change(*inner));
  };
  for (crdt::Ref ref = state.first; ref != crdt::kNone; ref = store[ref].right)
    if (has_changed(ref)) return true;
  return std::ranges::any_of(state.map.entries(), has_changed, &crdt::KeyMap::Entry::item);
}

void MovesBack::collect(SharedType& type, std::vector<std::string>& keys, Record& record) const {
  const auto add = [&](const std::optional<crdt::Element>& value) {
    if (!value) return record.changes.push_back({keys, std::nullopt});
    if (Result<content::ContentNode> node = content::read_content(*value); node.ok())
      record.changes.push_back({keys, *std::move(node)});
  };
  if (type.kind() != TypeKind::kMap) {
    if (has_later_change(type)) add(crdt::Element(&type));
    return;
  }
  const crdt::TypeState& state = state_of(type);
  const crdt::StructStore& store = state.engine.store;
  for (const crdt::KeyMap::Entry& entry : state.map.entries()) {
    keys.emplace_back(state.engine.key_text(entry.key));
    const crdt::Item& item = store[entry.item];
    const ID last = store.id_of(item.last());
    if (item.deleted ? !step_.deletions.ids().contains(last) : !own_.contains(last)) {
      add(crdt::Map(type).get(keys.back()));
    } else if (SharedType* const inner = crdt::live_type_at(doc_, last)) {
      collect(*inner, keys, record);
    }
    keys.pop_back();
  }
}

void MovesBack::repeat(LaterChange& change, SharedType& restored) {
  crdt::Map map(restored);
  for (std::size_t i = 0; i + 1 < change.keys.size(); ++i) {
    SharedType* inner = map.type_at(change.keys[i]);
    if (inner == nullptr || inner->kind() != TypeKind::kMap) {
      if (!change.value) return;
      inner = map.set(change.keys[i], crdt::shared(Value::object()));
    }
    map = crdt::Map(*inner);
  }
  if (!change.value) return map.remove(change.keys.back());
  content::prepare_comparison(*change.value, content::Likeness::kExact);
  content::Diff diff(content::Writer(), content::Grain::kFine, content::Likeness::kExact);
  const content::Wanted wanted(*change.value);
  const Result<void> planned = change.keys.empty()
                                   ? diff.plan_content(restored, wanted, {})
                                   : diff.plan_member(map, change.keys.back(), wanted, {});
  if (planned.ok()) diff.apply(restored.doc());
}

std::vector<crdt::Move> MovesBack::finish() {
  std::vector<crdt::Move> moves;
  for (Record& record : records_) {
    const ID restored = crdt::latest_copy(doc_, record.source);
    if (!crdt::live_element_at(doc_, restored)) continue;
    if (SharedType* const type = crdt::live_type_at(doc_, restored))
      for (LaterChange& change : record.changes) repeat(change, *type);
    // The copy may be outside the history's scope.
    crdt::Update deletion;
    deletion.deletes.add(record.copy.client, record.copy.clock, 1);
    if (crdt::live_element_at(doc_, record.copy)) doc_.apply(std::move(deletion));
    moves.push_back({record.copy, restored});
  }
  return moves;
}

}  // namespace syncline

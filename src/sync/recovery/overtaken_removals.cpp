#include "sync/recovery/overtaken_removals.hpp"

#include <algorithm>
#include <map>

#include "crdt/inspect.hpp"
#include "object/resume/record_marks.hpp"
#include "object/roots.hpp"
#include "sync/trees.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

struct RemovedElement {
  crdt::ID id;
  object::ListedElement element;
};

bool is_live_at_hub(crdt::ID id, const crdt::Doc& hub, const crdt::IdMap* ids) {
  if (ids != nullptr) {
    const std::vector<crdt::IdMap::Run> runs = ids->runs_in({id.client, id.clock, 1});
    if (runs.empty()) return false;
    id = runs.front().to;
  }
  const std::optional<crdt::UnitView> unit = crdt::unit_at(hub, id);
  return unit && !unit->deleted;
}

/// Returns the `units` that are live in `doc`, by their roots and in the order of their lists.
std::map<std::string, std::vector<RemovedElement>> elements_by_root(const crdt::IdSet& units,
                                                                    crdt::Doc& doc) {
  std::map<std::pair<std::string_view, std::optional<crdt::ID>>, crdt::TypeView> lists;
  crdt::all_parts(doc, units, [&](const crdt::UnitView* unit, const crdt::IdRange&) {
    if (unit != nullptr && !unit->deleted)
      lists.try_emplace({unit->parent.root, unit->parent.holder}, unit->parent);
    return true;
  });
  std::map<std::string, std::vector<RemovedElement>> elements;
  for (const auto& [name, view] : lists) {
    crdt::TypeView top = view;
    while (top.holder) top = crdt::unit_at(doc, *top.holder)->parent;
    crdt::SharedType* const list =
        view.holder ? crdt::live_type_at(doc, *view.holder) : &object::open_root(doc, view.root);
    std::size_t index = 0;
    crdt::each_value(doc, view, [&](const crdt::UnitView& unit) {
      for (crdt::ID id = unit.id; !unit.key && id.clock < unit.end(); ++id.clock, ++index)
        if (const auto value = units.contains(id) ? crdt::live_element_at(doc, id) : std::nullopt)
          elements[std::string(top.root)].push_back({id, {list, index, *value}});
    });
  }
  return elements;
}

/// Appends the removals of those elements of one root that the hub has as often as before.
void add_returned(const std::string& root, const std::vector<RemovedElement>& removed,
                  crdt::Doc& before, crdt::Doc& local, crdt::Doc& hub, Changes& out) {
  if (crdt::content_of_root(hub, root).kind == crdt::TypeKind::kUntyped) return;
  object::RecordMarker marker(object::open_root(before, root));
  const object::ElementIndex ours(object::open_root(local, root));
  const object::ElementIndex theirs(object::open_root(hub, root));
  std::map<const crdt::SharedType*, std::size_t> taken;
  for (const auto& [id, element] : removed) {
    // An equal number or boolean is no sign of a move.
    const auto* const plain = std::get_if<Value>(&element.value);
    if (plain != nullptr && !plain->is_string() && !plain->is_object() && !plain->is_array())
      continue;
    const std::string identity = object::identity_of(element.value);
    const Value::Array names = object::member_names_of(element.value);
    const Path list = element.list->path();
    const auto count_in = [&](const object::ElementIndex& index) {
      return std::ranges::count_if(index.find(identity), [&](const object::ListedElement& one) {
        return one.has_members(names) || one.list->path() == list;
      });
    };
    const auto count = count_in(marker.index());
    if (count_in(ours) >= count || count_in(theirs) < count) continue;
    Change& change = out.emplace_back(marker.removal_of(element, id));
    change.root = root;
    change.index -= taken[element.list]++;
  }
}

}  // namespace

crdt::IdSet removed_elements(const crdt::IdSet& deletes, const crdt::Doc& local) {
  crdt::IdSet elements;
  crdt::all_parts(local, deletes, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
    if (unit != nullptr && unit->deleted && unit->parent.kind == crdt::TypeKind::kArray &&
        (!unit->parent.holder || crdt::live_type_at(local, *unit->parent.holder) != nullptr))
      elements.add(part.client, part.clock, part.length);
    return true;
  });
  return elements;
}

crdt::IdSet removed_elements(const Queue& queue, const crdt::Doc& local) {
  crdt::IdSet deletes;
  for (const Outbox::Entry& entry : queue) {
    if (entry.refused || entry.relayed) continue;
    deletes.add(decoded(*entry.update).deletes);
    for (const crdt::Move& move : entry.tentative.moves)
      deletes.remove(move.from.client, move.from.clock, 1);
  }
  return removed_elements(deletes, local);
}

Changes find_overtaken_removals(crdt::Doc& local, const Kept& confirmed, const Queue& queue,
                                crdt::Doc& hub, const crdt::IdMap* ids) {
  crdt::IdSet contested;
  crdt::all_parts(local, removed_elements(queue, local),
                  [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
                    // A removal inside a moved record is an overtaken write.
                    if (unit->parent.holder && !is_live_at_hub(*unit->parent.holder, hub, ids))
                      return true;
                    for (crdt::Clock at = part.clock; at < part.clock + part.length; ++at)
                      if (!is_live_at_hub({part.client, at}, hub, ids))
                        contested.add(part.client, at, 1);
                    return true;
                  });
  if (contested.empty()) return {};
  const std::unique_ptr<crdt::Doc> before = base_document(confirmed, 0);
  const crdt::StateVector accepted = ids != nullptr ? ids->clocks() : hub.state_vector();
  for (const Outbox::Entry& entry : queue)
    if (crdt::Update update = decoded(*entry.update);
        !entry.refused && has_reached(update, accepted))
      before->apply(std::move(update));
  Changes changes;
  for (const auto& [root, removed] : elements_by_root(contested, *before))
    add_returned(root, removed, *before, local, hub, changes);
  return changes;
}

}  // namespace syncline::sync

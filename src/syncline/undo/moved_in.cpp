#include "syncline/undo/moved_in.hpp"

#include <utility>
#include <vector>

#include "crdt/engine.hpp"
#include "crdt/inspect.hpp"
#include "crdt/redo.hpp"
#include "object/resume/element_index.hpp"
#include "syncline/undo/shared_records.hpp"

namespace syncline {
namespace {

bool is_in_scope(const crdt::UnitView& unit, const crdt::SharedType& scope) {
  const bool is_root = scope.parent() == nullptr;
  crdt::TypeView type = unit.parent;
  for (; type.holder; type = crdt::unit_at(scope.doc(), *type.holder)->parent)
    if (!is_root && *type.holder == scope.id()) return true;
  return is_root && type.root == scope.root_name();
}

bool is_outermost(const crdt::UnitView& unit, const crdt::IdSet& units) {
  return !unit.parent.holder || !units.contains(*unit.parent.holder);
}

/// Returns what a container keeps in a move: its key or else its content, and its member's name.
/// Empty containers are all equal, and inner members have the same names in every record.
std::vector<std::string> names_in_move(const crdt::UnitView& unit, Value content,
                                       bool is_outermost) {
  std::vector<std::string> names;
  if (is_outermost && unit.key) names.push_back("/" + std::string(*unit.key));
  if (content != Value::object() && content != Value::array() && content != Value(""))
    names.push_back(object::identity_of(crdt::Element(std::move(content))));
  return names;
}

Value content_before(crdt::Transaction& transaction, crdt::ID container) {
  const crdt::Engine& engine = engine_of(transaction.doc());
  const crdt::StructStore& store = engine.store;
  const crdt::Item& item = store[store.find(store.index_of(container.client), container.clock)];
  return engine.to_json(engine.element(item, 0),
                        {.before = &static_cast<crdt::RunningTransaction&>(transaction)});
}

}  // namespace

void MovedIn::note(crdt::Transaction& transaction, const crdt::SharedType& scope) {
  Halves now;
  for (const auto& [client, end] : transaction.after().clocks())
    if (const crdt::Clock start = transaction.before().get(client); start < end)
      now.inserted.add(client, start, end - start);
  const crdt::IdSet& deleted = transaction.deletes();
  crdt::all_parts(scope.doc(), deleted, [&](const crdt::UnitView* unit, const crdt::IdRange&) {
    if (unit == nullptr || unit->kind != crdt::StructKind::kType || is_in_scope(*unit, scope))
      return true;
    const bool is_whole = is_outermost(*unit, deleted);
    for (std::string& name : names_in_move(*unit, content_before(transaction, unit->id), is_whole))
      (is_whole ? now.removed : now.removed_inside).insert(std::move(name));
    return true;
  });
  pair(now, now, scope);
  pair(previous_, now, scope);
  pair(now, previous_, scope);
  previous_ = std::move(now);
}

void MovedIn::pair(const Halves& from, const Halves& to, const crdt::SharedType& scope) {
  if (from.removed.empty() && from.removed_inside.empty()) return;
  crdt::all_parts(scope.doc(), to.inserted, [&](const crdt::UnitView* unit, const crdt::IdRange&) {
    const crdt::SharedType* const type =
        unit != nullptr ? crdt::live_type_at(scope.doc(), unit->id) : nullptr;
    if (type == nullptr || !is_in_scope(*unit, scope)) return true;
    // Two unrelated records often have equal parts.
    const bool is_whole = is_outermost(*unit, to.inserted);
    for (const std::string& name : names_in_move(*unit, type->to_json(), is_whole))
      if (from.removed.contains(name) || (is_whole && from.removed_inside.contains(name)))
        records_.insert(unit->id);
    return true;
  });
}

void MovedIn::spare(crdt::Doc& doc, crdt::StackItem& step) const {
  std::set<crdt::ID> needed;
  for (const crdt::ID record : records_)
    for (const crdt::SharedType* type = crdt::live_type_at(doc, crdt::latest_copy(doc, record));
         type != nullptr && type->parent() != nullptr; type = type->parent())
      needed.insert(type->id());
  if (needed.empty()) return;
  spare_containers(doc, step,
                   [&](crdt::ID made) { return needed.contains(crdt::latest_copy(doc, made)); });
}

void MovedIn::carry_over(const crdt::Succession& succession) {
  previous_.inserted = {};
  for (const crdt::ID old : std::exchange(records_, {}))
    if (const std::optional<crdt::ID> record = succession.own_id(old)) records_.insert(*record);
}

}  // namespace syncline

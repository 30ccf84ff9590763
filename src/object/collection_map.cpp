#include "object/collection_map.hpp"

#include "crdt/inspect.hpp"
#include "object/live_object.hpp"

namespace syncline::object {

void create_collection_map(const Node& node) {
  LiveObject& live = *node.object().live();
  const bool was_null = node.exists();
  const crdt::IdSet earlier = live.tentative().units;
  const Handle first_use = live.first_use();
  node = Value::object();
  crdt::all_parts(live.doc(), live.tentative().units, [&](const crdt::UnitView* unit, const auto&) {
    if (unit != nullptr && unit->kind == crdt::StructKind::kType && !earlier.contains(unit->id))
      live.new_collections().push_back({unit->id, was_null});
    return true;
  });
}

}  // namespace syncline::object

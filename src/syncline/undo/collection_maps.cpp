#include "syncline/undo/collection_maps.hpp"

#include <utility>

#include "crdt/inspect.hpp"
#include "crdt/succession.hpp"

namespace syncline {

void CollectionMaps::leave_out(const crdt::Doc& doc,
                               std::span<const object::LiveObject::NewCollection> made,
                               crdt::StackItem& step) {
  for (const auto& [map, replaces_null] : made) {
    if (crdt::live_type_at(doc, map) == nullptr) continue;
    maps_.push_back(map);
    step.insertions.remove(map.client, map.clock, 1);
    if (const auto null = replaces_null ? crdt::origins_at(doc, map).origin : std::nullopt)
      step.deletions.remove(null->client, null->clock, 1);
  }
}

void CollectionMaps::give_way(const crdt::Doc& doc, crdt::StackItem& step) const {
  const auto is_written = [&step](const std::optional<crdt::ID>& unit) {
    return unit && (step.insertions.ids().contains(*unit) || step.deletions.ids().contains(*unit));
  };
  for (const crdt::ID map : maps_) {
    if (crdt::live_type_at(doc, map) == nullptr) continue;
    if (!is_written(crdt::origins_at(doc, map).origin) &&
        !is_written(crdt::unit_at(doc, map)->parent.holder))
      continue;
    bool is_in_use = false;
    crdt::each_value(doc, {.holder = map}, [&](const crdt::UnitView& entry) {
      is_in_use = is_in_use || !is_written(entry.id);
    });
    if (!is_in_use) step.insertions.add(map.client, map.clock, 1);
  }
}

void CollectionMaps::carry_over(const crdt::Succession& succession) {
  for (const crdt::ID old : std::exchange(maps_, {}))
    if (const std::optional<crdt::ID> map = succession.own_id(old)) maps_.push_back(*map);
}

}  // namespace syncline

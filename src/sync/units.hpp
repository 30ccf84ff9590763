// The units of updates and documents, as sets of IDs.
#pragma once

#include <algorithm>

#include "crdt/inspect.hpp"

namespace syncline::sync {

/// Returns the units of the items in `update`.
inline crdt::IdSet units_of(const crdt::Update& update) {
  crdt::IdSet units;
  for (const auto& [client, structs] : update.structs)
    for (const crdt::Struct& one : structs)
      if (one.is_item()) units.add(client, one.id.clock, one.length);
  return units;
}

inline crdt::IdSet units_below(const crdt::StateVector& clocks) {
  crdt::IdSet units;
  for (const auto& [client, clock] : clocks.clocks())
    if (clock > 0) units.add(client, 0, clock);
  return units;
}

inline crdt::IdSet minus(crdt::IdSet units, const crdt::IdSet& others) {
  for (const auto& [client, ranges] : others.ranges())
    for (const crdt::IdSet::Range& range : ranges) units.remove(client, range.clock, range.length);
  return units;
}

inline crdt::IdSet common(const crdt::IdSet& units, const crdt::IdSet& others) {
  return minus(units, minus(units, others));
}

inline bool overlap(const crdt::IdSet& units, const crdt::IdSet& others) {
  for (const auto& [client, ranges] : units.ranges())
    for (const crdt::IdSet::Range& range : ranges)
      if (others.intersects({client, range.clock, range.length})) return true;
  return false;
}

inline bool is_among(const std::optional<crdt::ID>& id, const crdt::IdSet& units) {
  return id && units.contains(*id);
}

/// Whether an item of `update` has one of `units` as its neighbour or container.
inline bool stands_on(const crdt::Update& update, const crdt::IdSet& units) {
  return std::ranges::any_of(update.structs, [&](const auto& of) {
    return std::ranges::any_of(of.second, [&](const crdt::Struct& one) {
      return is_among(one.origin, units) || is_among(one.right_origin, units) ||
             is_among(one.holder, units);
    });
  });
}

/// Whether a hub with these clocks has `update`. Clocks cannot tell that of a mere deletion.
inline bool has_reached(const crdt::Update& update, const crdt::StateVector& clocks) {
  return !update.structs.empty() && std::ranges::all_of(update.structs, [&](const auto& of) {
    return of.second.back().id.clock + of.second.back().length <= clocks.get(of.first);
  });
}

/// Returns the units of `update` that `doc` has as deleted.
inline crdt::IdSet emptied(const crdt::Update& update, const crdt::Doc& doc) {
  crdt::IdSet units;
  crdt::all_parts(doc, units_of(update), [&](const crdt::UnitView* unit, const auto& part) {
    if (unit != nullptr && unit->deleted) units.add(part.client, part.clock, part.length);
    return true;
  });
  return units;
}

}  // namespace syncline::sync

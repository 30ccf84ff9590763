#include "sync/recovery/absent_units.hpp"

#include <algorithm>
#include <utility>

#include "sync/units.hpp"

namespace syncline::sync {

void AbsentUnits::add(const Outbox::Entry& entry, const crdt::Update& update) {
  rejected_.add(entry.refused_units);
  if (docs_.options.has_same_ids)
    crdt::all_parts(docs_.doc, entry.refused_units,
                    [&](const crdt::UnitView* unit, const auto& part) {
                      if (unit != nullptr && unit->is_gc())
                        contents_.add(part.client, part.clock, part.length);
                      return true;
                    });
  rejected_.add(minus(units_of(update), units_below(docs_.known)));
  note_copies(units_of(update), entry.tentative.moves);
  while (writes_inside(update)) note_contents(update);
  if (!has_reached(update, docs_.known)) undeleted_.add(update.deletes);
  if (overlap(update.deletes, moved_) || is_any_live(elements_among(update.deletes)))
    moved_.add(minus(minus(elements_among(units_of(update)), contents_), entry.tentative.units));
}

void AbsentUnits::return_to_sources(const crdt::Update& update, std::span<const crdt::Move> moves) {
  const crdt::IdSet returned = docs_.reapplier->return_to_sources(update, moves);
  // A further move of a declared copy is checked against its source, so it cannot double that.
  for (const crdt::Move& move : moves) moved_.remove(move.to.client, move.to.clock, 1);
  if (returned.empty()) return;
  for (crdt::IdSet* const units : {&rejected_, &contents_, &moved_})
    *units = minus(std::move(*units), returned);
  // A write beside a unit without a source, such as a format, still has its container.
  crdt::all_parts(docs_.before, units_of(update),
                  [&](const crdt::UnitView* unit, const auto& part) {
                    if (unit != nullptr && is_among(unit->parent.holder, returned))
                      contents_.remove(part.client, part.clock, part.length);
                    return true;
                  });
}

bool AbsentUnits::writes_inside(const crdt::Update& update) const {
  return std::ranges::any_of(update.structs, [this](const auto& of) {
    return std::ranges::any_of(of.second,
                               [this](const crdt::Struct& one) { return is_new_content(one); });
  });
}

bool AbsentUnits::moves_on(const crdt::Update& update) const {
  return !update.structs.empty() && overlap(update.deletes, moved_) &&
         !crdt::all_parts(docs_.before, update.deletes, [&](const auto* unit, const auto& part) {
           return !moved_.intersects(part) || is_among(unit->parent.holder, update.deletes);
         });
}

bool AbsentUnits::only_inserts(const crdt::Move& move) const {
  return rejected_.contains(move.from) && !copies_.contains(move.from);
}

bool AbsentUnits::is_new_content(const crdt::Struct& one) const {
  const bool is_inside = is_among(one.holder, rejected_) || is_among(one.origin, contents_) ||
                         is_among(one.right_origin, contents_);
  return is_inside && !contents_.contains(one.id);
}

void AbsentUnits::note_contents(const crdt::Update& update) {
  for (const auto& [client, structs] : update.structs)
    for (const crdt::Struct& one : structs)
      if (is_new_content(one)) contents_.add(client, one.id.clock, one.length);
}

void AbsentUnits::note_copies(const crdt::IdSet& units, std::span<const crdt::Move> moves) {
  crdt::IdSet copies;
  for (const crdt::Move& move : moves)
    if (!only_inserts(move)) copies.add(move.to.client, move.to.clock, 1);
  if (copies.empty()) return;
  crdt::all_parts(docs_.before, units, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
    if (unit == nullptr || unit->is_gc() || is_among(unit->parent.holder, units))
      copies.add(part.client, part.clock, part.length);
    return true;
  });
  copies_.add(copies);
}

bool AbsentUnits::is_any_live(const crdt::IdSet& units) const {
  if (!docs_.reapplier && !docs_.options.has_same_ids) return false;
  const auto is_gone = [](const crdt::UnitView* unit, const crdt::IdRange&) {
    return unit == nullptr || unit->deleted;
  };
  return !crdt::all_parts(docs_.doc, docs_.reapplier ? docs_.reapplier->translate(units) : units,
                          is_gone);
}

crdt::IdSet AbsentUnits::elements_among(const crdt::IdSet& units) const {
  crdt::IdSet elements;
  crdt::all_parts(docs_.before, units, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
    if (unit != nullptr && !unit->is_gc() && unit->parent.kind == crdt::TypeKind::kArray)
      elements.add(part.client, part.clock, part.length);
    return true;
  });
  return elements;
}

}  // namespace syncline::sync

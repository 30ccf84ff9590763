#include "sync/recovery/overruled_edits.hpp"

#include <algorithm>

#include "sync/units.hpp"

namespace syncline::sync {

bool OverruledEdits::overrules(const crdt::Update& update, const crdt::IdSet& marks) {
  const auto replaces = [&](const crdt::Struct& item) {
    return marks.contains(item.id) && is_among(item.origin, update.deletes) &&
           replaces_undone(item);
  };
  const crdt::IdSet reached = reapplier_.translate(update.deletes);
  const auto takes_effect = [&](const crdt::UnitView* old, const crdt::IdRange&) {
    return old == nullptr || !misses_member(*old, update.deletes, reached);
  };
  bool is_overruled = !crdt::all_parts(before_, update.deletes, takes_effect);
  for (const auto& [client, structs] : update.structs)
    is_overruled = is_overruled || std::ranges::any_of(structs, replaces);
  if (is_overruled) replacements_.add(marks);
  return is_overruled;
}

bool OverruledEdits::replaces_undone(const crdt::Struct& item) const {
  const std::optional<crdt::UnitView> old = crdt::unit_at(before_, item.id);
  if (!old || old->is_gc() || old->key) return false;
  if (!parent_now(*old)) {
    // A position is assigned as a new list, so the restore may have put another one in its place.
    const crdt::UnitView list = *crdt::unit_at(before_, *old->parent.holder);
    if (!list.key || !value_now(list)) return false;
  }
  const crdt::ID origin = *item.origin;
  return replacements_.contains(origin) ||
         (origin.clock < known_.get(origin.client) && !reapplier_.new_id(origin));
}

bool OverruledEdits::misses_member(const crdt::UnitView& old, const crdt::IdSet& deletes,
                                   const crdt::IdSet& reached) const {
  // The removal of a container also reaches the restored content in it.
  if (!old.key || (old.parent.holder && !crdt::live_type_at(before_, *old.parent.holder)))
    return false;
  const auto last_of = [](const crdt::UnitView& unit) {
    return crdt::ID{unit.id.client, unit.end() - 1};
  };
  const std::optional<crdt::UnitView> now = value_now(old);
  return now && !reached.contains(last_of(*now)) &&
         deletes.contains(last_of(*crdt::value_at(before_, old.parent, *old.key)));
}

std::optional<crdt::UnitView> OverruledEdits::value_now(const crdt::UnitView& member) const {
  const std::optional<crdt::TypeView> parent = parent_now(member);
  const auto now = parent ? crdt::value_at(doc_, *parent, *member.key) : std::nullopt;
  return now && !now->deleted ? now : std::nullopt;
}

std::optional<crdt::TypeView> OverruledEdits::parent_now(const crdt::UnitView& old) const {
  if (!old.parent.holder) return old.parent;
  const std::optional<crdt::ID> holder = reapplier_.new_id(*old.parent.holder);
  if (!holder || crdt::live_type_at(doc_, *holder) == nullptr) return std::nullopt;
  return crdt::TypeView{.root = {}, .holder = holder};
}

}  // namespace syncline::sync

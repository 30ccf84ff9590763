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
  const bool is_overruled = std::ranges::any_of(update.structs,
                                                [&](const auto& of) {
                                                  return std::ranges::any_of(of.second, replaces);
                                                }) ||
                            !crdt::all_parts(before_, update.deletes, takes_effect);
  if (is_overruled) replacements_.add(marks);
  return is_overruled;
}

bool OverruledEdits::replaces_undone(const crdt::Struct& item) const {
  const std::optional<crdt::UnitView> old = crdt::unit_at(before_, item.id);
  if (!old || old->key || !parent_now(*old)) return false;
  const crdt::ID origin = *item.origin;
  return replacements_.contains(origin) ||
         (origin.clock < known_.get(origin.client) && !reapplier_.new_id(origin));
}

bool OverruledEdits::misses_member(const crdt::UnitView& old, const crdt::IdSet& deletes,
                                   const crdt::IdSet& reached) const {
  const std::optional<crdt::TypeView> parent = old.key ? parent_now(old) : std::nullopt;
  if (!parent) return false;
  const auto last_of = [](const crdt::UnitView& unit) {
    return crdt::ID{unit.id.client, unit.end() - 1};
  };
  const crdt::ID removed = last_of(*crdt::value_at(before_, old.parent, *old.key));
  const std::optional<crdt::UnitView> now = crdt::value_at(doc_, *parent, *old.key);
  return deletes.contains(removed) && now && !now->deleted && !reached.contains(last_of(*now));
}

std::optional<crdt::TypeView> OverruledEdits::parent_now(const crdt::UnitView& old) const {
  if (old.is_gc()) return std::nullopt;
  if (!old.parent.holder) return old.parent;
  const std::optional<crdt::ID> holder = reapplier_.new_id(*old.parent.holder);
  if (!holder || crdt::live_type_at(doc_, *holder) == nullptr) return std::nullopt;
  return crdt::TypeView{.root = {}, .holder = holder};
}

}  // namespace syncline::sync

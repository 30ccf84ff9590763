#include "room/members/views.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "access/mask.hpp"
#include "crdt/update_stream.hpp"
#include "room/tuning.hpp"

namespace syncline::room {

std::shared_ptr<const access::Sight> Views::share(std::shared_ptr<const access::Sight> sight) {
  if (!sight) return nullptr;
  forget_unused();
  const auto [known, added] = sights_.try_emplace(std::string(text_of(sight->key())), sight);
  if (added) spots_.clear();
  return known->second.lock();
}

void Views::forget_unused() {
  if (std::erase_if(sights_, [](const auto& one) { return one.second.expired(); }) > 0)
    spots_.clear();
}

std::unique_ptr<const stored::MaskedUpdates> Views::mask_for_each(
    ByteView update, const stored::ObjectState& state) {
  if (spots_.size() >= kOpenSpots) spots_.clear();
  // The types that the update creates are inside a spot that is checked.
  std::set<crdt::ID> new_types;
  std::set<const Shares*> written;
  const Result<crdt::DeleteSet> deletes = crdt::each_struct(update, [&](const auto& item) {
    const auto unit = item.is_item() ? crdt::unit_at(*state.doc, item.id) : std::nullopt;
    if (!unit || unit->is_gc()) return;
    if (item.kind == crdt::StructKind::kType) new_types.insert(item.id);
    if (!unit->parent.holder || !new_types.contains(*unit->parent.holder))
      written.insert(&shares_of(*unit, state));
  });
  SYNCLINE_CHECK(deletes.ok(), "what the engine writes can be read");
  if (!written.empty() && std::ranges::all_of(written, &Shares::is_open)) return nullptr;
  // What was inside a deleted type has left no place, but that type has.
  std::set<const Shares*> deleted;
  crdt::all_parts(*state.doc, *deletes, [&](const crdt::UnitView* unit, const crdt::IdRange&) {
    if (unit != nullptr && !unit->is_gc()) deleted.insert(&shares_of(*unit, state));
    return true;
  });

  stored::MaskedUpdates all;
  std::map<std::string, SharedBytes> shared;
  std::size_t index = 0;
  bool has_unused = false;
  for (const auto& [key, weak] : sights_) {
    const std::size_t at = index++;
    const std::shared_ptr<const access::Sight> sight = weak.lock();
    has_unused = has_unused || !sight;
    if (!sight) continue;
    std::string shares;
    for (const Shares* const spot : written) shares += static_cast<char>(spot->by_sight[at]);
    const auto is_none = [at](const Shares* spot) { return spot->by_sight[at] == Share::kNone; };
    const bool is_blank = !(written.empty() && deleted.empty()) &&
                          std::ranges::all_of(written, is_none) &&
                          std::ranges::all_of(deleted, is_none);
    const bool is_mixed = shares.find(static_cast<char>(Share::kMixed)) != std::string::npos;
    const auto [known, is_new] = shared.try_emplace(std::move(shares));
    if (is_new || is_mixed) {
      // The copy has had its view mark since it subscribed.
      access::Mask::Masked masked = access::Mask(*sight, *state.doc, state.authorship)
                                        .apply(update, access::Mask::Marked::kNo);
      known->second =
          masked.differs || written.empty() ? syncline::share(std::move(masked.update)) : nullptr;
    }
    if (known->second && (is_blank || !written.empty()))
      all.emplace(sight.get(), stored::MaskedUpdate{known->second, is_blank});
  }
  if (has_unused) forget_unused();
  return all.empty() ? nullptr : std::make_unique<const stored::MaskedUpdates>(std::move(all));
}

const Views::Shares& Views::shares_of(const crdt::UnitView& unit,
                                      const stored::ObjectState& state) {
  const Shares& of_type = shares_of(unit.parent, std::nullopt, state);
  return of_type.has_mixed && unit.key ? shares_of(unit.parent, unit.key, state) : of_type;
}

const Views::Shares& Views::shares_of(const crdt::TypeView& type,
                                      std::optional<std::string_view> key,
                                      const stored::ObjectState& state) {
  const auto share_of = [&](const access::Sight& sight) {
    access::Mask mask(sight, *state.doc, state.authorship);
    const access::Shown shown = mask.way_into(type).shown();
    if (shown == access::Shown::kAll) return Share::kAll;
    if (shown == access::Shown::kNone) return Share::kNone;
    if (!key) return Share::kMixed;
    const access::Sight::Way way = mask.way_to(type, {.key = std::string(*key)});
    if (way.by_selection() == access::Shown::kNone || way.is_always_hidden()) return Share::kNone;
    // The next value of the key may have another creator.
    return way.shown() == access::Shown::kAll && !sight.asks_creators() ? Share::kAll
                                                                        : Share::kMixed;
  };
  const auto [known, added] = spots_.try_emplace(Spot(type.root, type.holder, key));
  Shares& shares = known->second;
  if (!added) return shares;
  for (const auto& [name, weak] : sights_) {
    const std::shared_ptr<const access::Sight> sight = weak.lock();
    const Share share = shares.by_sight.emplace_back(sight ? share_of(*sight) : Share::kAll);
    shares.is_open = shares.is_open && share == Share::kAll;
    shares.has_mixed = shares.has_mixed || share == Share::kMixed;
  }
  return shares;
}

}  // namespace syncline::room

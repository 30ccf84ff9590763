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
  std::erase_if(sights_, [](const auto& one) { return one.second.expired(); });
  const auto [known, added] = sights_.try_emplace(std::string(text_of(sight->key())), sight);
  if (added) spots_.clear();
  return known->second.lock();
}

std::unique_ptr<const MaskedUpdates> Views::mask_for_each(ByteView update,
                                                          const ObjectState& state) {
  if (is_open(update, state)) return nullptr;
  std::erase_if(sights_, [](const auto& one) { return one.second.expired(); });
  MaskedUpdates all;
  for (const auto& [key, weak] : sights_) {
    const std::shared_ptr<const access::Sight> sight = weak.lock();
    access::Mask::Masked masked = access::Mask(*sight, *state.doc, state.authorship).apply(update);
    if (masked.differs) all.emplace(sight.get(), syncline::share(std::move(masked.update)));
  }
  return all.empty() ? nullptr : std::make_unique<const MaskedUpdates>(std::move(all));
}

bool Views::is_open(ByteView update, const ObjectState& state) {
  // The types that the update creates are inside a spot that is checked.
  std::set<crdt::ID> new_types;
  bool open = true;
  const auto read = crdt::each_struct(update, [&](const crdt::StructView& item) {
    const auto unit = open && item.is_item() ? crdt::unit_at(*state.doc, item.id) : std::nullopt;
    if (!unit || unit->is_gc()) return;
    if (item.kind == crdt::StructKind::kType) new_types.insert(item.id);
    if (unit->parent.holder && new_types.contains(*unit->parent.holder)) return;
    open = is_open(unit->parent, std::nullopt, state) ||
           (unit->key && is_open(unit->parent, unit->key, state));
  });
  return open && read.ok();
}

bool Views::is_open(const crdt::TypeView& type, std::optional<std::string_view> key,
                    const ObjectState& state) {
  if (spots_.size() >= kOpenSpots) spots_.clear();
  const auto [known, added] = spots_.try_emplace(Spot(type.root, type.holder, key));
  if (!added) return known->second;
  return known->second = std::ranges::all_of(sights_, [&](const auto& one) {
           const std::shared_ptr<const access::Sight> sight = one.second.lock();
           if (!sight) return true;
           access::Mask mask(*sight, *state.doc, state.authorship);
           if (mask.way_into(type).shown() == access::Shown::kAll) return true;
           // The next value of the key may have another creator.
           return key && !sight->asks_creators() &&
                  mask.way_to(type, {.key = std::string(*key)}).shown() == access::Shown::kAll;
         });
}

std::unique_ptr<crdt::Doc> visible_copy(const ObjectState& state, const access::Sight& sight) {
  auto copy = std::make_unique<crdt::Doc>(crdt::DocOptions{.cleanup = false});
  copy->load_own_state(access::Mask(sight, *state.doc, state.authorship)
                           .apply(state.doc->encode_state_as_update_v1(), access::Mask::Marked::kNo)
                           .update);
  return copy;
}

}  // namespace syncline::room

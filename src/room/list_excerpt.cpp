#include "room/list_excerpt.hpp"

#include <algorithm>
#include <map>

#include "content/writer.hpp"
#include "crdt/inspect.hpp"
#include "crdt/schedule.hpp"

namespace syncline::room {
namespace {

/// Elements on each side of an index. Past it the list is copied whole, since the windows of an
/// edit grow with the square of its insertions and removals.
constexpr std::size_t kWindowRadiusMax = 128;

/// Collects the items of a whole state, each after those that it depends on.
struct CausalOrder {
  crdt::StateVector clocks;
  std::vector<crdt::Struct*> items;

  crdt::Clock state(crdt::ClientId client) const { return clocks.get(client); }
  void apply(crdt::Struct& one, std::uint64_t /*known*/) {
    clocks.set(one.id.client, one.id.clock + one.length);
    if (one.is_item()) items.push_back(&one);
  }
};

}  // namespace

std::optional<ListExcerpt> ListExcerpt::of(crdt::SharedType& list,
                                           std::span<const Window> windows) {
  const std::size_t size = crdt::Array(list).size();
  std::map<std::size_t, bool> wanted;
  for (const auto& [index, radius, is_whole] : windows) {
    if (radius > kWindowRadiusMax) return std::nullopt;
    const std::size_t centre = std::min(index, std::max(size, std::size_t{1}) - 1);
    for (std::size_t at = centre - std::min(centre, radius); at <= centre + radius && at < size;
         ++at)
      wanted[at] |= is_whole;
    // An element by itself costs about twice as much as one in a whole copy.
    if (wanted.size() > std::max(2 * kWindowRadiusMax, size / 2)) return std::nullopt;
  }
  ListExcerpt out;
  out.list_size_ = size;
  const crdt::Doc& doc = list.doc();
  const crdt::TypeView view{.holder = list.id(), .kind = list.kind()};
  const auto add_tombstone = [&](std::optional<crdt::ID> id) {
    if (id && crdt::unit_at(doc, *id)->deleted &&
        (out.units_.empty() || out.units_.back().id != *id))
      out.units_.push_back({*id});
  };
  add_tombstone(crdt::unit_after(doc, view, std::nullopt));
  for (const auto& [index, is_whole] : wanted) {
    const crdt::ID id = content::element_id(list, index);
    out.indexes_.push_back(index);
    out.units_.push_back({id, index, is_whole});
    add_tombstone(crdt::unit_after(doc, view, id));
  }
  add_tombstone(crdt::unit_before(doc, view, std::nullopt));
  return out;
}

std::size_t ListExcerpt::index_of(std::size_t index) const {
  if (index >= list_size_) return index - list_size_ + indexes_.size();
  return static_cast<std::size_t>(std::ranges::lower_bound(indexes_, index) - indexes_.begin());
}

Bytes with_list_order(Bytes excerpt, std::span<const ListExcerpt> lists) {
  if (lists.empty()) return excerpt;
  std::map<crdt::ID, std::size_t> ranks;
  for (const ListExcerpt& list : lists)
    for (const ListExcerpt::Unit& unit : list.units()) ranks.emplace(unit.id, ranks.size());
  crdt::Update update = crdt::decode_update_v1(excerpt).take_or_throw();
  // A unit may name only those before it in this order, or two structs could wait for each other.
  CausalOrder order;
  crdt::Schedule(order, update.structs).run();
  std::map<crdt::ID, std::map<std::size_t, crdt::ID>> placed_by_list;
  for (crdt::Struct* const item : order.items) {
    const auto rank = ranks.find(item->id);
    if (rank == ranks.end()) continue;
    auto& placed = placed_by_list[*item->holder];
    const auto at = placed.emplace(rank->second, item->id).first;
    if (at != placed.begin()) item->origin = std::prev(at)->second;
    if (std::next(at) != placed.end()) item->right_origin = std::next(at)->second;
    if (placed.size() > 1) item->holder.reset();
  }
  return crdt::encode_update_v1(update);
}

}  // namespace syncline::room

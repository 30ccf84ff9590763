// Clients, and finding structs by id.
#include "crdt/struct_store.hpp"

#include <algorithm>

#include "base/check.hpp"
#include "crdt/last_that.hpp"
#include "crdt/tuning.hpp"

namespace syncline::crdt {

std::uint32_t StructList::search_block(Clock clock) const {
  return last_that(static_cast<std::uint32_t>(blocks_.size()),
                   [&](std::uint32_t block) { return blocks_[block].first <= clock; });
}

StructList::Position StructList::find(Clock clock) const {
  SYNCLINE_CHECK(!blocks_.empty(), "a client with structs");
  const std::uint32_t index = block_of(clock);
  const Block& block = blocks_[index];
  const auto holds = [&](std::uint32_t slot) {
    const Item& item = (*items_)[block.at(slot)];
    return item.clock() <= clock && clock < item.end();
  };
  if (index == hint_.block && hint_.slot < block.count && holds(hint_.slot)) return hint_;
  const std::uint32_t wanted = narrow(clock);
  std::uint32_t slot =
      block.listed.empty()
          ? last_that(block.count,
                      [&](std::uint32_t at) { return clock_of(block.from + at) <= clock; })
          : last_that(block.count,
                      [&](std::uint32_t at) { return block.listed[at].clock <= wanted; });
  while (clock < clock_of(block.at(slot))) --slot;
  while (clock >= (*items_)[block.at(slot)].end()) ++slot;
  hint_ = {index, slot};
  return hint_;
}

StructList::Position StructList::position_of(Ref ref, const Item& item) const {
  const Clock clock = item.clock();
  const std::uint32_t index = block_of(clock);
  const Block& block = blocks_[index];
  if (block.listed.empty()) return {index, ref - block.from};
  // Often it is the one that was listed last, or the one behind what was erased.
  if (hint_.slot < block.count && block.listed[hint_.slot].ref == ref) return {index, hint_.slot};
  const std::uint32_t wanted = narrow(clock);
  hint_ = {index, last_that(block.count,
                            [&](std::uint32_t at) { return block.listed[at].clock <= wanted; })};
  return block.listed[hint_.slot].ref == ref ? hint_ : find(clock);
}

void StructList::append(Ref first, std::uint32_t count) {
  while (count > 0) {
    if (blocks_.empty() || blocks_.back().count == tuning::kStructBlock) {
      blocks_.push_back({clock_of(first), first, 0, {}});
    }
    Block& block = blocks_.back();
    const std::uint32_t taken = std::min(count, tuning::kStructBlock - block.count);
    if (block.from + block.count != first) list(block);
    for (std::uint32_t i = 0; i < taken && !block.listed.empty(); ++i) {
      block.listed.push_back(listed(first + i));
    }
    block.count += taken;
    first += taken;
    count -= taken;
  }
}

void StructList::insert_after(Position left, Ref ref) {
  const Position made{left.block, left.slot + 1};
  hint_ = made;
  Block& block = blocks_[made.block];
  list(block);
  block.listed.insert(block.listed.begin() + made.slot, listed(ref));
  if (++block.count <= tuning::kStructBlock) return;
  constexpr std::uint32_t kKept = tuning::kStructBlock / 2;
  std::vector<Listed> upper;
  upper.reserve(tuning::kStructBlock + 1);
  upper.assign(block.listed.begin() + kKept, block.listed.end());
  block.resize(kKept);
  const auto count = static_cast<std::uint32_t>(upper.size());
  blocks_.insert(blocks_.begin() + made.block + 1,
                 {clock_of(upper[0].ref), upper[0].ref, count, std::move(upper)});
}

StructList::Position StructList::erase(Position position) {
  const Position before = previous(position);
  Block& block = blocks_[position.block];
  list(block);
  block.listed.erase(block.listed.begin() + position.slot);
  if (--block.count == 0) {
    blocks_.erase(blocks_.begin() + position.block);
  } else if (position.slot == 0) {
    block.first = clock_of(block.listed[0].ref);
  }
  return before;
}

void StructStore::clear() {
  items_.clear();
  boxes_.reset();
  clients_.clear();
  ids_.clear();
  by_id_.reset();
  sorted_.reset();
  last_found_ = 0;
}

void StructStore::copy_from(const StructStore& other) {
  items_ = Pool<Item>(other.items_);
  boxes_ = other.boxes_;
  ids_ = other.ids_;
  by_id_ = other.by_id_;
  clients_.reserve(other.clients_.size());
  for (const Client& from : other.clients_) {
    Client& client = clients_.emplace_back(from.id, items_);
    client.end = from.end;
    client.structs.copy_from(from.structs);
    client.text.append(from.text.view());
    client.text_in_order = from.text_in_order;
    client.values = from.values;
    client.text_wasted = from.text_wasted;
    client.values_wasted = from.values_wasted;
  }
}

ClientIndex StructStore::intern_another(ClientId id) {
  if (search(id) != kNone) return last_found_;
  last_found_ = static_cast<ClientIndex>(clients_.size());
  clients_.emplace_back(id, items_);
  ids_.push_back(id);
  if (ids_.size() > kScanned)
    by_id_.make().extend(ids_.size(), [this](ClientIndex at) { return ids_[at]; });
  return last_found_;
}

ClientIndex StructStore::search(ClientId id) const {
  if (ids_.size() > kScanned) {
    const ClientIndex found = by_id_->find(id, [this](ClientIndex at) { return ids_[at]; });
    if (found != kNone) last_found_ = found;
    return found;
  }
  const auto found = std::find(ids_.begin(), ids_.end(), id);
  if (found == ids_.end()) return kNone;
  last_found_ = static_cast<ClientIndex>(found - ids_.begin());
  return last_found_;
}

std::vector<std::pair<ClientId, ClientIndex>> StructStore::clients() const {
  std::vector<std::pair<ClientId, ClientIndex>> all = *sorted_;
  const auto known = static_cast<std::ptrdiff_t>(all.size());
  if (all.size() == ids_.size()) return all;
  while (all.size() < ids_.size())
    all.emplace_back(ids_[all.size()], static_cast<ClientIndex>(all.size()));
  std::sort(all.begin() + known, all.end(), std::greater<>());
  std::inplace_merge(all.begin(), all.begin() + known, all.end(), std::greater<>());
  if (all.size() > kScanned) sorted_.make() = all;
  return all;
}

Clock StructStore::state(ClientId id) const {
  const ClientIndex index = index_of(id);
  return index == kNone ? 0 : clients_[index].end;
}

std::size_t StructStore::bytes() const {
  std::size_t bytes = items_.taken() * sizeof(Item);
  for (const Client& client : clients_)
    bytes += client.text.size() - client.text_wasted + client.values.bytes() - client.values_wasted;
  boxes_->each([&](const Content& content) {
    bytes += content.text.size() + content.bytes.size();
    for (const std::string& json : content.json) bytes += json.size();
  });
  bytes += boxes_->taken() * sizeof(Content);
  return bytes;
}

StateVector StructStore::state_vector() const {
  StateVector result;
  for (const auto& [id, index] : clients()) {
    if (clients_[index].end > 0) result.set(id, clients_[index].end);
  }
  return result;
}

}  // namespace syncline::crdt

#include "crdt/hot_keys.hpp"

#include <algorithm>

namespace syncline::crdt {
namespace {

/// Returns the last struct of `client`, or kNone.
Ref last_struct(const StructStore& store, ClientIndex client) {
  if (client == kNone || store.client(client).structs.empty()) return kNone;
  return store.client(client).structs.back();
}

/// Returns the item whose place `item` took, or kNone.
Ref overwritten_by(const StructStore& store, Ref item) {
  const Ref left = store[item].left;
  return left != kNone && store[left].deleted ? left : kNone;
}

/// Spreads neighbouring IDs over all 32 bits (Fibonacci hashing).
std::uint32_t scatter(ClientId client) {
  return static_cast<std::uint32_t>(((client + 1) * 0x9e3779b97f4a7c15) >> 32);
}

}  // namespace

HotKeys::HotKeys(ClientId main) : next_(scatter(main)) {}

ClientIndex HotKeys::writer_after(StructStore& store, ClientId main, Ref last) {
  // The key keeps its ID although other writers, or a deletion, came in between.
  Ref item = last;
  for (std::size_t count = 0; item != kNone && count < tuning::kHotSearchItems; ++count) {
    const ClientIndex client = store[item].client();
    if (owns(client) && last_struct(store, client) == item) return client;
    item = overwritten_by(store, item);
  }
  // Consecutive writes of one key merge by themselves.
  const ClientIndex main_index = store.index_of(main);
  if (last_struct(store, main_index) == last) return kNone;
  item = last;
  for (std::size_t count = 0; count < tuning::kHotOverwrites; ++count) {
    if (store[item].client() != main_index) return kNone;
    item = overwritten_by(store, item);
    if (item == kNone) return kNone;
  }
  return allocate(store, main);
}

ClientIndex HotKeys::allocate(StructStore& store, ClientId main) {
  const std::size_t pause = std::max(tuning::kHotSweepPauseMin, clients_.size() / 4);
  if (++requests_since_sweep_ >= pause && unused_.empty()) {
    requests_since_sweep_ = 0;
    // An ID ends in a GC if its map was deleted, and has no struct if its write was rolled back.
    for (const ClientIndex client : clients_)
      if (const Ref last = last_struct(store, client); last == kNone || store[last].is_gc())
        unused_.push_back(client);
  }
  if (!unused_.empty()) {
    const ClientIndex client = unused_.back();
    unused_.pop_back();
    return client;
  }
  if (clients_.size() >= tuning::kHotKeysMax) return kNone;
  // An ID outlives its writer and slows every Yjs client down, so short runs must not add any.
  const StructList& written = store.client(store.index_of(main)).structs;
  if (store.clients().size() > clients_.size() + 1 + tuning::kHotOtherIdsMax &&
      written.count_from(written.first()) < tuning::kHotStructsMin)
    return kNone;
  // Two runs of consecutive IDs are far less likely to overlap than as many random IDs.
  while (next_ == main || store.index_of(next_) != kNone) next_ = scatter(next_) + 1;
  const ClientIndex client = store.intern(next_++);
  adopt(client);
  return client;
}

void HotKeys::adopt(ClientIndex client) {
  clients_.push_back(client);
  if (client >= owned_.size()) owned_.resize(client + std::size_t{1});
  owned_[client] = true;
}

void HotKeys::give_up(ClientIndex client) {
  if (!owns(client)) return;
  owned_[client] = false;
  std::erase(clients_, client);
  std::erase(unused_, client);
}

HotKeys HotKeys::continued(const StructStore& from, StructStore& to, DroppedWrites dropped) const {
  HotKeys next(0);
  next.next_ = next_;
  for (const ClientIndex client : clients_) {
    const Client& earlier = from.client(client);
    const Clock clock = to.state(earlier.id);
    // A clock that may have left the process is never used for other content.
    if (clock == earlier.end || (clock < earlier.end && dropped == DroppedWrites::kUnsent))
      next.adopt(to.intern(earlier.id));
  }
  return next;
}

}  // namespace syncline::crdt

// ClientMap: values by client ID, in descending order as Yjs writes them.
//
// Updates, delete sets and state vectors are built in that order and then read from end to end, so
// the entries are in a sorted vector. A large map is cut into blocks, so that inserting and erasing
// in any order move one block at most.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <iterator>
#include <span>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/check.hpp"

namespace syncline::crdt {

/// A client id: drawn at random for each load of a document, below 2^53.
using ClientId = std::uint64_t;

/// A value type with the interface of std::map, except that inserting and erasing invalidate all
/// iterators and references.
template <typename T>
class ClientMap {
 public:
  using value_type = std::pair<ClientId, T>;

 private:
  using Block = std::vector<value_type>;

  template <typename BlockType>
  class Iterator {
   public:
    using iterator_category = std::forward_iterator_tag;
    using difference_type = std::ptrdiff_t;
    using value_type = std::pair<ClientId, T>;
    using pointer = decltype(std::declval<BlockType&>().data());
    using reference = decltype(*pointer());

    Iterator() = default;
    Iterator(BlockType* block, std::size_t slot) : block_(block), slot_(slot) {}

    reference operator*() const { return (*block_)[slot_]; }
    pointer operator->() const { return &**this; }
    Iterator& operator++() {
      if (++slot_ == block_->size()) *this = {block_ + 1, 0};
      return *this;
    }
    Iterator operator++(int) { return std::exchange(*this, std::next(*this)); }
    bool operator==(const Iterator&) const = default;

   private:
    friend ClientMap;
    BlockType* block_ = nullptr;
    std::size_t slot_ = 0;
  };

 public:
  using iterator = Iterator<Block>;
  using const_iterator = Iterator<const Block>;

  ClientMap() = default;
  ClientMap(std::initializer_list<value_type> entries) {
    for (const auto& [client, value] : entries) (*this)[client] = value;
  }

  iterator begin() { return {blocks(*this).data(), 0}; }
  iterator end() { return {std::to_address(blocks(*this).end()), 0}; }
  const_iterator begin() const { return {blocks(*this).data(), 0}; }
  const_iterator end() const { return {std::to_address(blocks(*this).end()), 0}; }

  bool empty() const { return only_.empty() && many_.empty(); }
  std::size_t size() const {
    std::size_t size = only_.size();
    for (const Block& block : many_) size += block.size();
    return size;
  }

  iterator find(ClientId client) { return find_in(*this, client); }
  const_iterator find(ClientId client) const { return find_in(*this, client); }
  bool contains(ClientId client) const { return find(client) != end(); }
  /// REQUIRES: contains(client).
  T& at(ClientId client) { return const_cast<T&>(std::as_const(*this).at(client)); }
  const T& at(ClientId client) const {
    const const_iterator found = find(client);
    SYNCLINE_CHECK(found != end(), "ClientMap::at() of a client that is in the map");
    return found->second;
  }

  /// Inserts T{} if needed. Takes constant time for a client below all others.
  T& operator[](ClientId client) {
    Block& last = many_.empty() ? only_ : many_.back();
    if (!last.empty() && last.back().first <= client) {
      if (last.back().first == client) return last.back().second;
    } else if (last.size() < kBlockEntries) {
      return last.emplace_back(client, T()).second;
    }
    return find_or_insert(client);
  }
  /// Prepares an empty map for about `entries` entries.
  void reserve(std::size_t entries) {
    if (many_.empty()) only_.reserve(std::min(entries, kBlockEntries));
  }

  void erase(iterator entry) {
    Block& block = *entry.block_;
    block.erase(block.begin() + static_cast<std::ptrdiff_t>(entry.slot_));
    if (block.empty() && !many_.empty()) many_.erase(many_.begin() + (&block - many_.data()));
  }
  void erase(ClientId client) {
    if (const iterator found = find(client); found != end()) erase(found);
  }
  template <typename Predicate>
  void erase_if(const Predicate& predicate) {
    for (Block& block : blocks(*this)) std::erase_if(block, predicate);
    std::erase_if(many_, [](const Block& block) { return block.empty(); });
  }
  void clear() { *this = {}; }

  friend bool operator==(const ClientMap& a, const ClientMap& b) {
    return std::equal(a.begin(), a.end(), b.begin(), b.end());
  }

 private:
  static constexpr std::size_t kBlockEntries = 1024;

  template <typename Self>
  static auto blocks(Self& self) {
    using Span = std::span<std::conditional_t<std::is_const_v<Self>, const Block, Block>>;
    return self.many_.empty() ? Span(&self.only_, self.only_.empty() ? 0U : 1U) : Span(self.many_);
  }

  /// Returns the first entry whose client is not above `client`, or else the last entry.
  /// REQUIRES: the map is not empty.
  template <typename Self>
  static auto nearest(Self& self, ClientId client) {
    const auto all = blocks(self);
    auto& block = *std::partition_point(all.begin(), all.end() - 1, [client](const Block& one) {
      return one.back().first > client;
    });
    std::size_t slot = 0;
    for (std::size_t count = block.size(); count > 1; count -= count / 2)
      slot += block[slot + count / 2 - 1].first > client ? count / 2 : 0;
    return decltype(self.begin())(&block, slot);
  }

  template <typename Self>
  static auto find_in(Self& self, ClientId client) {
    if (self.empty()) return self.end();
    const auto found = nearest(self, client);
    return found->first == client ? found : self.end();
  }

  [[gnu::noinline]] T& find_or_insert(ClientId client) {
    const iterator near = nearest(*this, client);
    if (near->first == client) return near->second;
    Block& block = *near.block_;
    if (block.size() == kBlockEntries) {
      split(many_.empty() ? 0 : &block - many_.data());
      return (*this)[client];
    }
    const std::size_t slot = near.slot_ + (near->first > client ? 1 : 0);
    return block.emplace(block.begin() + static_cast<std::ptrdiff_t>(slot), client, T())->second;
  }

  void split(std::ptrdiff_t index) {
    if (many_.empty()) many_.push_back(std::exchange(only_, {}));
    const auto block = many_.begin() + index;
    const auto middle = block->begin() + kBlockEntries / 2;
    Block lower(std::make_move_iterator(middle), std::make_move_iterator(block->end()));
    block->erase(middle, block->end());
    many_.insert(block + 1, std::move(lower));
  }

  /// The entries while they fit into one block; empty once `many_` is in use.
  Block only_;
  /// No block here is empty.
  std::vector<Block> many_;
};

}  // namespace syncline::crdt

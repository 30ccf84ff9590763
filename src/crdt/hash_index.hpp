// HashIndex: finds the position of a key in a list that only grows.
//
// Keys come from the network, so they may be chosen to collide. A lookup therefore probes a few
// slots only, and keys that find no free slot go to an ordered map. Colliding keys cost O(log n).
#pragma once

#include <bit>
#include <cstdint>
#include <functional>
#include <map>
#include <vector>

namespace syncline::crdt {

/// `Key` is what lookups pass, and `Owned` a copy of it. The list belongs to the caller, who passes
/// `key_at(position)` to read it.
template <typename Key, typename Owned = Key>
class HashIndex {
 public:
  static constexpr std::uint32_t kAbsent = ~std::uint32_t{0};

  /// REQUIRES: extend() was called.
  template <typename KeyAt>
  std::uint32_t find(Key key, const KeyAt& key_at) const {
    const std::size_t home = home_of(key);
    for (std::size_t slot = home; slot < home + kProbes; ++slot) {
      const std::uint32_t position = slots_[slot];
      if (position == kAbsent || key_at(position) == key) return position;
    }
    const auto found = overflow_.find(key);
    return found == overflow_.end() ? kAbsent : found->second;
  }

  /// Adds the keys that the list has gained; it now has `size`. REQUIRES: all keys differ.
  template <typename KeyAt>
  void extend(std::size_t size, const KeyAt& key_at) {
    if (2 * size + kProbes > slots_.size()) {
      const auto bits = static_cast<int>(std::bit_width(2 * size));
      shift_ = 64 - bits;
      slots_.assign((std::size_t{1} << bits) + kProbes, kAbsent);
      overflow_.clear();
      size_ = 0;
    }
    for (; size_ < size; ++size_) insert(key_at(size_), size_);
  }

 private:
  static constexpr std::size_t kProbes = 8;

  std::size_t home_of(Key key) const {
    // Fibonacci hashing: std::hash of an integer is the integer.
    return (std::uint64_t{std::hash<Key>()(key)} * 0x9e3779b97f4a7c15) >> shift_;
  }

  void insert(Key key, std::uint32_t position) {
    const std::size_t home = home_of(key);
    for (std::size_t slot = home; slot < home + kProbes; ++slot) {
      if (slots_[slot] != kAbsent) continue;
      slots_[slot] = position;
      return;
    }
    overflow_.emplace(key, position);
  }

  std::vector<std::uint32_t> slots_;
  std::map<Owned, std::uint32_t, std::less<>> overflow_;
  std::uint32_t size_ = 0;
  int shift_ = 0;
};

}  // namespace syncline::crdt

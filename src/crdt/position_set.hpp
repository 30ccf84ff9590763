// PositionSet: a set of list positions that is walked in order, however sparse it has become.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace syncline::crdt {

/// One bit per position, and one per word of those, so an empty stretch costs a step per 4,096.
class PositionSet {
 public:
  static constexpr std::size_t kEnd = ~std::size_t{0};

  void add(std::size_t position) {
    const std::size_t word = position / kBits;
    if (word >= words_.size()) [[unlikely]] {
      words_.resize(word + 1);
      used_words_.resize(word / kBits + 1);
    }
    words_[word] |= bit(position);
    used_words_[word / kBits] |= bit(word);
  }
  /// REQUIRES: it has `position`.
  void remove(std::size_t position) {
    const std::size_t word = position / kBits;
    if ((words_[word] &= ~bit(position)) == 0) used_words_[word / kBits] &= ~bit(word);
  }
  /// Returns the first position that is not below `from`, or kEnd.
  std::size_t next(std::size_t from) const {
    if (from / kBits >= words_.size()) return kEnd;
    if (const std::uint64_t rest = words_[from / kBits] >> (from % kBits); rest != 0)
      return from + lowest(rest);
    for (std::size_t word = from / kBits + 1; word < words_.size(); word += kBits - word % kBits) {
      const std::uint64_t rest = used_words_[word / kBits] >> (word % kBits);
      if (rest != 0) return (word + lowest(rest)) * kBits + lowest(words_[word + lowest(rest)]);
    }
    return kEnd;
  }

 private:
  static constexpr std::size_t kBits = 64;
  static std::uint64_t bit(std::size_t position) { return std::uint64_t{1} << (position % kBits); }
  static std::size_t lowest(std::uint64_t bits) {
    return static_cast<std::size_t>(std::countr_zero(bits));
  }

  std::vector<std::uint64_t> words_;
  std::vector<std::uint64_t> used_words_;
};

}  // namespace syncline::crdt

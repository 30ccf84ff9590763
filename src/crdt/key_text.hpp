// KeyText: a map key, hashed and compared without a call. Most keys are a few bytes long.
#pragma once

#include <cstdint>
#include <cstring>
#include <functional>
#include <string_view>

namespace syncline::crdt {

struct KeyText : std::string_view {
  explicit KeyText(std::string_view text) : std::string_view(text) {}

  /// Texts of up to so many bytes are equal if their sizes and words are.
  static constexpr std::size_t kShort = 8;

  /// Returns all bytes of a short text, some of them twice.
  std::uint64_t word() const {
    const auto byte = [&](std::size_t at) -> std::uint64_t {
      return static_cast<unsigned char>((*this)[at]);
    };
    const auto four_bytes = [&](std::size_t at) -> std::uint64_t {
      std::uint32_t bytes = 0;
      std::memcpy(&bytes, data() + at, sizeof bytes);
      return bytes;
    };
    if (size() >= 4) return four_bytes(0) << 32 | four_bytes(size() - 4);
    return empty() ? 0 : byte(0) << 16 | byte(size() / 2) << 8 | byte(size() - 1);
  }

  friend bool operator==(KeyText a, KeyText b) {
    if (a.size() != b.size()) return false;
    return a.size() <= kShort ? a.word() == b.word() : a.compare(b) == 0;
  }
};

}  // namespace syncline::crdt

template <>
struct std::hash<syncline::crdt::KeyText> {
  std::size_t operator()(syncline::crdt::KeyText key) const {
    if (key.size() > key.kShort) return std::hash<std::string_view>()(key);
    const std::uint64_t word = key.word();
    return (word ^ word >> 29) + key.size();
  }
};

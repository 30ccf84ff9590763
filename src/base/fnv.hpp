// FNV-1a and SplitMix64. Unlike std::hash, they are the same on every platform. Their results are
// stored and sent, so they must not change.
#pragma once

#include <cstdint>
#include <string_view>
#include <type_traits>

namespace syncline {

/// `units` is a range of bytes or of UTF-16 code units.
template <typename Units>
std::uint32_t fnv1a(const Units& units) {
  std::uint32_t hash = 0x811c9dc5;
  for (const auto unit : units)
    hash = (hash ^ static_cast<std::make_unsigned_t<decltype(unit)>>(unit)) * 0x01000193U;
  return hash;
}

inline constexpr std::uint64_t kFnvBasis = 0xcbf29ce484222325;
inline constexpr std::uint64_t kFnvPrime = 0x100000001b3;

inline std::uint64_t fnv1a_64(std::string_view text, std::uint64_t hash = kFnvBasis) {
  for (const char byte : text) hash = (hash ^ static_cast<unsigned char>(byte)) * kFnvPrime;
  return hash;
}

/// The finalizer of SplitMix64.
constexpr std::uint64_t mix_bits(std::uint64_t bits) {
  bits = (bits ^ (bits >> 30)) * 0xbf58476d1ce4e5b9;
  bits = (bits ^ (bits >> 27)) * 0x94d049bb133111eb;
  return bits ^ (bits >> 31);
}

}  // namespace syncline

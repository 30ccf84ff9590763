// FNV-1a with 32 bits. Its results are stored and sent, so they must not change.
#pragma once

#include <cstdint>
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

}  // namespace syncline

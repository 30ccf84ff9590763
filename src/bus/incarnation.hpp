// Incarnations across compactions. An object is created as `BASE`; its Nth compaction makes it
// `BASE.N.RANDOM`.
#pragma once

#include <charconv>
#include <cstdint>
#include <string_view>

namespace syncline::bus {

/// The reason word for everything that a compaction ends or rejects.
inline constexpr const char* kCompacted = "compacted";

/// Returns the incarnation with which the object was created.
inline std::string_view base_of(std::string_view incarnation) {
  return incarnation.substr(0, incarnation.find('.'));
}

/// Returns how many compactions have led to `incarnation`.
inline std::uint64_t compactions_of(std::string_view incarnation) {
  const std::size_t dot = incarnation.find('.');
  std::uint64_t count = 0;
  if (dot != std::string_view::npos)
    std::from_chars(incarnation.data() + dot + 1, incarnation.data() + incarnation.size(), count);
  return count;
}

}  // namespace syncline::bus

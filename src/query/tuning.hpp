// Limits of one query. Sizes are bytes.
#pragma once

#include <cstddef>
#include <cstdint>

namespace syncline::query {

/// The largest window. Past it: 400.
inline constexpr std::uint64_t kLimitMax = 10'000;
/// The distinct attributes of `where` and `order`, and the paths of `search_in`. Past it: 400.
inline constexpr std::size_t kAttributesMax = 16;
/// The text of a search, and its words. Each word is looked for in every object. Past it: 400.
inline constexpr std::size_t kSearchBytes = 1024;
inline constexpr std::size_t kSearchWords = 32;
/// An excerpt, and its part before the first match, in UTF-16 code units.
inline constexpr std::size_t kExcerptUnits = 200;
inline constexpr std::size_t kExcerptLeadUnits = 60;

}  // namespace syncline::query

// Finds a long common subsequence of two sequences of hashes, in close to linear time.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace syncline::content {

/// The indexes of two equal elements.
struct Match {
  std::size_t from = 0;
  std::size_t to = 0;

  friend auto operator<=>(const Match&, const Match&) = default;
};

/// Returns matches that ascend in both indexes. The subsequence is a longest one if the sequences
/// differ in at most tuning::kMatchEditsMax elements.
std::vector<Match> match_sequences(std::span<const std::uint64_t> from,
                                   std::span<const std::uint64_t> to);

/// Returns the most matches that ascend in `to` as well. REQUIRES: they ascend in `from`.
std::vector<Match> longest_chain(std::span<const Match> matches);

}  // namespace syncline::content

// Finds the rows of a grid and the points of a line in a list that is assigned whole.
//
// docs/internals/decisions/0159-rows-and-points.md has the rules. The JavaScript client follows the
// same ones, and tests/conformance/assignments.json has the examples that both run.
#pragma once

#include <span>
#include <vector>

#include "content/record_match.hpp"

namespace syncline::content {

struct GridMatch {
  /// As match_records() returns them.
  std::vector<Pairing> pairings;
  /// For each new element: it is an inner list that match_records() has not paired with this one.
  std::vector<bool> is_found_row;
  /// Whether the lists are a line and its redrawn version. Each kReplaces is then the new version
  /// of a point.
  bool is_redrawn = false;
};

/// What becomes of a point of a redrawn line that resembles the one at its index.
enum class SimilarPoints : bool { kEdited, kReplaced };

/// Calls match_records(), and corrects its result. It adds no move.
GridMatch match_grid(std::span<const Listed> from, std::span<const Listed> to,
                     std::span<const Value* const> others, SimilarPoints similar_points);

/// Whether `value` has a list of lists or points, at any depth.
bool may_have_grid(const Value& value);

}  // namespace syncline::content

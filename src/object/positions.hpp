// Fractional indexes: strings that sort between two others, for OrderedList and Tree.
//
// A position is a fraction in base 62, written without the leading "0." in the digits 0-9, A-Z and
// a-z, so byte order is numeric order. clients/js/src/collections/positions.ts does the same.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace syncline::object {

/// Whether `text` has only digits and ends with one that is not 0.
bool is_position(std::string_view text);

/// Returns a position after `low` and before `high`; an empty bound is none. Its last digits come
/// from `salt`, so that concurrent insertions differ. Its length grows with the logarithm of the
/// number of insertions at either end.
///
/// REQUIRES: the bounds are positions or empty, and low < high.
std::string position_between(std::string_view low, std::string_view high, std::uint64_t salt);

/// Draws the positions of one writer's insertions. Those that it makes side by side form a run:
/// they share a salted prefix and count behind it, so no concurrent insertion comes between them.
class PositionRuns {
 public:
  /// As position_between(). `salt` must differ between writers.
  std::string between(std::string_view low, std::string_view high, std::uint64_t salt);

 private:
  /// The least and the greatest counter so far. None is used twice, since an undo may restore it.
  struct Counters {
    std::string least;
    std::string greatest;
  };

  /// Returns the next position if `end` is in a run and `beyond` is not in it, and else nothing.
  std::string extend(std::string_view end, std::string_view beyond, bool up);

  /// By prefix.
  std::map<std::string, Counters, std::less<>> runs_;
};

}  // namespace syncline::object

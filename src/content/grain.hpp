// How finely an assignment writes.
#pragma once

namespace syncline::content {

enum class Grain {
  kFine,  ///< only what differs
  // These two are for access rules that forbid the fine edits.
  kNoGrids,  ///< the same, but without the rules of grid_match.hpp
  kIndexes,  ///< the same, but list elements are paired by index
  kReplace,  ///< every container or text is replaced, and takes the default kinds
};

inline bool is_fine(Grain grain) { return grain == Grain::kFine || grain == Grain::kNoGrids; }

}  // namespace syncline::content

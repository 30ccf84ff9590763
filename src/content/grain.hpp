// How finely an assignment writes.
#pragma once

namespace syncline::content {

enum class Grain {
  kFine,  ///< only what differs
  // These two are for access rules that forbid the fine edits.
  kIndexes,  ///< the same, but list elements are paired by index
  kWhole,    ///< a container that differs is replaced
  kReplace,  ///< every container or text is replaced, and takes the default kinds
};

}  // namespace syncline::content

// What deleting a syncer's data would lose.
#pragma once

#include <set>
#include <string>

#include "base/result.hpp"

namespace syncline::sync {

/// The URLs of the objects that have such edits.
struct Losses {
  std::set<std::string> unsent;
  std::set<std::string> rejected;
  /// Why sending has failed, or empty.
  std::string cause;

  /// Fails with kConflict "unsent_edits" or "rejected_edits" if there is one.
  Result<void> require_none() const;
};

}  // namespace syncline::sync

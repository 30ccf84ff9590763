// HostFeatures: the optional parts of an update that the connected host knows.
#pragma once

namespace syncline::sync {

struct HostFeatures {
  /// It accepts `tentative_update`.
  bool takes_tentative = false;
  /// It can reject an update whole.
  bool takes_whole = false;
  /// It checks declared moves.
  bool takes_moves = false;
};

}  // namespace syncline::sync

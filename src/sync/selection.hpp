// The paths that a replica subscribes to. Null stands for the whole object.
#pragma once

#include "syncline/value.hpp"

namespace syncline::sync {

struct Selection {
  /// By the program.
  Value wanted;
  /// In the last subscription.
  Value asked;
  /// By the document. A data file stores this one.
  Value held;
  /// Those of the rules that hide parts of the document. See bus::Subscribed.
  std::vector<std::string> read_paths;

  /// Returns the paths for the next subscription. `needs_places`: queued edits must be reapplied
  /// after a compaction, which takes a document that has their places.
  const Value& ask(bool needs_places) { return asked = needs_places ? held : wanted; }
};

}  // namespace syncline::sync

// Names the record of a rejected change. An index in its path may mean another record by now.
#pragma once

#include <optional>

#include "syncline/changes.hpp"

namespace syncline {

/// A place inside a record.
struct RecordPath {
  /// The value of the record's `id`, `_id`, `uuid`, `guid` or `key`.
  Value key;
  /// Starts at the record. Empty if the change removes the record.
  Path path;
};

/// Returns the innermost list element with a key that a change of a RejectedEdit concerns, if any.
std::optional<RecordPath> record_of(const Change& change);

}  // namespace syncline

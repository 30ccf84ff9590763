// The change records that local observers receive for an assignment.
//
// They follow from the values before and after, and not from the edits, which are finer: a Value is
// one record, and a struct or container has one for each part that differs, with lists by index.
#pragma once

#include "content/diff.hpp"

namespace syncline::content {

struct Assigned {
  /// Null where there is no value.
  const Value* before = nullptr;
  const Value* after = nullptr;
  /// What the program gave, for the order of members. May be null.
  const Value* given = nullptr;
  const Shape* shape = nullptr;
};

/// Appends the records to `records`. The root, which has the empty path, is reported by its parts.
void record_assignment(Path path, const Assigned& assigned, RecordsByText texts, Changes& records);

}  // namespace syncline::content

// Denials: which touches of an update the rules forbid.
#pragma once

#include <optional>
#include <vector>

#include "access/touches.hpp"

namespace syncline::access {

struct DeniedTouch {
  /// The node that may not be written. It is that of the touch, or lies below it.
  Place place;
  Action action = Action::kChange;
  PathVerdict::Ruling ruling;
  /// The touch also inserts elements or characters that the rules allow.
  bool has_allowed_insertions = false;
};

/// What find_denials() knows about an update.
struct JudgedUpdate {
  const crdt::Update& update;
  /// As it was when the update was traced.
  const crdt::Doc& doc;
  const Authors& authors;
  const PathVerdict& verdict;
  /// The elements that only change their place in a list, so nothing in them goes.
  const crdt::IdSet& reordered;
  /// If false, no result depends on the content of a replaced value, and some denials are missed.
  bool compares = true;
};

/// Returns an entry for each of `touches.touches`. Where a new element takes the place of an old
/// one, all touches of that list's elements share one fate.
std::vector<std::optional<DeniedTouch>> find_denials(const JudgedUpdate& judged,
                                                     const Touches& touches);

}  // namespace syncline::access

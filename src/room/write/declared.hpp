// Reads what a writer declares beside its update: tentative units, moves and its view.
#pragma once

#include "room/write/judgement.hpp"

namespace syncline::room {

/// What a writer has declared about an update.
struct Declared {
  crdt::Tentative marks;
  /// The view that it was made in, if that is another partial one.
  access::ViewMark earlier_view = access::kWholeView;
  /// The elements that it only moves within their lists.
  crdt::IdSet reordered = {};
};

/// Parses `writer.tentative`, which must not be empty. Errors: kMalformed.
Result<Declared> read_declared(const Writer& writer);

}  // namespace syncline::room

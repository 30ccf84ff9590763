// A report lists a replaced list element as a removal and an insertion. The insertion notes what it
// replaces, so that `resume` can make both in one step.
#pragma once

#include <map>

#include "base/function_ref.hpp"
#include "crdt/doc.hpp"
#include "object/resume/context.hpp"

namespace syncline::object {

/// The list elements that an edit has removed, and whether each is outdated.
using RemovedElements = std::map<crdt::ID, bool>;

/// Notes in each insertion of `edit` the `removed` elements in whose place it stands, if they are
/// `of_same_part`. `doc` has made the edit, and has kept its deleted units.
void note_replacements(Writes& edit, const RemovedElements& removed, const crdt::Doc& doc,
                       FunctionRef<bool(crdt::ID, const Write&)> of_same_part);

enum class Join {
  /// Any elements that replace as many. Such a splice fails if one of those has changed.
  kRequired,
  /// All. An old element that was outdated at the report counts as missing.
  kAll,
};

/// Moves the removal of each replaced element into the splice that inserts its successor.
void join_replacements(Writes& edit, Join which);

}  // namespace syncline::object

// Finds the place of a rejected edit in a text that others have changed, by its TextNotes.
#pragma once

#include "base/result.hpp"
#include "crdt/types.hpp"
#include "object/resume/context.hpp"

namespace syncline::object {

struct TextPlace {
  /// In UTF-16 code units.
  std::size_t index = 0;
  /// Whether an ID gave the index, so that equal characters elsewhere are not the edit's.
  bool is_exact = false;
};

/// Returns where `change`, a splice or format among the changes of `edit`, applies in `text`. If
/// the text has other IDs, an insertion at the end stays at the end, and other changes keep their
/// index. Error: kConflict "text_changed" if they would then remove or format other characters.
Result<TextPlace> place_in_text(const Write& change, const Writes& edit, crdt::SharedType& text);

/// Moves `index`, the place of the insertion `change` in a text or XML node, behind what this
/// document has inserted there, but not past the insertion's bound. Keys that were rejected one by
/// one have the same left neighbour, and keep their order this way.
std::size_t behind_own_run(const Write& change, crdt::SharedType& sequence, std::size_t index);

Error text_changed(const Path& text);

}  // namespace syncline::object

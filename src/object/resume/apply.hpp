// Repeats one rejected change, in any root and with its formats, on a document that has moved on.
#pragma once

#include "content/tree.hpp"
#include "object/resume/context.hpp"
#include "object/resume/target.hpp"

namespace syncline::object {

/// The type that an empty root needs for `change`.
crdt::TypeKind root_kind_for(const Change& change);

/// Repeats a record of restorable_difference() on the tree of its root. Edits of texts and XML find
/// their place by its IDs if the document has them, and otherwise by path and index. A removal is
/// skipped if something else is there now. Errors: those of Tree, RecordFinder and place_in_text();
/// kNotFound if the place was deleted; kConflict "text_changed" if a text differs in the copy of a
/// moved record; kConflict "moved_meanwhile" if it would double or revert a moved list element.
Result<void> apply_write(const Write& change, content::Tree& tree, RecordFinder& records);

/// Notes that `edit` moves a list element which is no longer as its author had it. Its changes
/// alone do not show that: they lack the removal, or remove the newer value.
void mark_outdated_move(Writes& edit);

/// Notes that `edit` removes a list element with the JSON `source` in order to move it. Its changes
/// alone do not show that if it also writes in that element.
void mark_move_source(Writes& edit, const Value& source);

}  // namespace syncline::object

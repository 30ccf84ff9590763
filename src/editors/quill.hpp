// Converts between Quill's delta and a tree of standard nodes, without loss.
//
// Quill has no nesting: a line's format is on its line break. Each line becomes a block, which
// remembers those formats, so that a line that keeps its place gets them back unchanged.
#pragma once

#include "content/budget.hpp"
#include "editors/editor_tree.hpp"

namespace syncline::editors {

/// The attribute of a block that holds the formats of its line.
inline constexpr const char* kLineFormats = "quill-line";

/// Errors: kSchema if the text embeds shared types, as Lexical's does; kTooLarge if its lines
/// exceed `budget`.
Result<EditorNode> tree_of_quill(const content::ContentNode& text, content::Budget budget);

/// Of blocks inside each other, the innermost gives the line its format. Errors: kSchema for a
/// horizontal rule; kTooLarge if the lines exceed `budget`.
Result<content::ContentNode> quill_of_tree(const EditorNode& tree, content::Budget budget);

}  // namespace syncline::editors

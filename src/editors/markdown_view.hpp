// The view of a document that Markdown can show: standard nodes, in one canonical form.
//
// A read writes the view. A write compares the view with that of the new Markdown, so what the view
// leaves out is no difference: unknown marks and attributes, empty paragraphs, and white space at
// the ends of lines and marks.
#pragma once

#include <string_view>
#include <vector>

#include "editors/standard_nodes.hpp"

namespace syncline::editors {

std::vector<Mark> view_of_marks(const std::vector<Mark>& marks);

/// A part of a block's inline content, and what the view has for it.
struct InlinePart {
  const EditorNode* source = nullptr;
  /// The characters of `source` that this part covers, if that is a text.
  std::string_view text = {};
  /// A text with marks, an image, a footnote's reference or a hard break. An empty text if the
  /// view leaves the part out.
  EditorNode view = make_text("");
};

/// Divides the children of `block`, which must outlive the result, into parts.
std::vector<InlinePart> inline_parts(const EditorNode& block);

/// Appends the view of `node` to the children of `parent`, which is a node of the view. That is one
/// node, none, or all that an unknown node contains.
void add_view(const EditorNode& node, EditorNode& parent);

/// Whether a table has no merged cells, and each cell holds one paragraph, which images may split.
bool is_simple_table(const EditorNode& table);

/// Errors: kTooLarge if the view of `tree` and its Markdown exceed `budget`. They can be much
/// larger than the tree: short rows are filled, and each line is indented.
Result<void> check_view_size(const EditorNode& tree, content::Budget budget);

EditorNode markdown_view(const EditorNode& tree);

}  // namespace syncline::editors

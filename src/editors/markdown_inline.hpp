// Writes the inline content of one block as Markdown.
#pragma once

#include <string>

#include "editors/editor_tree.hpp"

namespace syncline::editors {

enum class InlinePlace { kParagraph, kHeading, kTableCell };

/// Escapes all text. Where a reader would not take `*` or `~~` for a delimiter, as in `a**"b"**c`,
/// the mark is an HTML tag. REQUIRES: `block` is part of a markdown_view().
std::string write_markdown_inline(const EditorNode& block, InlinePlace place);

/// The backticks that can enclose `code`; at least `least`.
std::string backticks_for(std::string_view code, std::size_t least);

}  // namespace syncline::editors

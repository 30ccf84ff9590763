// An editor's document as CommonMark, with GitHub's tables, task lists and strikethrough, and with
// front matter.
#pragma once

#include <string>
#include <string_view>

#include "content/budget.hpp"
#include "editors/editor_tree.hpp"
#include "editors/warnings.hpp"

namespace syncline::editors {

/// REQUIRES: `view` is a result of markdown_view().
std::string write_markdown(const EditorNode& view);

/// Returns a tree of standard nodes (standard_nodes.hpp). A list may mix tasks and other items, and
/// an image may have a link. Errors: kTooLarge. Thread: any.
using MarkdownParser = Result<EditorNode> (*)(std::string_view markdown, content::Budget budget,
                                              Warnings& warnings);

/// Gives this process a parser. Only the command has one, so that programs that use the library do
/// not need cmark-gfm. REQUIRES: no other thread is running.
void install_markdown_parser(MarkdownParser parser);

/// Errors: those of the parser; kMalformed for control characters, and with the reason
/// "unsupported" if no parser is installed.
Result<EditorNode> read_markdown(std::string_view markdown, content::Budget budget,
                                 Warnings& warnings);

}  // namespace syncline::editors

// Parses Markdown with cmark-gfm.
#pragma once

#include "editors/markdown.hpp"

namespace syncline::adapters {

/// An editors::MarkdownParser. The tags that write_markdown() uses for marks and breaks are read as
/// those; all other HTML is text.
Result<editors::EditorNode> parse_markdown(std::string_view markdown, content::Budget budget,
                                           editors::Warnings& warnings);

}  // namespace syncline::adapters

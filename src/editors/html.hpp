// An editor's document as an HTML fragment that is safe to put into a page or a mail.
#pragma once

#include <string>

#include "editors/editor_tree.hpp"

namespace syncline::editors {

/// Writes only fixed tags and attributes. An unknown block becomes a div, and an unknown inline
/// node its text. Unknown marks and unsafe URLs are left out.
std::string write_html(const EditorNode& tree);

}  // namespace syncline::editors

// Changes a document so that its view becomes that of new Markdown, and keeps all else.
#pragma once

#include "editors/vocabulary.hpp"

namespace syncline::editors {

/// Returns `stored` with the differences between its view and `wanted`, which is a markdown_view().
/// Errors: kSchema if that would remove or restructure a node that Markdown cannot express, or add
/// one that the editor lacks; kTooLarge if the copies of marks exceed `budget`.
Result<EditorNode> merge_markdown(EditorNode stored, EditorNode wanted,
                                  const Vocabulary& vocabulary, content::Budget budget);

}  // namespace syncline::editors

// The part of merge_markdown() that works inside one block.
#pragma once

#include <vector>

#include "content/alignment.hpp"
#include "editors/vocabulary.hpp"

namespace syncline::editors {

/// Returns the children of `stored`, changed so that they show as those of `wanted`. Characters
/// that stay keep their other marks. Errors: as for merge_markdown().
Result<std::vector<EditorNode>> merge_inline(const EditorNode& stored, const EditorNode& wanted,
                                             const Vocabulary& vocabulary, content::Budget& budget);

/// What the children of two views have in common. Each child that is no text counts as one byte.
std::vector<content::CommonSpan> align_views(EditorNode from, EditorNode to);

/// What two texts have in common.
std::vector<content::CommonSpan> align_texts(std::string_view from, std::string_view to);

/// The error for a write that would remove `node`, or change more than the text in it.
Error not_in_markdown(const EditorNode& node);

}  // namespace syncline::editors

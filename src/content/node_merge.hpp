// The three-way merge of texts and editors' documents, for a write that names its base.
#pragma once

#include "content/likeness.hpp"

namespace syncline::content {

/// The reason of the kConflict error for a change that cannot be merged.
inline constexpr const char* kBaseConflict = "base_conflict";
/// Returns that error. `place` is a pointer, or words such as "the document".
Error base_conflict(const std::string& place);

/// Returns a node whose children have the changes that lead from those of `base` to those of
/// `ours`, and to those of `theirs`. Returns nullopt if both change one word, attribute or format
/// in different ways, or if one removes what the other edits or types beside.
std::optional<ContentNode> merge_children(ContentNode base, ContentNode ours, ContentNode theirs,
                                          Likeness likeness);

}  // namespace syncline::content

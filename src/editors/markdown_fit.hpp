// Reshapes parsed Markdown to what an editor can hold.
//
// The view of the result is what the document shows after the write. So a write of the same
// Markdown finds no difference.
#pragma once

#include "editors/vocabulary.hpp"
#include "editors/warnings.hpp"

namespace syncline::editors {

inline constexpr const char* kExcludedMarks =
    "the editor cannot combine these marks, so one was left out";

/// Keeps all text and all addresses of `parsed`, a result of read_markdown(). Only a stated schema
/// makes it replace a node or remove a mark.
void fit_markdown(EditorNode& parsed, const Vocabulary& vocabulary, Warnings& warnings);

}  // namespace syncline::editors

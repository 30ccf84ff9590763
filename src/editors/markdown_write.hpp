// The steps from Markdown to the content that a document is to have: parse, fit to the editor,
// merge into the stored tree, and check what was guessed.
#pragma once

#include "editors/editor_schema.hpp"
#include "editors/roots.hpp"
#include "editors/warnings.hpp"

namespace syncline::editors {

struct MarkdownTarget {
  /// The children of the document, and how it stores text.
  const content::ContentNode& current;
  TextStorage storage;
  const FoundDocument& found;
  /// Null if the caller has stated none.
  const EditorSchema* schema;
  /// The Markdown that the caller had read, or null.
  const Value* base = nullptr;
};

/// Returns what the document becomes by `markdown`. Errors: those of read_markdown(),
/// Vocabulary::stated(), merge_markdown() and GuessedNames::check(); content::base_conflict();
/// kTooLarge if a step would take more than `memory_max` bytes.
Result<content::ContentNode> apply_markdown(std::string_view markdown, const MarkdownTarget& target,
                                            std::uint64_t memory_max, Warnings& warnings);

}  // namespace syncline::editors

// Keeps a Markdown write without a stated schema from costing text.
//
// y-prosemirror deletes an element whose name or children its schema rejects, and all text of a
// paragraph that has an unknown mark.
#pragma once

#include <string>

#include "editors/vocabulary.hpp"
#include "editors/warnings.hpp"

namespace syncline::editors {

/// Value type.
class GuessedNames {
 public:
  /// `tree` is the document before the write.
  explicit GuessedNames(const EditorNode& tree);

  /// Warns if `written` has names that `vocabulary` only guessed. Errors: kSchema, with the reason
  /// "editor_required", if an editor that lacks one would delete text from before the write.
  Result<void> check(const EditorNode& written, const Vocabulary& vocabulary,
                     Warnings& warnings) const;

 private:
  /// Whether this range of `text_` is too long to be in the new document by chance.
  bool is_old_text(std::size_t begin, std::size_t end) const;

  /// All text, with a line break before and after each element.
  std::string text_;
};

}  // namespace syncline::editors

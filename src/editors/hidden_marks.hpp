// Carries the marks that Markdown cannot show over to text that a write has put into another block.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "content/budget.hpp"
#include "editors/editor_tree.hpp"

namespace syncline::editors {

/// The marks of a document that are not in its Markdown, such as comments and colours. Value type.
class HiddenMarks {
 public:
  explicit HiddenMarks(const EditorNode& tree);

  /// Adds them to the text in `tree` that has lost them. The text is found by comparing the two
  /// documents without their blocks. If `budget` runs out, `tree` is incomplete.
  void restore(EditorNode& tree, content::Budget& budget) const;

 private:
  /// A range of `text_`.
  struct Run {
    std::size_t begin = 0;
    std::size_t end = 0;
    std::vector<Mark> marks;
  };
  class Marker;

  void add(const EditorNode& node);
  /// The runs that `later` does not have with the same text and marks.
  std::vector<Run> runs_missing_in(const HiddenMarks& later) const;

  /// All text, with a space after each element.
  std::string text_;
  /// Ascending.
  std::vector<Run> runs_;
};

}  // namespace syncline::editors

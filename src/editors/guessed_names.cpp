#include "editors/guessed_names.hpp"

#include <algorithm>
#include <set>

#include "editors/inline_merge.hpp"
#include "editors/tuning.hpp"

namespace syncline::editors {
namespace {

/// The text of a document, and the ranges of it that an editor may delete.
class TextAtRisk {
 public:
  struct Range {
    std::size_t begin = 0;
    std::size_t end = 0;
    /// What the editor would have to lack.
    std::string guess;
  };

  /// Without a vocabulary, nothing is at risk.
  TextAtRisk(const EditorNode& tree, const Vocabulary* vocabulary) : vocabulary_(vocabulary) {
    for (const EditorNode& block : tree.children) add(block);
  }

  std::string text;
  std::vector<Range> ranges;
  std::set<std::string> guesses;

 private:
  void add(const EditorNode& node) {
    if (node.kind == EditorNode::Kind::kText) return void(text += node.text);
    text += '\n';
    const std::size_t begin = text.size();
    for (const EditorNode& child : node.children) add(child);
    if (vocabulary_ != nullptr) {
      const std::set<std::string> own = guesses_for(node);
      if (!own.empty()) ranges.push_back({begin, text.size(), *own.begin()});
      guesses.insert(own.begin(), own.end());
    }
    text += '\n';
  }

  /// The guesses that the text in `node` depends on.
  std::set<std::string> guesses_for(const EditorNode& node) const {
    std::set<std::string> found;
    const auto note = [&](const std::string& name) {
      if (vocabulary_->is_guess(name)) found.insert('"' + name + '"');
    };
    if (kind_of(node) < NodeKind::kText) note(node.text);
    for (const EditorNode& child : node.children) {
      // An editor may have images, but not in this place.
      if (kind_of(child) == NodeKind::kImage) note(child.text);
      if (kind_of(node) == NodeKind::kTaskItem && kind_of(child) != NodeKind::kParagraph &&
          vocabulary_->nested_tasks_are_guess())
        found.insert("nested tasks");
      for (const Mark& mark : child.marks)
        if (kind_of(mark) <= MarkKind::kCode) note(mark.first);
    }
    return found;
  }

  const Vocabulary* vocabulary_;
};

}  // namespace

GuessedNames::GuessedNames(const EditorNode& tree) : text_(TextAtRisk(tree, nullptr).text) {}

bool GuessedNames::is_old_text(std::size_t begin, std::size_t end) const {
  while (begin < end && text_[begin] == '\n') ++begin;
  while (begin < end && text_[end - 1] == '\n') --end;
  const bool is_whole_line = begin > 0 && text_[begin - 1] == '\n' && text_[end] == '\n';
  return end - begin >= (is_whole_line ? 1 : tuning::kMatchBytesMin);
}

Result<void> GuessedNames::check(const EditorNode& written, const Vocabulary& vocabulary,
                                 Warnings& warnings) const {
  const TextAtRisk after(written, &vocabulary);
  if (after.guesses.empty()) return {};
  const std::vector<content::CommonSpan> kept = align_texts(text_, after.text);
  const auto end_of = [](const content::CommonSpan& span) { return span.to + span.bytes; };
  for (const TextAtRisk::Range& range : after.ranges) {
    for (auto span = std::ranges::upper_bound(kept, range.begin, {}, end_of);
         span != kept.end() && span->to < range.end; ++span) {
      const std::size_t begin = std::max(range.begin, span->to) - span->to + span->from;
      const std::size_t end = std::min(range.end, end_of(*span)) - span->to + span->from;
      if (!is_old_text(begin, end)) continue;
      std::string example = text_.substr(begin, end - begin);
      std::erase(example, '\n');
      return Error(Code::kSchema, "editor_required",
                   "an editor without " + range.guess + " would delete the text " +
                       encoding::write_json_short(example) + ": state the schema with " +
                       kEditorOption);
    }
  }
  std::string names;
  for (const std::string& guess : after.guesses) names += (names.empty() ? "" : ", ") + guess;
  warnings.add("an editor without " + names + " deletes the text that has it: state the " +
               "schema with " + kEditorOption);
  return {};
}

}  // namespace syncline::editors

#include "editors/hidden_marks.hpp"

#include <algorithm>
#include <set>
#include <span>
#include <utility>

#include "editors/inline_merge.hpp"
#include "editors/tuning.hpp"

namespace syncline::editors {
namespace {

bool is_text(const EditorNode& node) { return node.kind == EditorNode::Kind::kText; }

std::vector<Mark> hidden_in(std::vector<Mark> marks) {
  std::erase_if(marks, [](const Mark& mark) {
    return std::ranges::find(kMarkdownMarks, kind_of(mark)) != kMarkdownMarks.end();
  });
  return marks;
}

/// Editors allow no other mark on code.
bool takes_marks(const EditorNode& text, const EditorNode& block) {
  return kind_of(block) != NodeKind::kCodeBlock && hidden_in(text.marks).empty() &&
         std::ranges::none_of(text.marks,
                              [](const Mark& mark) { return kind_of(mark) == MarkKind::kCode; });
}

}  // namespace

/// Walks a tree as HiddenMarks::add() does, and adds the marks of the runs to its text.
class HiddenMarks::Marker {
 public:
  Marker(std::span<const Run> runs, content::Budget& budget) : runs_(runs), budget_(budget) {}

  void mark(EditorNode& node) {
    for (EditorNode& child : std::exchange(node.children, {})) {
      if (is_text(child)) {
        mark_text(child, node);
      } else {
        mark(child);
        node.children.push_back(std::move(child));
      }
    }
    ++offset_;
  }

 private:
  void mark_text(const EditorNode& text, EditorNode& block) {
    for (std::string_view rest = text.text; !rest.empty();) {
      while (!runs_.empty() && runs_[0].end <= offset_) runs_ = runs_.subspan(1);
      const bool inside = !runs_.empty() && runs_[0].begin <= offset_;
      const std::size_t bytes =
          runs_.empty() ? rest.size()
                        : std::min(rest.size(), (inside ? runs_[0].end : runs_[0].begin) - offset_);
      if (bytes < text.text.size() && !budget_.spend(size_of(text.marks))) return;
      EditorNode part = make_text(rest.substr(0, bytes), text.marks);
      if (inside && takes_marks(text, block) && budget_.spend(size_of(runs_[0].marks)))
        part.marks.insert(part.marks.end(), runs_[0].marks.begin(), runs_[0].marks.end());
      block.append(std::move(part));
      rest.remove_prefix(bytes);
      offset_ += bytes;
    }
  }

  std::span<const Run> runs_;
  content::Budget& budget_;
  std::size_t offset_ = 0;
};

HiddenMarks::HiddenMarks(const EditorNode& tree) { add(tree); }

void HiddenMarks::add(const EditorNode& node) {
  for (const EditorNode& child : node.children) {
    if (!is_text(child)) {
      add(child);
      continue;
    }
    const std::size_t begin = text_.size();
    text_ += child.text;
    if (std::vector<Mark> marks = hidden_in(child.marks); !marks.empty())
      runs_.push_back({begin, text_.size(), std::move(marks)});
  }
  text_ += ' ';
}

std::vector<HiddenMarks::Run> HiddenMarks::runs_missing_in(const HiddenMarks& later) const {
  const auto key_of = [](const HiddenMarks& document, const Run& run) {
    return Value(run.marks).to_json() + document.text_.substr(run.begin, run.end - run.begin);
  };
  std::multiset<std::string> present;
  for (const Run& run : later.runs_) present.insert(key_of(later, run));
  std::vector<Run> missing;
  for (const Run& run : runs_)
    if (present.extract(key_of(*this, run)).empty()) missing.push_back(run);
  return missing;
}

void HiddenMarks::restore(EditorNode& tree, content::Budget& budget) const {
  if (runs_.empty()) return;
  const HiddenMarks later(tree);
  const std::vector<Run> missing = runs_missing_in(later);
  if (missing.empty()) return;
  std::vector<Run> found;
  for (const content::CommonSpan& span : align_texts(text_, later.text_)) {
    for (auto run = std::ranges::upper_bound(missing, span.from, {}, &Run::end);
         run != missing.end() && run->begin < span.from + span.bytes; ++run) {
      const std::size_t begin = std::max(run->begin, span.from);
      const std::size_t end = std::min(run->end, span.from + span.bytes);
      if ((end - begin == run->end - run->begin || span.bytes >= tuning::kMatchBytesMin) &&
          budget.spend(size_of(run->marks)))
        found.push_back({begin - span.from + span.to, end - span.from + span.to, run->marks});
    }
  }
  Marker(found, budget).mark(tree);
}

}  // namespace syncline::editors

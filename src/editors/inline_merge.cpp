#include "editors/inline_merge.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "editors/markdown_view.hpp"
#include "encoding/json.hpp"

namespace syncline::editors {
namespace {

std::size_t bytes_in_view(const EditorNode& view) {
  return view.kind == EditorNode::Kind::kText ? view.text.size() : 1;
}

const Mark* mark_of_kind(const std::vector<Mark>& marks, MarkKind kind) {
  const auto found =
      std::ranges::find_if(marks, [kind](const Mark& mark) { return kind_of(mark) == kind; });
  return found == marks.end() ? nullptr : &*found;
}

/// Walks the stored parts and the wanted nodes together, by their offsets in the two views.
class InlineMerge {
 public:
  InlineMerge(const EditorNode& stored, const EditorNode& wanted, const Vocabulary& vocabulary,
              content::Budget& budget)
      : parts_(inline_parts(stored)),
        wanted_(wanted.children),
        vocabulary_(vocabulary),
        budget_(budget),
        is_code_block_(kind_of(stored) == NodeKind::kCodeBlock) {
    EditorNode view;
    for (const InlinePart& part : parts_) view.append(part.view);
    all_spans_ = align_views(std::move(view), wanted);
    spans_ = all_spans_;
    for (const EditorNode& node : wanted_) wanted_bytes_ += bytes_in_view(node);
  }

  Result<std::vector<EditorNode>> run() && {
    for (const InlinePart& part : parts_) {
      const std::size_t bytes = bytes_in_view(part.view);
      if (bytes == 0) {
        keep_hidden(part);
      } else {
        SYNCLINE_TRY(part.source->kind == EditorNode::Kind::kText ? merge_text(part)
                                                                  : merge_node(part, bytes));
      }
    }
    SYNCLINE_TRY(insert_upto(wanted_bytes_, nullptr));
    return std::move(out_.children);
  }

 private:
  /// Whether the byte at `from_` stays, and its offset in the wanted view if so.
  bool is_kept_next() const { return !spans_.empty() && spans_[0].from <= from_; }
  std::size_t next_kept_offset() const { return spans_[0].to + (from_ - spans_[0].from); }

  void advance(std::size_t bytes) {
    from_ += bytes;
    while (!spans_.empty() && spans_[0].from + spans_[0].bytes <= from_) spans_ = spans_.subspan(1);
  }

  /// The wanted node at `to_`.
  const EditorNode& wanted_node() {
    for (; wanted_start_ + bytes_in_view(wanted_[wanted_index_]) <= to_; ++wanted_index_)
      wanted_start_ += bytes_in_view(wanted_[wanted_index_]);
    return wanted_[wanted_index_];
  }
  std::size_t left_in_wanted_node() {
    const std::size_t bytes = bytes_in_view(wanted_node());
    return wanted_start_ + bytes - to_;
  }

  /// White space that the view leaves out stays only between unchanged neighbours, because it
  /// would show beside new text.
  void keep_hidden(const InlinePart& part) {
    const bool is_unchanged =
        replaced_ == nullptr &&
        (is_kept_next() ? next_kept_offset() == to_ : spans_.empty() && to_ == wanted_bytes_);
    const NodeKind kind = kind_of(*part.source);
    if (kind == NodeKind::kText && is_unchanged)
      out_.append(make_text(part.text, part.source->marks));
    if (kind != NodeKind::kText && (is_unchanged || kind != NodeKind::kHardBreak))
      out_.append(*part.source);
  }

  Result<void> merge_text(const InlinePart& part) {
    // The marks that the view leaves out of white space could show beside new ones.
    const std::vector<Mark> shown =
        is_code_block_ ? part.view.marks : view_of_marks(part.source->marks);
    for (std::string_view rest = part.text; !rest.empty();) {
      std::size_t bytes =
          std::min(rest.size(), spans_.empty() ? rest.size() : spans_[0].from - from_);
      if (is_kept_next()) {
        SYNCLINE_TRY(insert_upto(next_kept_offset(), &part));
        bytes = std::min(
            {rest.size(), spans_[0].from + spans_[0].bytes - from_, left_in_wanted_node()});
        SYNCLINE_TRY_ASSIGN(marks, change_marks(part.source->marks, shown, wanted_node().marks));
        SYNCLINE_TRY(add_text(rest.substr(0, bytes), std::move(marks)));
        to_ += bytes;
        kept_ = &part;
      } else if (replaced_ == nullptr) {
        replaced_ = &part;
      }
      rest.remove_prefix(bytes);
      advance(bytes);
    }
    return {};
  }

  Result<void> merge_node(const InlinePart& part, std::size_t bytes) {
    const bool is_standard = part.view.kind != EditorNode::Kind::kText;
    if (is_kept_next() && spans_[0].from + spans_[0].bytes >= from_ + bytes) {
      SYNCLINE_TRY(insert_upto(next_kept_offset(), nullptr));
      EditorNode node = *part.source;
      if (is_standard) vocabulary_.set_attributes(node, wanted_node(), part.view.value);
      out_.append(std::move(node));
      to_ += bytes;
      kept_ = nullptr;
    } else if (!is_standard && kind_of(*part.source) != NodeKind::kHardBreak) {
      return not_in_markdown(*part.source);
    }
    advance(bytes);
    return {};
  }

  /// New text has the other marks of the text that it replaces, or that both neighbours have.
  Result<void> insert_upto(std::size_t end, const InlinePart* next) {
    const InlinePart* const replaced = std::exchange(replaced_, nullptr);
    if (to_ == end) return {};
    std::vector<Mark> marks;
    if (replaced != nullptr) {
      marks = replaced->source->marks;
    } else if (kept_ != nullptr && next != nullptr) {
      for (const Mark& mark : kept_->source->marks)
        if (std::ranges::count(next->source->marks, mark) > 0) marks.push_back(mark);
    }
    const std::vector<Mark> view = view_of_marks(marks);
    while (to_ < end) {
      const EditorNode& node = wanted_node();
      const std::size_t bytes = std::min(end - to_, left_in_wanted_node());
      if (node.kind == EditorNode::Kind::kText) {
        SYNCLINE_TRY_ASSIGN(changed, change_marks(marks, view, node.marks));
        SYNCLINE_TRY(add_text(std::string_view(node.text).substr(to_ - wanted_start_, bytes),
                              std::move(changed)));
      } else {
        SYNCLINE_TRY_ASSIGN(name, vocabulary_.name(kind_of(node)));
        EditorNode made{.text = std::move(name)};
        vocabulary_.set_attributes(made, node, {});
        out_.append(std::move(made));
      }
      to_ += bytes;
    }
    return {};
  }

  Result<void> add_text(std::string_view text, std::vector<Mark> marks) {
    budget_.spend({.bytes = size_of(marks).bytes});
    out_.append(make_text(text, std::move(marks)));
    return budget_.status();
  }

  /// Applies the difference between the views `from` and `to` to `marks`.
  Result<std::vector<Mark>> change_marks(std::vector<Mark> marks, const std::vector<Mark>& from,
                                         const std::vector<Mark>& to) const {
    if (from == to) return marks;
    for (const MarkKind kind : kMarkdownMarks) {
      const Mark* const before = mark_of_kind(from, kind);
      const Mark* const after = mark_of_kind(to, kind);
      if (before == nullptr || after == nullptr ? before == after : *before == *after) continue;
      const Mark* const stored = mark_of_kind(marks, kind);
      const Value others =
          stored != nullptr && stored->second.is_object() ? stored->second : Value::object();
      std::erase_if(marks, [kind](const Mark& mark) { return kind_of(mark) == kind; });
      if (after == nullptr) continue;
      SYNCLINE_TRY_ASSIGN(mark, vocabulary_.mark(*after));
      // A link with a new target keeps attributes such as "rel".
      for (const Value::Member& other : others.members())
        if (mark.second.is_object() && after->second.find(other.first) == nullptr)
          mark.second.members().push_back(other);
      marks.push_back(std::move(mark));
    }
    return marks;
  }

  const std::vector<InlinePart> parts_;
  const std::vector<EditorNode>& wanted_;
  const Vocabulary& vocabulary_;
  content::Budget& budget_;
  const bool is_code_block_;
  std::vector<content::CommonSpan> all_spans_;
  /// Those that end after `from_`.
  std::span<const content::CommonSpan> spans_;
  std::size_t from_ = 0;
  std::size_t to_ = 0;
  std::size_t wanted_bytes_ = 0;
  std::size_t wanted_index_ = 0;
  std::size_t wanted_start_ = 0;
  /// The last text that stayed, and the first that was removed since.
  const InlinePart* kept_ = nullptr;
  const InlinePart* replaced_ = nullptr;
  EditorNode out_;
};

}  // namespace

Result<std::vector<EditorNode>> merge_inline(const EditorNode& stored, const EditorNode& wanted,
                                             const Vocabulary& vocabulary,
                                             content::Budget& budget) {
  return InlineMerge(stored, wanted, vocabulary, budget).run();
}

std::vector<content::CommonSpan> align_views(EditorNode from, EditorNode to) {
  const auto prepared = [](EditorNode view) {
    // A paragraph that becomes a heading, a list that gets numbers, or an item that gets a
    // checkbox keeps its content.
    for (EditorNode& node : view.children) {
      if (kind_of(node) == NodeKind::kHeading) node.text = name_of(NodeKind::kParagraph).tiptap;
      if (kind_of(node) == NodeKind::kOrderedList)
        node.text = name_of(NodeKind::kBulletList).tiptap;
      if (kind_of(node) == NodeKind::kTaskItem) node.text = name_of(NodeKind::kListItem).tiptap;
    }
    content::ContentNode content = to_stored(std::move(view), TextStorage::kInline);
    content::prepare_comparison(content, content::Likeness::kExact);
    return content;
  };
  const content::ContentNode before = prepared(std::move(from));
  const content::ContentNode after = prepared(std::move(to));
  std::vector<content::CommonSpan> spans = content::align(
      content::FlatSequence(before), content::FlatSequence(after), content::Likeness::kExact);
  std::erase_if(spans, [](const content::CommonSpan& span) { return span.bytes == 0; });
  return spans;
}

std::vector<content::CommonSpan> align_texts(std::string_view from, std::string_view to) {
  return align_views({.children = {make_text(from)}}, {.children = {make_text(to)}});
}

Error not_in_markdown(const EditorNode& node) {
  return {Code::kSchema, "not_in_markdown",
          "Markdown cannot express the node " + encoding::write_json_short(node.text) +
              " with the text " + encoding::write_json_short(text_in(node)) +
              ", and this write would remove or restructure it: leave it as it was read, or write "
              "the document as prosemirror or delta"};
}

}  // namespace syncline::editors

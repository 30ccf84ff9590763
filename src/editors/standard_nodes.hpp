// The nodes and marks that Tiptap, ProseMirror's basic schema and Milkdown have in common with
// Markdown and HTML. The editors name them differently; Tiptap's names are the standard ones here.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "content/budget.hpp"
#include "editors/editor_tree.hpp"

namespace syncline::editors {

enum class NodeKind {
  kParagraph,
  kHeading,
  kCodeBlock,
  kBlockquote,
  kBulletList,
  kOrderedList,
  kTaskList,
  kListItem,
  kTaskItem,
  kRule,
  kTable,
  kTableRow,
  kTableCell,
  kTableHeader,
  kImage,
  kHardBreak,
  kText,
  /// Only Milkdown has these two, so an EditorSchema does not name them.
  kFootnoteReference,
  kFootnoteDefinition,
  kUnknown,
};

/// Markdown has those up to kCode.
enum class MarkKind {
  kLink,
  kBold,
  kItalic,
  kStrike,
  kCode,
  kUnderline,
  kSubscript,
  kSuperscript,
  kHighlight,
  kUnknown,
};

/// In the order that they have in a markdown_view().
inline constexpr std::array kMarkdownMarks = {MarkKind::kLink, MarkKind::kBold, MarkKind::kItalic,
                                              MarkKind::kStrike, MarkKind::kCode};

enum class Editor { kTiptap, kProseMirror, kMilkdown };

/// A name is empty if that editor's own packages lack it.
struct StandardName {
  std::string_view tiptap;
  std::string_view prosemirror;
  std::string_view milkdown;

  std::string_view in(Editor editor) const {
    return editor == Editor::kTiptap     ? tiptap
           : editor == Editor::kMilkdown ? milkdown
                                         : prosemirror;
  }
};
/// Milkdown's second name for a kTableRow.
inline constexpr std::string_view kHeaderRow = "table_header_row";

const StandardName& name_of(NodeKind kind);
const StandardName& name_of(MarkKind kind);

/// `Kind` is NodeKind or MarkKind.
template <typename Kind>
Kind kind_named(std::string_view name);
template <>
NodeKind kind_named(std::string_view name);
template <>
MarkKind kind_named(std::string_view name);
NodeKind kind_of(const EditorNode& node);
MarkKind kind_of(const Mark& mark);

/// An element with the standard name.
EditorNode make_node(NodeKind kind, Value attributes = Value::object());
EditorNode make_text(std::string_view text, std::vector<Mark> marks = {});

bool is_list(NodeKind kind);
bool is_item(NodeKind kind);
bool is_cell(NodeKind kind);
/// Whether `node` is Tiptap's task, or Milkdown's list item with a checkbox.
bool is_task(const EditorNode& node);
/// Whether the children of `node` are text and inline nodes.
bool has_inline_content(const EditorNode& node);

/// A string member of `attributes`; empty if there is none.
std::string_view string_in(const Value& attributes, std::string_view name);
/// A whole number in `attributes` within the bounds; otherwise `fallback`.
int number_in(const Value& attributes, std::string_view name, int min, int max, int fallback);

int level_of(const EditorNode& heading);
int start_of(const EditorNode& ordered_list);
bool is_checked(const EditorNode& task_item);
/// The first word of the block's language, if it has only the characters that such names have.
std::string language_of(const EditorNode& code_block);
/// Quill stores a link's target as the mark's value, and the others as its attribute.
std::string_view target_of(const Mark& link);

/// Whether Markdown allows `c` in the label of a footnote.
bool fits_footnote_label(char c);
/// The label of a reference or definition, with "-" for what Markdown does not allow in it.
std::string footnote_label_of(const EditorNode& footnote);
/// "[^label]"
std::string footnote_marker(const EditorNode& footnote);

/// All text in `node`. For an unknown node without any, such as a mention, that is its label.
std::string text_in(const EditorNode& node);
/// The text that stands for `node` in a line. A footnote's is in brackets.
std::string text_in_line(const EditorNode& node);

/// What a copy of `marks` takes.
content::Size size_of(const std::vector<Mark>& marks);
/// The same for `node` without its children.
content::Size size_of(const EditorNode& node);

enum class UrlUse { kLink, kImage };
/// Returns `url` as a browser reads it; nullopt if it is empty, or could run a script.
std::optional<std::string> safe_url(std::string_view url, UrlUse use);

}  // namespace syncline::editors

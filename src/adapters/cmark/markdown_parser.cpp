#include "adapters/cmark/markdown_parser.hpp"

#include <cmark-gfm-core-extensions.h>
#include <cmark-gfm.h>

#include <algorithm>
#include <array>
#include <memory>
#include <mutex>
#include <vector>

#include "editors/standard_nodes.hpp"
#include "editors/tuning.hpp"

namespace syncline::adapters {
namespace {

using editors::EditorNode;
using editors::make_node;
using editors::Mark;
using editors::MarkKind;
using editors::NodeKind;

std::string_view or_empty(const char* text) { return text != nullptr ? text : ""; }

std::string_view without_last_newline(std::string_view text) {
  return text.substr(0, text.size() - (text.ends_with('\n') ? 1 : 0));
}

Mark make_mark(MarkKind kind, Value attributes = Value::object()) {
  return {std::string(editors::name_of(kind).tiptap), std::move(attributes)};
}

Error too_deep() {
  return {Code::kTooLarge, "nested_too_deep",
          "the Markdown nests deeper than " + std::to_string(editors::tuning::kMarkdownDepthMax) +
              " levels"};
}

class TreeBuilder {
 public:
  explicit TreeBuilder(std::vector<std::string_view> lines) : lines_(std::move(lines)) {}

  Result<void> add_blocks(cmark_node* from, EditorNode& parent, std::size_t depth) {
    if (depth > editors::tuning::kMarkdownDepthMax) return too_deep();
    for (cmark_node* node = cmark_node_first_child(from); node != nullptr;
         node = cmark_node_next(node)) {
      EditorNode block = block_for(node);
      if (editors::kind_of(block) == NodeKind::kTableCell) {
        SYNCLINE_TRY(
            add_inlines(node, block.children.emplace_back(make_node(NodeKind::kParagraph)), depth));
      } else {
        SYNCLINE_TRY(editors::has_inline_content(block) ? add_inlines(node, block, depth)
                                                        : add_blocks(node, block, depth + 1));
      }
      marks_.clear();
      if (cmark_node_get_type(node) == CMARK_NODE_ITEM) read_checkbox(node, block);
      if (std::ranges::any_of(block.children, [](const EditorNode& item) {
            return editors::kind_of(item) == NodeKind::kTaskItem;
          }))
        block.text = editors::name_of(NodeKind::kTaskList).tiptap;
      parent.append(std::move(block));
    }
    return {};
  }

 private:
  static EditorNode block_for(cmark_node* node) {
    const std::string_view type = cmark_node_get_type_string(node);
    if (type == "block_quote") return make_node(NodeKind::kBlockquote);
    if (type == "item") return make_node(NodeKind::kListItem);
    if (type == "thematic_break") return make_node(NodeKind::kRule);
    if (type == "table") return make_node(NodeKind::kTable);
    if (type == "table_row" || type == "table_header") return make_node(NodeKind::kTableRow);
    if (type == "table_cell") return make_node(NodeKind::kTableCell);
    if (type == "heading")
      return make_node(NodeKind::kHeading,
                       Value::object({{"level", cmark_node_get_heading_level(node)}}));
    if (type == "list" && cmark_node_get_list_type(node) == CMARK_BULLET_LIST)
      return make_node(NodeKind::kBulletList);
    if (type == "list")
      return make_node(NodeKind::kOrderedList,
                       Value::object({{"start", cmark_node_get_list_start(node)}}));
    EditorNode block = make_node(NodeKind::kParagraph);
    if (type == "code_block")
      block = make_node(NodeKind::kCodeBlock,
                        Value::object({{"language", or_empty(cmark_node_get_fence_info(node))}}));
    if (type == "code_block" || type == "html_block")
      block.append(
          editors::make_text(without_last_newline(or_empty(cmark_node_get_literal(node)))));
    return block;
  }

  /// The library's own extension misses tasks inside quotes, and finds "[x]" anywhere in the line.
  void read_checkbox(cmark_node* from, EditorNode& item) const {
    cmark_node* const first = cmark_node_first_child(from);
    if (first == nullptr || cmark_node_get_type(first) != CMARK_NODE_PARAGRAPH ||
        item.children[0].children.empty())
      return;
    EditorNode& text = item.children[0].children[0];
    const std::string_view box = std::string_view(text.text).substr(0, 3);
    if ((box != "[ ]" && box != "[x]" && box != "[X]") ||
        (text.text.size() > 3 && text.text[3] != ' '))
      return;
    // Only the source shows whether the bracket was escaped, or is part of a link's text.
    const auto line = static_cast<std::size_t>(cmark_node_get_start_line(first) - 1);
    const auto column = static_cast<std::size_t>(cmark_node_get_start_column(first) - 1);
    if (line >= lines_.size() || column >= lines_[line].size() ||
        lines_[line].substr(column, box.size()) != box)
      return;
    item.text = editors::name_of(NodeKind::kTaskItem).tiptap;
    item.value.set("checked", box != "[ ]");
    text.text.erase(0, 4);
  }

  Result<void> add_inlines(cmark_node* from, EditorNode& block, std::size_t depth) {
    if (depth > editors::tuning::kMarkdownDepthMax) return too_deep();
    for (cmark_node* node = cmark_node_first_child(from); node != nullptr;
         node = cmark_node_next(node)) {
      const std::string_view type = cmark_node_get_type_string(node);
      const std::string_view literal = or_empty(cmark_node_get_literal(node));
      if (type == "image") {
        EditorNode description = make_node(NodeKind::kParagraph);
        SYNCLINE_TRY(add_inlines(node, description, depth + 1));
        block.append(make_node(NodeKind::kImage,
                               Value::object({{"src", or_empty(cmark_node_get_url(node))},
                                              {"alt", editors::text_in(description)},
                                              {"title", or_empty(cmark_node_get_title(node))}})));
      } else if (type == "linebreak" ||
                 (type == "html_inline" &&
                  (literal == "<br>" || literal == "<br/>" || literal == "<br />"))) {
        block.append(make_node(NodeKind::kHardBreak));
      } else if (std::optional<Mark> mark = mark_for(node, type)) {
        marks_.push_back(*mark);
        if (type == "code") block.append(editors::make_text(literal, marks_));
        SYNCLINE_TRY(add_inlines(node, block, depth + 1));
        end_mark(editors::kind_of(*mark));
      } else if (type != "html_inline" || !read_tag(literal)) {
        block.append(editors::make_text(type == "softbreak" ? " " : literal, marks_));
      }
    }
    return {};
  }

  static std::optional<Mark> mark_for(cmark_node* node, std::string_view type) {
    if (type == "strong") return make_mark(MarkKind::kBold);
    if (type == "emph") return make_mark(MarkKind::kItalic);
    if (type == "strikethrough") return make_mark(MarkKind::kStrike);
    if (type == "code") return make_mark(MarkKind::kCode);
    if (type != "link") return std::nullopt;
    return make_mark(MarkKind::kLink,
                     Value::object({{"href", or_empty(cmark_node_get_url(node))},
                                    {"title", or_empty(cmark_node_get_title(node))}}));
  }

  /// Returns false unless `tag` starts or ends a mark.
  bool read_tag(std::string_view tag) {
    constexpr std::array<std::pair<std::string_view, MarkKind>, 6> kTags{
        {{"strong>", MarkKind::kBold},
         {"b>", MarkKind::kBold},
         {"em>", MarkKind::kItalic},
         {"i>", MarkKind::kItalic},
         {"del>", MarkKind::kStrike},
         {"s>", MarkKind::kStrike}}};
    const bool closes = tag.starts_with("</");
    for (const auto& [name, kind] : kTags) {
      if (tag.substr(closes ? 2 : 1) != name) continue;
      if (closes) return end_mark(kind);
      if (marks_.size() >= editors::tuning::kMarkdownDepthMax) return false;
      marks_.push_back(make_mark(kind));
      return true;
    }
    return false;
  }

  bool end_mark(MarkKind kind) {
    const auto found = std::find_if(marks_.rbegin(), marks_.rend(), [kind](const Mark& mark) {
      return editors::kind_of(mark) == kind;
    });
    if (found == marks_.rend()) return false;
    marks_.erase(std::next(found).base());
    return true;
  }

  const std::vector<std::string_view> lines_;
  std::vector<Mark> marks_;
};

std::vector<std::string_view> lines_of(std::string_view text) {
  std::vector<std::string_view> lines;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of("\r\n"), text.size());
    lines.push_back(text.substr(0, end));
    text.remove_prefix(std::min(text.size(), end + (text.substr(end, 2) == "\r\n" ? 2 : 1)));
  }
  return lines;
}

/// At least the number of cells in all tables: each line counts as a row of the widest line of
/// dashes before it, up to an empty line.
std::size_t table_cells_bound(const std::vector<std::string_view>& lines) {
  std::size_t cells = 0;
  std::size_t columns = 0;
  for (const std::string_view line : lines) {
    if (line.find_first_not_of(" \t") == std::string_view::npos) columns = 0;
    if (line.find_first_not_of(" \t\v\f>|:-") == std::string_view::npos)
      columns = std::max(columns, static_cast<std::size_t>(std::ranges::count(line, '|')));
    cells += columns;
  }
  return cells;
}

}  // namespace

Result<EditorNode> parse_markdown(std::string_view markdown) {
  std::vector<std::string_view> lines = lines_of(markdown);
  if (table_cells_bound(lines) > markdown.size() + editors::tuning::kMarkdownSpareCellsMax)
    return Error(Code::kTooLarge,
                 "a Markdown table has too many rows with fewer cells than its header");
  // The extensions register their special characters in a global table for each parse.
  static std::mutex mutex;
  std::unique_lock lock(mutex);
  cmark_gfm_core_extensions_ensure_registered();
  const std::unique_ptr<cmark_parser, void (*)(cmark_parser*)> parser(
      cmark_parser_new(CMARK_OPT_VALIDATE_UTF8 | CMARK_OPT_STRIKETHROUGH_DOUBLE_TILDE),
      cmark_parser_free);
  for (const char* name : {"table", "strikethrough"})
    cmark_parser_attach_syntax_extension(parser.get(), cmark_find_syntax_extension(name));
  cmark_parser_feed(parser.get(), markdown.data(), markdown.size());
  const std::unique_ptr<cmark_node, void (*)(cmark_node*)> document(
      cmark_parser_finish(parser.get()), cmark_node_free);
  lock.unlock();
  EditorNode tree;
  SYNCLINE_TRY(TreeBuilder(std::move(lines)).add_blocks(document.get(), tree, 0));
  return tree;
}

}  // namespace syncline::adapters

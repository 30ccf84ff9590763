#include "adapters/cmark/markdown_parser.hpp"

#include <cmark-gfm-core-extensions.h>
#include <cmark-gfm.h>

#include <algorithm>
#include <array>
#include <span>
#include <vector>

#include "adapters/cmark/bounded_parse.hpp"
#include "adapters/cmark/footnote_syntax.hpp"
#include "adapters/cmark/foreign_syntax.hpp"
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

EditorNode make_footnote(NodeKind kind, cmark_node* node) {
  return make_node(kind, Value::object({{"label", footnote_label(node)}}));
}

/// Whether `node` is the "^label" between two brackets that no link has taken.
bool is_reference(cmark_node* node) {
  return node != nullptr && footnote_label(node) != nullptr &&
         or_empty(cmark_node_get_literal(cmark_node_previous(node))).ends_with('[') &&
         or_empty(cmark_node_get_literal(cmark_node_next(node))).starts_with(']');
}

/// The text of an inline node, without the brackets of the references beside it.
std::string_view literal_of(cmark_node* node) {
  std::string_view literal = or_empty(cmark_node_get_literal(node));
  if (is_reference(cmark_node_previous(node))) literal.remove_prefix(1);
  if (is_reference(cmark_node_next(node))) literal.remove_suffix(1);
  return literal;
}

Error too_deep() {
  return {Code::kTooLarge, "nested_too_deep",
          "the Markdown nests deeper than " + std::to_string(editors::tuning::kMarkdownDepthMax) +
              " levels"};
}

/// The lines of the Markdown, without copying them.
class SourceLines {
 public:
  explicit SourceLines(std::string_view text) : rest_(text) {}

  bool at_end() const { return rest_.empty(); }
  /// The number of lines that next() has returned.
  std::size_t count() const { return count_; }
  std::string_view last() const { return last_; }

  std::string_view next() {
    const std::size_t end = std::min(rest_.find_first_of("\r\n"), rest_.size());
    last_ = rest_.substr(0, end);
    rest_.remove_prefix(std::min(rest_.size(), end + (rest_.substr(end, 2) == "\r\n" ? 2 : 1)));
    ++count_;
    return last_;
  }

 private:
  std::string_view rest_;
  std::string_view last_;
  std::size_t count_ = 0;
};

constexpr const char* kHtmlStaysText = "HTML is not supported, and became text";

class TreeBuilder {
 public:
  TreeBuilder(std::string_view markdown, const BoundedParse& parse, content::Budget budget,
              editors::Warnings& warnings)
      : lines_(markdown), parse_(parse), budget_(budget), warnings_(warnings) {}

  Result<EditorNode> run(cmark_node* document) && {
    EditorNode tree;
    SYNCLINE_TRY(add_blocks(document, tree, 0));
    while (!lines_.at_end()) foreign_.check_line(lines_.next());
    foreign_.check_definitions();
    return tree;
  }

 private:
  Result<void> add_blocks(cmark_node* from, EditorNode& parent, std::size_t depth) {
    if (depth > editors::tuning::kMarkdownDepthMax) return too_deep();
    for (cmark_node* node = cmark_node_first_child(from); node != nullptr;
         node = cmark_node_next(node)) {
      EditorNode block = block_for(node);
      check_source(node, block);
      const bool has_checkbox = cmark_node_get_type(node) == CMARK_NODE_ITEM && has_box(node);
      budget_.spend(editors::size_of(block));
      SYNCLINE_TRY(budget_.status());
      if (editors::kind_of(block) == NodeKind::kTableCell) {
        SYNCLINE_TRY(
            add_inlines(node, block.children.emplace_back(make_node(NodeKind::kParagraph)), depth));
      } else {
        SYNCLINE_TRY(editors::has_inline_content(block) ? add_inlines(node, block, depth)
                                                        : add_blocks(node, block, depth + 1));
      }
      marks_.clear();
      if (has_checkbox) read_checkbox(block);
      parent.append(std::move(block));
    }
    return {};
  }

  static EditorNode block_for(cmark_node* node) {
    const std::string_view type = cmark_node_get_type_string(node);
    if (type == "block_quote") return make_node(NodeKind::kBlockquote);
    if (type == "item") return make_node(NodeKind::kListItem);
    if (type == "thematic_break") return make_node(NodeKind::kRule);
    if (type == "table") return make_node(NodeKind::kTable);
    if (type == "table_row" || type == "table_header") return make_node(NodeKind::kTableRow);
    if (type == "table_cell") return make_node(NodeKind::kTableCell);
    if (type == "custom_block") return make_footnote(NodeKind::kFootnoteDefinition, node);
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

  /// Returns a line that is not before the last one that was asked for. Checks the lines up to it
  /// for syntax that CommonMark lacks.
  std::string_view line_at(int number) {
    while (lines_.count() <= parse_.line_index(number) && !lines_.at_end())
      foreign_.check_line(lines_.next());
    return lines_.last();
  }

  /// Warns of what `block` does not keep of `node`.
  void check_source(cmark_node* node, const EditorNode& block) {
    const NodeKind kind = editors::kind_of(block);
    if (cmark_node_get_type(node) == CMARK_NODE_HTML_BLOCK)
      warnings_.add(kHtmlStaysText, or_empty(cmark_node_get_literal(node)));
    if (kind == NodeKind::kCodeBlock) {
      const std::string_view info = editors::string_in(block.value, "language");
      if (info != editors::language_of(block))
        warnings_.add("a code block keeps only the name of its language", info);
      const std::size_t first = parse_.line_index(cmark_node_get_start_line(node));
      while (lines_.count() < first && !lines_.at_end()) foreign_.check_line(lines_.next());
      while (lines_.count() <= parse_.line_index(cmark_node_get_end_line(node)) && !lines_.at_end())
        lines_.next();
    } else if (kind == NodeKind::kTable) {
      const std::span sides(cmark_gfm_extensions_get_table_alignments(node),
                            cmark_gfm_extensions_get_table_columns(node));
      if (std::ranges::count(sides, 'c') + std::ranges::count(sides, 'r') > 0)
        warnings_.add("the alignment of a table's columns was left out");
    } else if (kind == NodeKind::kTableRow && cmark_node_previous(node) != nullptr) {
      const std::string_view row = line_at(cmark_node_get_start_line(node));
      if (cells_in_row(row) > cmark_gfm_extensions_get_table_columns(cmark_node_parent(node)))
        warnings_.add("the cells that a row has beyond its header were left out", row);
    }
  }

  /// Whether an item starts with a checkbox. Only the source shows whether the bracket was escaped.
  /// The library's own extension misses tasks inside quotes, and finds "[x]" anywhere in the line.
  bool has_box(cmark_node* item) {
    cmark_node* const first = cmark_node_first_child(item);
    if (first == nullptr || cmark_node_get_type(first) != CMARK_NODE_PARAGRAPH) return false;
    const std::string_view line = line_at(cmark_node_get_start_line(first));
    const auto column = static_cast<std::size_t>(cmark_node_get_start_column(first) - 1);
    return column < line.size() && is_box(line.substr(column, 3));
  }

  static bool is_box(std::string_view text) {
    return text == "[ ]" || text == "[x]" || text == "[X]";
  }

  static void read_checkbox(EditorNode& item) {
    if (item.children[0].children.empty()) return;
    std::string& text = item.children[0].children[0].text;
    if (!is_box(text.substr(0, 3)) || (text.size() > 3 && text[3] != ' ')) return;
    item.text = editors::name_of(NodeKind::kTaskItem).tiptap;
    item.value.set("checked", text[1] != ' ');
    text.erase(0, 4);
  }

  void add_inline(EditorNode node, EditorNode& block) {
    const content::Size size = editors::size_of(node);
    const std::size_t count = block.children.size();
    block.append(std::move(node));
    budget_.spend(block.children.size() > count
                      ? size
                      : content::Size{.bytes = size.bytes, .words = size.words});
  }

  /// CommonMark finds emphasis inside a bare address, which GitHub links letter for letter.
  void check_emphasis(const EditorNode& block) {
    if (block.children.empty() || editors::kind_of(block.children.back()) != NodeKind::kText)
      return;
    std::string_view word = block.children.back().text;
    word.remove_prefix(word.find_last_of(' ') + 1);
    if (word.find("://") != std::string_view::npos || word.starts_with("www."))
      warnings_.add("a bare address has emphasis in it; write it between < and >", word);
  }

  Result<void> add_inlines(cmark_node* from, EditorNode& block, std::size_t depth) {
    if (depth > editors::tuning::kMarkdownDepthMax) return too_deep();
    for (cmark_node* node = cmark_node_first_child(from); node != nullptr;
         node = cmark_node_next(node)) {
      const std::string_view type = cmark_node_get_type_string(node);
      const std::string_view literal = literal_of(node);
      if (type == "image" || type == "link") foreign_.add_use(or_empty(cmark_node_get_url(node)));
      if (type == "image") {
        EditorNode description = make_node(NodeKind::kParagraph);
        SYNCLINE_TRY(add_inlines(node, description, depth + 1));
        EditorNode image = make_node(
            NodeKind::kImage, Value::object({{"src", or_empty(cmark_node_get_url(node))},
                                             {"alt", editors::text_in(description)},
                                             {"title", or_empty(cmark_node_get_title(node))}}));
        image.marks = marks_;
        add_inline(std::move(image), block);
      } else if (footnote_label(node) != nullptr) {
        EditorNode made = is_reference(node) ? make_footnote(NodeKind::kFootnoteReference, node)
                                             : editors::make_text(literal);
        made.marks = marks_;
        add_inline(std::move(made), block);
      } else if (type == "linebreak" ||
                 (type == "html_inline" &&
                  (literal == "<br>" || literal == "<br/>" || literal == "<br />"))) {
        add_inline(make_node(NodeKind::kHardBreak), block);
      } else if (std::optional<Mark> mark = mark_for(node, type)) {
        if (type == "emph" || type == "strong") check_emphasis(block);
        if (type == "link" && cmark_node_first_child(node) == nullptr)
          warnings_.add("a link without text was left out", editors::target_of(*mark));
        marks_.push_back(*mark);
        if (type == "code") add_inline(editors::make_text(literal, marks_), block);
        SYNCLINE_TRY(add_inlines(node, block, depth + 1));
        end_mark(editors::kind_of(*mark));
      } else if (type != "html_inline" || !read_tag(literal)) {
        if (type == "html_inline") warnings_.add(kHtmlStaysText, literal);
        add_inline(editors::make_text(type == "softbreak" ? " " : literal, marks_), block);
      }
      SYNCLINE_TRY(budget_.status());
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

  SourceLines lines_;
  const BoundedParse& parse_;
  content::Budget budget_;
  editors::Warnings& warnings_;
  ForeignSyntax foreign_{warnings_};
  std::vector<Mark> marks_;
};

/// At least the number of cells in all tables: each line counts as a row of the widest line of
/// dashes before it, up to an empty line.
std::size_t table_cells_bound(SourceLines lines) {
  std::size_t cells = 0;
  std::size_t columns = 0;
  while (!lines.at_end()) {
    const std::string_view line = lines.next();
    if (line.find_first_not_of(" \t") == std::string_view::npos) columns = 0;
    if (line.find_first_not_of(" \t\v\f>|:-") == std::string_view::npos)
      columns = std::max(columns, static_cast<std::size_t>(std::ranges::count(line, '|')));
    cells += columns;
  }
  return cells;
}

}  // namespace

Result<EditorNode> parse_markdown(std::string_view markdown, content::Budget budget,
                                  editors::Warnings& warnings) {
  if (markdown.starts_with("\xef\xbb\xbf")) markdown.remove_prefix(3);
  if (table_cells_bound(SourceLines(markdown)) >
      markdown.size() + editors::tuning::kMarkdownSpareCellsMax)
    return Error(Code::kTooLarge,
                 "a Markdown table has too many rows with fewer cells than its header");
  BoundedParse parse(budget.memory_max() / 2);
  SYNCLINE_TRY_ASSIGN(document, parse.run(markdown));
  return TreeBuilder(markdown, parse, budget, warnings).run(document);
}

}  // namespace syncline::adapters

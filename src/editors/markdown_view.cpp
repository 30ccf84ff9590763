#include "editors/markdown_view.hpp"

#include <algorithm>
#include <utility>

namespace syncline::editors {
namespace {

bool is_control(char c) { return static_cast<unsigned char>(c) < ' ' && c != '\t'; }

std::string on_one_line(std::string_view text) {
  std::string line(text);
  std::ranges::replace_if(line, [](char c) { return is_control(c) || c == '\t'; }, ' ');
  return line;
}

/// cmark reads past the end of a title whose last character is a backslash.
std::string view_of_title(const Value& attributes) {
  const std::string_view title = string_in(attributes, "title");
  return on_one_line(title.substr(0, title.find_last_not_of('\\') + 1));
}

/// The text of a node that is no text itself. It has no white space at its ends.
EditorNode view_of_label(std::string_view label, const std::vector<Mark>& marks) {
  const std::string line = on_one_line(label);
  const std::size_t begin = line.find_first_not_of(' ');
  if (begin == std::string::npos) return make_text("");
  return make_text(line.substr(begin, line.find_last_not_of(' ') + 1 - begin),
                   view_of_marks(marks));
}

/// Without the blocks of a definition.
EditorNode view_of_footnote(const EditorNode& node) {
  return make_node(kind_of(node), Value::object({{"label", footnote_label_of(node)}}));
}

EditorNode view_of_inline(const EditorNode& node) {
  if (kind_of(node) == NodeKind::kFootnoteReference) return view_of_footnote(node);
  if (kind_of(node) == NodeKind::kHardBreak) {
    // Milkdown keeps the soft breaks of its input as such nodes, and shows them as spaces.
    const Value* const is_soft = node.value.find("isInline");
    return is_soft != nullptr && *is_soft == Value(true) ? make_text(" ")
                                                         : make_node(NodeKind::kHardBreak);
  }
  if (kind_of(node) != NodeKind::kImage) return view_of_label(text_in_line(node), node.marks);
  const std::optional<std::string> source = safe_url(string_in(node.value, "src"), UrlUse::kImage);
  if (!source) return view_of_label(string_in(node.value, "alt"), {});
  return make_node(NodeKind::kImage,
                   Value::object({{"src", *source},
                                  {"alt", view_of_label(string_in(node.value, "alt"), {}).text},
                                  {"title", view_of_title(node.value)}}));
}

bool is_code(const EditorNode& view) {
  return !view.marks.empty() && kind_of(view.marks.back()) == MarkKind::kCode;
}

/// Adds a part for each control character, and for the white space at the ends of the rest.
void add_text_parts(const EditorNode& node, bool in_code_block, std::vector<InlinePart>& parts) {
  const EditorNode marked =
      make_text("", in_code_block ? std::vector<Mark>() : view_of_marks(node.marks));
  const auto add = [&](std::string_view text) {
    if (!text.empty()) parts.push_back({&node, text, make_text(text, marked.marks)});
  };
  const auto is_special = [in_code_block](char c) {
    return is_control(c) && !(in_code_block && c == '\n');
  };
  for (std::string_view rest = node.text; !rest.empty();) {
    if (is_special(rest[0])) {
      parts.push_back({&node, rest.substr(0, 1),
                       rest[0] == '\n' ? make_node(NodeKind::kHardBreak) : make_text("")});
      rest.remove_prefix(1);
      continue;
    }
    const std::string_view run = rest.substr(
        0, static_cast<std::size_t>(std::ranges::find_if(rest, is_special) - rest.begin()));
    rest.remove_prefix(run.size());
    const std::size_t begin = run.find_first_not_of(" \t");
    if (in_code_block || is_code(marked) || begin == std::string_view::npos) {
      add(run);
      continue;
    }
    const std::size_t end = run.find_last_not_of(" \t") + 1;
    add(run.substr(0, begin));
    add(run.substr(begin, end - begin));
    add(run.substr(end));
  }
}

bool is_break(const InlinePart& part) { return kind_of(part.view) == NodeKind::kHardBreak; }

/// Whether the view has more than white space for a part.
bool has_content(const InlinePart& part) {
  if (part.view.kind != EditorNode::Kind::kText) return !is_break(part);
  return is_code(part.view) || part.view.text.find_first_not_of(" \t") != std::string::npos;
}

/// Markdown has no white space at the end of a line or a mark, and no break at the end of a block.
void trim_white_space(std::vector<InlinePart>& parts) {
  for (auto begin = parts.begin();
       (begin = std::find_if_not(begin, parts.end(), has_content)) != parts.end();) {
    const auto end = std::find_if(begin, parts.end(), has_content);
    const bool is_inside = begin != parts.begin() && end != parts.end();
    const bool ends_line = std::any_of(begin, end, is_break);
    for (auto part = begin; part != end; ++part) {
      if (!is_inside || (ends_line && !is_break(*part))) part->view = make_text("");
      std::erase_if(part->view.marks, [&](const Mark& mark) {
        return std::ranges::count(std::prev(begin)->view.marks, mark) == 0 ||
               std::ranges::count(end->view.marks, mark) == 0;
      });
    }
    begin = end;
  }
}

EditorNode with_inline_view(EditorNode view, const EditorNode& block) {
  for (InlinePart& part : inline_parts(block)) view.append(std::move(part.view));
  return view;
}

EditorNode with_block_view(EditorNode view, const EditorNode& node) {
  for (const EditorNode& child : node.children) add_view(child, view);
  return view;
}

/// Adds the lines of all blocks in `node` to `paragraph`, with hard breaks between them.
void add_lines(const EditorNode& node, EditorNode& paragraph) {
  for (const EditorNode& block : node.children) {
    if (!has_inline_content(block)) {
      add_lines(block, paragraph);
      continue;
    }
    if (!paragraph.children.empty()) paragraph.append(make_node(NodeKind::kHardBreak));
    for (const EditorNode& child : block.children) paragraph.append(child);
  }
}

EditorNode view_of_cell(const EditorNode& cell) {
  EditorNode content;
  add_view(cell, content);
  EditorNode lines = make_node(NodeKind::kParagraph);
  add_lines(content, lines);
  EditorNode view = make_node(NodeKind::kTableCell);
  add_view(lines, view);
  return view;
}

EditorNode view_of_row(const EditorNode& row) {
  EditorNode view = make_node(NodeKind::kTableRow);
  for (const EditorNode& cell : row.children) view.children.push_back(view_of_cell(cell));
  if (row.children.empty()) view.children.push_back(view_of_cell(row));
  return view;
}

/// The column of each cell of a table. A merged cell leaves out those that it covers.
struct TableLayout {
  explicit TableLayout(const EditorNode& table) {
    constexpr int kSpanMax = 20;
    std::vector<std::size_t> free_from;  // by column: the first row that no cell from above covers
    for (const EditorNode& row : table.children) {
      const std::size_t index = columns.size();
      std::vector<std::size_t>& starts = columns.emplace_back();
      for (std::size_t i = 0, column = 0; i < std::max<std::size_t>(row.children.size(), 1); ++i) {
        while (column < free_from.size() && free_from[column] > index) ++column;
        starts.push_back(column);
        const Value& attributes = (row.children.empty() ? row : row.children[i]).value;
        const int rows = number_in(attributes, "rowspan", 1, kSpanMax, 1);
        for (int n = number_in(attributes, "colspan", 1, kSpanMax, 1); n > 0; --n, ++column) {
          if (column == free_from.size()) free_from.emplace_back();
          free_from[column] = index + static_cast<std::size_t>(rows);
        }
      }
    }
    width = free_from.size();
  }

  /// By row and cell.
  std::vector<std::vector<std::size_t>> columns;
  std::size_t width = 0;
};

/// All rows get the same width, since a reader cuts or fills them to that of the first.
EditorNode view_of_table(const EditorNode& table) {
  const TableLayout layout(table);
  EditorNode view = make_node(NodeKind::kTable);
  for (const EditorNode& row : table.children) {
    const std::vector<std::size_t>& columns = layout.columns[view.children.size()];
    std::vector<EditorNode> cells = view_of_row(row).children;
    EditorNode& line = view.children.emplace_back(make_node(NodeKind::kTableRow));
    line.children.resize(layout.width, make_node(NodeKind::kTableCell));
    for (std::size_t i = 0; i < cells.size(); ++i) line.children[columns[i]] = std::move(cells[i]);
  }
  return view;
}

/// Spends what the view and the Markdown of `node` take, if each line has `indent` bytes before it.
bool spend_on_view(const EditorNode& node, bool in_code_block, std::uint64_t indent,
                   content::Budget& budget) {
  const NodeKind kind = kind_of(node);
  content::Size size = size_of(node) + content::Size{.bytes = 2 * indent};
  if (kind == NodeKind::kTable) {
    const TableLayout layout(node);
    for (const auto& row : layout.columns) size.nodes += layout.width - row.size();
  } else if (kind == NodeKind::kText) {
    const content::Size part = size_of(node.marks) + content::Size{.nodes = 1};
    for (const char c : node.text) {
      if (c == '\n') size.bytes += indent;
      if (is_control(c) && !(in_code_block && c == '\n')) size += part;
    }
  }
  if (kind == NodeKind::kBlockquote || is_list(kind))
    indent += kind == NodeKind::kOrderedList ? std::to_string(start_of(node)).size() + 4 : 2;
  if (kind == NodeKind::kFootnoteDefinition) indent += 4;
  return budget.spend(size) && std::ranges::all_of(node.children, [&](const EditorNode& child) {
           return spend_on_view(child, kind == NodeKind::kCodeBlock, indent, budget);
         });
}

EditorNode view_of_item(const EditorNode& node, NodeKind list) {
  EditorNode item =
      list == NodeKind::kTaskList || is_task(node)
          ? make_node(NodeKind::kTaskItem, Value::object({{"checked", is_checked(node)}}))
          : make_node(NodeKind::kListItem);
  if (is_item(kind_of(node))) return with_block_view(std::move(item), node);
  add_view(node, item);
  return item;
}

void add_block_view(const EditorNode& node, EditorNode& parent) {
  const NodeKind kind = kind_of(node);
  EditorNode view = make_node(NodeKind::kParagraph);
  if (kind == NodeKind::kHeading) {
    return parent.append(
        with_inline_view(make_node(kind, Value::object({{"level", level_of(node)}})), node));
  }
  if (kind == NodeKind::kCodeBlock) {
    return parent.append(
        with_inline_view(make_node(kind, Value::object({{"language", language_of(node)}})), node));
  }
  if (kind == NodeKind::kBlockquote || kind == NodeKind::kRule) {
    return parent.append(kind == NodeKind::kRule ? make_node(kind)
                                                 : with_block_view(make_node(kind), node));
  }
  if (kind == NodeKind::kFootnoteDefinition)
    return parent.append(with_block_view(view_of_footnote(node), node));
  if (is_list(kind)) {
    view = with_block_view(make_node(kind), node);
    if (kind == NodeKind::kOrderedList) view.value.set("start", start_of(node));
  } else if (kind == NodeKind::kTable) {
    view = view_of_table(node);
  } else if (has_inline_content(node)) {
    view = with_inline_view(std::move(view), node);
  } else if (node.children.empty()) {
    view = with_inline_view(std::move(view), {.children = {node}});
  } else {
    for (const EditorNode& child : node.children) add_view(child, parent);
  }
  if (!view.children.empty()) parent.append(std::move(view));
}

}  // namespace

std::vector<Mark> view_of_marks(const std::vector<Mark>& marks) {
  std::vector<Mark> view;
  for (const MarkKind kind : kMarkdownMarks) {
    const auto mark =
        std::ranges::find_if(marks, [kind](const Mark& one) { return kind_of(one) == kind; });
    if (mark == marks.end()) continue;
    Value attributes = Value::object();
    if (kind == MarkKind::kLink) {
      const std::optional<std::string> href = safe_url(target_of(*mark), UrlUse::kLink);
      if (!href) continue;
      attributes = Value::object({{"href", *href}, {"title", view_of_title(mark->second)}});
    }
    view.emplace_back(name_of(kind).tiptap, std::move(attributes));
  }
  return view;
}

std::vector<InlinePart> inline_parts(const EditorNode& block) {
  const bool in_code_block = kind_of(block) == NodeKind::kCodeBlock;
  std::vector<InlinePart> parts;
  for (const EditorNode& child : block.children) {
    if (child.kind == EditorNode::Kind::kText)
      add_text_parts(child, in_code_block, parts);
    else
      parts.push_back(
          {&child, {}, in_code_block ? view_of_label(text_in(child), {}) : view_of_inline(child)});
  }
  if (!in_code_block) trim_white_space(parts);
  return parts;
}

void add_view(const EditorNode& node, EditorNode& parent) {
  const NodeKind place = kind_of(parent);
  if (is_list(place)) return parent.append(view_of_item(node, place));
  if (place == NodeKind::kTable) return parent.append(view_of_row(node));
  if (place == NodeKind::kTableRow) return parent.append(view_of_cell(node));
  add_block_view(node, parent);
}

bool is_simple_table(const EditorNode& table) {
  const auto is_simple_cell = [](const EditorNode& cell) {
    NodeKind last = NodeKind::kImage;
    const auto continues_line = [&last](const EditorNode& block) {
      const NodeKind before = std::exchange(last, kind_of(block));
      return last == NodeKind::kImage || (last == NodeKind::kParagraph && before != last);
    };
    return is_cell(kind_of(cell)) && number_in(cell.value, "colspan", 2, 1000, 1) == 1 &&
           number_in(cell.value, "rowspan", 2, 1000, 1) == 1 &&
           std::ranges::all_of(cell.children, continues_line);
  };
  return std::ranges::all_of(table.children, [&](const EditorNode& row) {
    return kind_of(row) == NodeKind::kTableRow && !row.children.empty() &&
           row.children.size() == table.children[0].children.size() &&
           std::ranges::all_of(row.children, is_simple_cell);
  });
}

Result<void> check_view_size(const EditorNode& tree, content::Budget budget) {
  spend_on_view(tree, false, 0, budget);
  return budget.status();
}

EditorNode markdown_view(const EditorNode& tree) { return with_block_view({}, tree); }

}  // namespace syncline::editors

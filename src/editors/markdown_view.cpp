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

EditorNode view_of_inline(const EditorNode& node) {
  if (kind_of(node) == NodeKind::kHardBreak) return make_node(NodeKind::kHardBreak);
  if (kind_of(node) != NodeKind::kImage) return view_of_label(text_in(node), node.marks);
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

/// Puts each cell into its column. A merged cell is followed by empty ones.
EditorNode view_of_table(const EditorNode& table) {
  constexpr int kSpanMax = 20;
  EditorNode view = make_node(NodeKind::kTable);
  std::vector<int> covered;  // by column: how many more rows a cell from above takes
  for (const EditorNode& row : table.children) {
    EditorNode line = make_node(NodeKind::kTableRow);
    std::vector<EditorNode> cells = view_of_row(row).children;
    for (std::size_t i = 0; i < cells.size(); ++i) {
      while (line.children.size() < covered.size() && covered[line.children.size()] > 0)
        line.children.push_back(make_node(NodeKind::kTableCell));
      const Value& attributes = (row.children.empty() ? row : row.children[i]).value;
      for (int n = number_in(attributes, "colspan", 1, kSpanMax, 1); n > 0; --n) {
        line.children.push_back(std::exchange(cells[i], make_node(NodeKind::kTableCell)));
        if (covered.size() < line.children.size()) covered.push_back(0);
        covered[line.children.size() - 1] = number_in(attributes, "rowspan", 1, kSpanMax, 1);
      }
    }
    for (int& rows : covered) rows = std::max(rows - 1, 0);
    view.children.push_back(std::move(line));
  }
  // A reader cuts all rows to the width of the first, and fills the shorter ones.
  for (EditorNode& line : view.children)
    line.children.resize(covered.size(), make_node(NodeKind::kTableCell));
  return view;
}

EditorNode view_of_item(const EditorNode& node, NodeKind list) {
  EditorNode item =
      list == NodeKind::kTaskList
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
    return is_cell(kind_of(cell)) && number_in(cell.value, "colspan", 2, 1000, 1) == 1 &&
           number_in(cell.value, "rowspan", 2, 1000, 1) == 1 && cell.children.size() <= 1 &&
           (cell.children.empty() || kind_of(cell.children[0]) == NodeKind::kParagraph);
  };
  return std::ranges::all_of(table.children, [&](const EditorNode& row) {
    return kind_of(row) == NodeKind::kTableRow && !row.children.empty() &&
           row.children.size() == table.children[0].children.size() &&
           std::ranges::all_of(row.children, is_simple_cell);
  });
}

EditorNode markdown_view(const EditorNode& tree) { return with_block_view({}, tree); }

}  // namespace syncline::editors

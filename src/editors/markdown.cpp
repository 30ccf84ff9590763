#include "editors/markdown.hpp"

#include <algorithm>

#include "editors/front_matter.hpp"
#include "editors/markdown_inline.hpp"
#include "editors/standard_nodes.hpp"

namespace syncline::editors {
namespace {

MarkdownParser installed_parser = nullptr;

/// Puts `first` before the first line of `text`, and `others` before each other line.
std::string with_prefix(std::string_view text, std::string_view first, std::string_view others) {
  std::string out;
  for (std::string_view prefix = first;; prefix = others) {
    const std::string_view line = text.substr(0, text.find('\n'));
    out.append(line.empty() ? prefix.substr(0, prefix.find_last_not_of(' ') + 1) : prefix)
        .append(line);
    if (line.size() == text.size()) return out;
    out += '\n';
    text.remove_prefix(line.size() + 1);
  }
}

std::string markdown_of_blocks(const EditorNode& parent);

/// `alternate`: uses the other marker, because two lists with the same one would be read as one.
std::string markdown_of_list(const EditorNode& list, bool alternate) {
  std::string out;
  int number = start_of(list);
  for (const EditorNode& item : list.children) {
    std::string marker = alternate ? "+ " : "- ";
    if (kind_of(list) == NodeKind::kOrderedList)
      marker = std::to_string(number++) + (alternate ? ") " : ". ");
    std::string content = markdown_of_blocks(item);
    const bool starts_with_text =
        !item.children.empty() && kind_of(item.children[0]) == NodeKind::kParagraph;
    if (kind_of(item) == NodeKind::kTaskItem) {
      const char* const gap = starts_with_text ? " " : content.empty() ? "" : "\n\n";
      content.insert(0, (is_checked(item) ? "[x]" : "[ ]") + std::string(gap));
    } else if (!item.children.empty() && is_list(kind_of(item.children[0]))) {
      // Three dashes on one line could be a rule.
      content.insert(0, "\n");
    }
    out +=
        (out.empty() ? "" : "\n") + with_prefix(content, marker, std::string(marker.size(), ' '));
  }
  return out;
}

std::string markdown_of_table(const EditorNode& table) {
  std::string out;
  for (const EditorNode& row : table.children) {
    const bool is_header = out.empty();
    out += is_header ? "|" : "\n|";
    for (const EditorNode& cell : row.children)
      out += ' ' +
             (cell.children.empty()
                  ? ""
                  : write_markdown_inline(cell.children[0], InlinePlace::kTableCell)) +
             " |";
    if (!is_header) continue;
    out += "\n|";
    for (std::size_t i = 0; i < row.children.size(); ++i) out += " --- |";
  }
  return out;
}

std::string markdown_of_block(const EditorNode& block) {
  const NodeKind kind = kind_of(block);
  if (kind == NodeKind::kRule) return "***";
  if (kind == NodeKind::kTable) return markdown_of_table(block);
  if (kind == NodeKind::kBlockquote) return with_prefix(markdown_of_blocks(block), "> ", "> ");
  if (kind == NodeKind::kFootnoteDefinition)
    return with_prefix(markdown_of_blocks(block), footnote_marker(block) + ": ", "    ");
  if (kind == NodeKind::kHeading) {
    const std::string marker = std::string(static_cast<std::size_t>(level_of(block)), '#') + ' ';
    return with_prefix(write_markdown_inline(block, InlinePlace::kHeading), marker, "");
  }
  if (kind != NodeKind::kCodeBlock) return write_markdown_inline(block, InlinePlace::kParagraph);
  const std::string code = text_in(block);
  const std::string fence = backticks_for(code, 3);
  return fence + language_of(block) + '\n' + code + (code.empty() ? "" : "\n") + fence;
}

/// Whether a list may follow a paragraph without an empty line.
bool interrupts_paragraph(const EditorNode& list) {
  const std::vector<EditorNode>& first = list.children[0].children;
  return start_of(list) == 1 && !first.empty() && !is_list(kind_of(first[0]));
}

std::string markdown_of_blocks(const EditorNode& parent) {
  std::string out;
  NodeKind last = NodeKind::kUnknown;
  bool alternate = false;
  for (const EditorNode& block : parent.children) {
    const NodeKind kind = kind_of(block);
    const bool is_tight = is_item(kind_of(parent)) && last == NodeKind::kParagraph &&
                          is_list(kind) && interrupts_paragraph(block);
    if (out.empty() && parent.text.empty() && kind == NodeKind::kCodeBlock) {
      out = write_front_matter(language_of(block), text_in(block)).value_or("");
      if (!out.empty()) continue;
    }
    if (!out.empty()) out += is_tight ? "\n" : "\n\n";
    alternate = is_list(last) &&
                (last == NodeKind::kOrderedList) == (kind == NodeKind::kOrderedList) && !alternate;
    out += is_list(kind) ? markdown_of_list(block, alternate) : markdown_of_block(block);
    last = kind;
  }
  return out;
}

}  // namespace

std::string write_markdown(const EditorNode& view) {
  const std::string blocks = markdown_of_blocks(view);
  return blocks.empty() ? blocks : blocks + '\n';
}

void install_markdown_parser(MarkdownParser parser) { installed_parser = parser; }

Result<EditorNode> read_markdown(std::string_view markdown, content::Budget budget,
                                 Warnings& warnings) {
  // These are the high bytes of most alphabets in UTF-16.
  if (std::ranges::any_of(markdown, [](unsigned char c) { return c < '\t'; }))
    return Error(Code::kMalformed,
                 "the Markdown has control characters: if it is UTF-16, save it as UTF-8 or with a "
                 "byte order mark");
  if (installed_parser == nullptr)
    return Error(Code::kMalformed, "unsupported",
                 "only a hub that the syncline command runs can parse Markdown");
  const std::optional<FrontMatter> front = find_front_matter(markdown);
  if (!front) return installed_parser(markdown, budget, warnings);
  budget.spend(content::size_of_text(front->content));
  SYNCLINE_TRY_ASSIGN(tree, installed_parser(markdown.substr(front->bytes), budget, warnings));
  EditorNode block =
      make_node(NodeKind::kCodeBlock, Value::object({{"language", front->language}}));
  block.append(make_text(front->content));
  tree.children.insert(tree.children.begin(), std::move(block));
  return std::move(tree);
}

}  // namespace syncline::editors

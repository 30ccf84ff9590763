#include "editors/standard_nodes.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace syncline::editors {
namespace {

constexpr std::array<StandardName, 19> kNodeNames{{
    {"paragraph", "paragraph", "paragraph"},
    {"heading", "heading", "heading"},
    {"codeBlock", "code_block", "code_block"},
    {"blockquote", "blockquote", "blockquote"},
    {"bulletList", "bullet_list", "bullet_list"},
    {"orderedList", "ordered_list", "ordered_list"},
    {"taskList", "", ""},
    {"listItem", "list_item", "list_item"},
    {"taskItem", "", ""},
    {"horizontalRule", "horizontal_rule", "hr"},
    {"table", "table", "table"},
    {"tableRow", "table_row", "table_row"},
    {"tableCell", "table_cell", "table_cell"},
    {"tableHeader", "table_header", "table_header"},
    {"image", "image", "image"},
    {"hardBreak", "hard_break", "hardbreak"},
    {"", "", ""},
    {"footnote_reference", "", "footnote_reference"},
    {"footnote_definition", "", "footnote_definition"},
}};

constexpr std::array<StandardName, 9> kMarkNames{{
    {"link", "link", "link"},
    {"bold", "strong", "strong"},
    {"italic", "em", "emphasis"},
    {"strike", "", "strike_through"},
    {"code", "code", "inlineCode"},
    {"underline", "", ""},
    {"subscript", "", ""},
    {"superscript", "", ""},
    {"highlight", "", ""},
}};

template <typename Kind, std::size_t Size>
Kind find_kind(const std::array<StandardName, Size>& names, std::string_view name) {
  for (std::size_t i = 0; i < Size && !name.empty(); ++i)
    if (names[i].tiptap == name || names[i].prosemirror == name || names[i].milkdown == name)
      return static_cast<Kind>(i);
  return Kind::kUnknown;
}

std::string label_of(const EditorNode& node) {
  const bool is_mention = node.text == "mention";
  for (const char* name : {"label", "text", "latex", "value", "emoji", is_mention ? "id" : "name"})
    if (const std::string_view label = string_in(node.value, name); !label.empty())
      return (is_mention ? "@" : "") + std::string(label);
  return {};
}

}  // namespace

const StandardName& name_of(NodeKind kind) { return kNodeNames.at(static_cast<std::size_t>(kind)); }
const StandardName& name_of(MarkKind kind) { return kMarkNames.at(static_cast<std::size_t>(kind)); }

template <>
NodeKind kind_named(std::string_view name) {
  return name == kHeaderRow ? NodeKind::kTableRow : find_kind<NodeKind>(kNodeNames, name);
}

template <>
MarkKind kind_named(std::string_view name) {
  return find_kind<MarkKind>(kMarkNames, name);
}

NodeKind kind_of(const EditorNode& node) {
  if (node.kind == EditorNode::Kind::kText) return NodeKind::kText;
  if (node.kind == EditorNode::Kind::kEmbed) return NodeKind::kUnknown;
  const NodeKind kind = kind_named<NodeKind>(node.text);
  return kind == NodeKind::kFootnoteReference && !node.children.empty() ? NodeKind::kUnknown : kind;
}

MarkKind kind_of(const Mark& mark) {
  if (mark.second == Value(false)) return MarkKind::kUnknown;
  // Quill has one format for both.
  if (mark.first == "script" && mark.second == "sub") return MarkKind::kSubscript;
  if (mark.first == "script" && mark.second == "super") return MarkKind::kSuperscript;
  return kind_named<MarkKind>(mark.first);
}

EditorNode make_node(NodeKind kind, Value attributes) {
  return {.text = std::string(name_of(kind).tiptap), .value = std::move(attributes)};
}

EditorNode make_text(std::string_view text, std::vector<Mark> marks) {
  return {.kind = EditorNode::Kind::kText, .text = std::string(text), .marks = std::move(marks)};
}

bool is_list(NodeKind kind) { return kind >= NodeKind::kBulletList && kind <= NodeKind::kTaskList; }
bool is_item(NodeKind kind) { return kind == NodeKind::kListItem || kind == NodeKind::kTaskItem; }
bool is_cell(NodeKind kind) {
  return kind == NodeKind::kTableCell || kind == NodeKind::kTableHeader;
}

bool is_task(const EditorNode& node) {
  const Value* const checked = node.value.find("checked");
  return kind_of(node) == NodeKind::kTaskItem ||
         (node.text == name_of(NodeKind::kListItem).milkdown && checked && checked->is_bool());
}

bool has_inline_content(const EditorNode& node) {
  if (const NodeKind kind = kind_of(node); kind != NodeKind::kUnknown)
    return kind <= NodeKind::kCodeBlock;
  return std::ranges::any_of(node.children, [](const EditorNode& child) {
    const NodeKind kind = kind_of(child);
    return kind == NodeKind::kText || kind == NodeKind::kHardBreak ||
           kind == NodeKind::kFootnoteReference;
  });
}

std::string_view string_in(const Value& attributes, std::string_view name) {
  const Value* const found = attributes.find(name);
  return found != nullptr && found->is_string() ? std::string_view(found->string()) : "";
}

int number_in(const Value& attributes, std::string_view name, int min, int max, int fallback) {
  const Value* const found = attributes.find(name);
  if (found == nullptr || !found->is_number()) return fallback;
  const double number = found->number();
  return number >= min && number <= max && number == std::floor(number) ? static_cast<int>(number)
                                                                        : fallback;
}

int level_of(const EditorNode& heading) { return number_in(heading.value, "level", 1, 6, 1); }

int start_of(const EditorNode& ordered_list) {
  // Markdown's numbers have at most nine digits, also that of the last item.
  constexpr int kStartMax = 900'000'000;
  return number_in(ordered_list.value, ordered_list.value.find("order") ? "order" : "start", 0,
                   kStartMax, 1);
}

bool is_checked(const EditorNode& task_item) {
  const Value* const checked = task_item.value.find("checked");
  return checked != nullptr && *checked == Value(true);
}

std::string language_of(const EditorNode& code_block) {
  std::string_view name = string_in(code_block.value, "language");
  if (name.empty()) name = string_in(code_block.value, "params");
  name = name.substr(0, name.find(' '));
  constexpr std::string_view kAllowed =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789+#._-";
  return std::string(name.find_first_not_of(kAllowed) == std::string_view::npos ? name : "");
}

std::string_view target_of(const Mark& link) {
  return link.second.is_string() ? std::string_view(link.second.string())
                                 : string_in(link.second, "href");
}

bool fits_footnote_label(char c) {
  return static_cast<unsigned char>(c) > ' ' && c != '[' && c != ']' && c != '\\' && c != '|';
}

std::string footnote_label_of(const EditorNode& footnote) {
  std::string label(string_in(footnote.value, "label"));
  std::ranges::replace_if(label, [](char c) { return !fits_footnote_label(c); }, '-');
  return label.empty() ? "-" : label;
}

std::string footnote_marker(const EditorNode& footnote) {
  return "[^" + footnote_label_of(footnote) + ']';
}

std::string text_in(const EditorNode& node) {
  if (node.kind == EditorNode::Kind::kText) return node.text;
  if (kind_of(node) == NodeKind::kFootnoteReference) return footnote_marker(node);
  if (node.children.empty()) return kind_of(node) == NodeKind::kUnknown ? label_of(node) : "";
  std::string text;
  for (const EditorNode& child : node.children) {
    if (!text.empty() && !has_inline_content(node)) text += ' ';
    text += text_in(child);
  }
  return text;
}

std::string text_in_line(const EditorNode& node) {
  // ProseMirror's own example keeps the note inside an inline node of this name.
  const bool is_note = node.kind == EditorNode::Kind::kElement && node.text == "footnote";
  return is_note ? '[' + text_in(node) + ']' : text_in(node);
}

content::Size size_of(const std::vector<Mark>& marks) {
  content::Size size;
  for (const auto& [name, value] : marks)
    size += content::size_of_string(name) + content::size_of(value);
  return size;
}

content::Size size_of(const EditorNode& node) {
  content::Size size = size_of(node.marks) + content::Size{.nodes = 1};
  if (node.kind == EditorNode::Kind::kText) return size + content::size_of_text(node.text);
  size += content::size_of_string(node.text) + content::size_of(node.value);
  --size.values;  // The attributes count, but not the object that holds them.
  return size;
}

std::optional<std::string> safe_url(std::string_view url, UrlUse use) {
  // Browsers ignore control characters and spaces at the ends, and tabs and line breaks anywhere.
  std::string cleaned;
  for (const char c : url)
    if (static_cast<unsigned char>(c) >= ' ' && (c != ' ' || !cleaned.empty())) cleaned += c;
  cleaned.erase(cleaned.find_last_not_of(' ') + 1);
  std::string start = cleaned.substr(0, 32);
  for (char& c : start)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  const auto starts_with = [&start](std::string_view prefix) { return start.starts_with(prefix); };
  constexpr std::array kPictures = {"data:image/png", "data:image/jpeg", "data:image/gif",
                                    "data:image/webp", "data:image/avif"};
  constexpr std::array kUnsafe = {"javascript:", "vbscript:", "data:", "file:"};
  const bool is_picture = use == UrlUse::kImage && std::ranges::any_of(kPictures, starts_with);
  if (cleaned.empty() || (std::ranges::any_of(kUnsafe, starts_with) && !is_picture))
    return std::nullopt;
  return cleaned;
}

}  // namespace syncline::editors

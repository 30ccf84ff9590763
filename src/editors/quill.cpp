#include "editors/quill.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/fnv.hpp"
#include "content/likeness.hpp"
#include "editors/standard_nodes.hpp"

namespace syncline::editors {
namespace {

using content::ContentNode;

/// The attribute of an inline node that holds the embed that it stands for.
constexpr const char* kQuillEmbed = "quill-embed";
/// The attribute of a last line that has no line break.
constexpr const char* kUnterminated = "quill-unterminated";
constexpr std::array<std::string_view, 5> kBlockFormats = {"code-block", "table", "list", "header",
                                                           "blockquote"};
constexpr int kIndentMax = 8;

/// The one format that decides a line's block, with its usual value. No name: a paragraph.
Mark block_format(const Value& formats) {
  for (const std::string_view name : kBlockFormats) {
    const Value* const value = formats.find(name);
    if (value == nullptr || *value == Value(false)) continue;
    if (name == "code-block") return {"code-block", value->is_string() ? *value : Value("plain")};
    if (name == "header") return {"header", number_in(formats, name, 1, 6, 1)};
    if (name == "blockquote") return {"blockquote", true};
    const bool is_usual =
        name == "table" || *value == "ordered" || *value == "checked" || *value == "unchecked";
    return {std::string(name), is_usual ? *value : Value("bullet")};
  }
  return {};
}

EditorNode node_of_embed(const ContentNode& embed) {
  const bool is_named = embed.value.is_object() && !embed.value.members().empty();
  const Value::Member member =
      is_named ? embed.value.members().front() : Value::Member("embed", Value());
  const bool is_image = member.first == "image" && member.second.is_string();
  EditorNode node{.text = member.first};
  if (is_image) {
    node.value = Value::object({{"src", member.second}, {"alt", string_in(embed.formats, "alt")}});
  } else {
    if (node.text.empty() || kind_of(node) != NodeKind::kUnknown) node.text = "embed";
    node.value =
        member.second.is_object() ? member.second : Value::object({{"text", member.second}});
  }
  node.value.set(kQuillEmbed, embed.value);
  if (embed.formats.is_object()) node.marks = embed.formats.members();
  return node;
}

/// Returns the last child of `parent`, after adding one if that is not of `kind`.
EditorNode& last_of_kind(EditorNode& parent, NodeKind kind) {
  if (parent.children.empty() || kind_of(parent.children.back()) != kind)
    parent.children.push_back(make_node(kind));
  return parent.children.back();
}

void add_list_line(EditorNode& tree, EditorNode line, const Value& type, int indent) {
  EditorNode* parent = &tree;
  for (; indent > 0 && !parent->children.empty() && is_list(kind_of(parent->children.back()));
       --indent)
    parent = &parent->children.back().children.back();
  const bool is_task = type == "checked" || type == "unchecked";
  const NodeKind plain = type == "ordered" ? NodeKind::kOrderedList : NodeKind::kBulletList;
  EditorNode item =
      is_task ? make_node(NodeKind::kTaskItem, Value::object({{"checked", type == "checked"}}))
              : make_node(NodeKind::kListItem);
  item.children.push_back(std::move(line));
  last_of_kind(*parent, is_task ? NodeKind::kTaskList : plain).children.push_back(std::move(item));
}

void add_table_line(EditorNode& tree, EditorNode line, const Value& row_id) {
  std::vector<EditorNode>& rows = last_of_kind(tree, NodeKind::kTable).children;
  if (rows.empty() || rows.back().value["id"] != row_id)
    rows.push_back(make_node(NodeKind::kTableRow, Value::object({{"id", row_id}})));
  rows.back().children.push_back(make_node(NodeKind::kTableCell));
  rows.back().children.back().children.push_back(std::move(line));
}

void add_code_line(EditorNode& tree, EditorNode line, const Value& language) {
  EditorNode* const last = tree.children.empty() ? nullptr : &tree.children.back();
  if (last != nullptr && kind_of(*last) == NodeKind::kCodeBlock &&
      last->value[kLineFormats] == line.value[kLineFormats]) {
    last->append(make_text("\n"));
    for (EditorNode& child : line.children) last->append(std::move(child));
    return;
  }
  line.text = name_of(NodeKind::kCodeBlock).tiptap;
  if (language != "plain") line.value.set("language", language);
  tree.children.push_back(std::move(line));
}

void add_line(EditorNode& tree, EditorNode line, const Value& formats) {
  line.value.set(kLineFormats, formats);
  const auto [name, value] = block_format(formats);
  if (name == "list")
    return add_list_line(tree, std::move(line), value,
                         number_in(formats, "indent", 0, kIndentMax, 0));
  if (name == "table") return add_table_line(tree, std::move(line), value);
  if (name == "code-block") return add_code_line(tree, std::move(line), value);
  if (name == "header") {
    line.text = name_of(NodeKind::kHeading).tiptap;
    line.value.set("level", value);
  }
  (name == "blockquote" ? last_of_kind(tree, NodeKind::kBlockquote) : tree)
      .children.push_back(std::move(line));
}

class QuillWriter {
 public:
  explicit QuillWriter(content::Budget budget) : budget_(budget) {}

  Result<ContentNode> run(const EditorNode& tree) && {
    SYNCLINE_TRY(write_blocks(tree, {}));
    if (unterminated_ && out_.children.back().formats.is_null()) {
      out_.children.back().text.pop_back();
      if (out_.children.back().text.empty()) out_.children.pop_back();
    }
    return std::move(out_);
  }

 private:
  struct Place {
    Mark format = {};
    /// Of the lists around it.
    int depth = 0;
    NodeKind list = NodeKind::kBulletList;
  };

  Result<void> write_blocks(const EditorNode& parent, const Place& outer) {
    for (const EditorNode& node : parent.children) {
      const NodeKind kind = kind_of(node);
      if (kind == NodeKind::kRule) return Error(Code::kSchema, "Quill has no horizontal rule");
      Place place = outer;
      enter(node, place);
      if (has_inline_content(node))
        write_line(node, place);
      else
        SYNCLINE_TRY(write_blocks(node, place));
    }
    return budget_.status();
  }

  void enter(const EditorNode& node, Place& place) const {
    const NodeKind kind = kind_of(node);
    if (is_list(kind)) {
      ++place.depth;
      place.list = kind;
    } else if (kind == NodeKind::kTaskItem) {
      place.format = {"list", is_checked(node) ? "checked" : "unchecked"};
    } else if (kind == NodeKind::kListItem) {
      place.format = {"list", place.list == NodeKind::kOrderedList ? "ordered" : "bullet"};
    } else if (kind == NodeKind::kBlockquote) {
      place.format = {"blockquote", true};
    } else if (kind == NodeKind::kHeading) {
      place.format = {"header", level_of(node)};
    } else if (kind == NodeKind::kCodeBlock) {
      const std::string_view language = string_in(node.value, "language");
      place.format = {"code-block", language.empty() ? "plain" : language};
    } else if (kind == NodeKind::kTableRow) {
      const Value* const id = node.value.find("id");
      place.format = {"table", id != nullptr ? *id : new_row_id(node)};
    }
  }

  /// Only adjacent rows need different IDs.
  Value new_row_id(const EditorNode& row) const {
    return "row-" +
           std::to_string(content::combine_hashes(fnv1a_64(text_in(row)), lines_) % 1'000'000'000);
  }

  static Value line_formats(const EditorNode& block, const Place& place) {
    const Value* const stored = block.value.find(kLineFormats);
    if (stored != nullptr && block_format(*stored) == place.format) return *stored;
    Value::Object formats =
        stored != nullptr && stored->is_object() ? stored->members() : Value::Object();
    std::erase_if(formats, [](const Value::Member& format) {
      return std::ranges::find(kBlockFormats, format.first) != kBlockFormats.end();
    });
    if (!place.format.first.empty()) formats.push_back(place.format);
    if (stored == nullptr && place.format.first == "list" && place.depth > 1)
      formats.emplace_back("indent", std::min(place.depth - 1, kIndentMax));
    return formats.empty() ? Value() : Value(std::move(formats));
  }

  void write_line(const EditorNode& block, const Place& place) {
    const Value formats = line_formats(block, place);
    const auto end_line = [&] {
      ++lines_;
      if (!budget_.spend(content::size_of(formats) + content::Size{.nodes = 1})) return;
      out_.append({.kind = ContentNode::Kind::kCharacters, .text = "\n", .formats = formats});
    };
    for (const EditorNode& node : block.children) {
      if (kind_of(node) == NodeKind::kHardBreak && place.format.first == "table") {
        write_text(" ", {});
      } else if (kind_of(node) == NodeKind::kHardBreak) {
        end_line();
      } else if (node.kind != EditorNode::Kind::kText) {
        write_embed(node);
      } else {
        std::string_view rest = node.text;
        for (std::size_t end = 0; (end = rest.find('\n')) != std::string_view::npos;
             rest.remove_prefix(end + 1)) {
          write_text(rest.substr(0, end), node.marks);
          end_line();
        }
        write_text(rest, node.marks);
      }
    }
    end_line();
    unterminated_ = block.value.find(kUnterminated) != nullptr;
  }

  void write_text(std::string_view text, const std::vector<Mark>& marks) {
    if (!budget_.spend(size_of(marks))) return;
    out_.append({.kind = ContentNode::Kind::kCharacters,
                 .text = std::string(text),
                 .formats = marks.empty() ? Value() : Value(marks)});
  }

  void write_embed(const EditorNode& node) {
    const Value* const stored = node.value.find(kQuillEmbed);
    ContentNode embed{.kind = ContentNode::Kind::kEmbed,
                      .value = stored != nullptr ? *stored : Value::object(),
                      .formats = node.marks};
    if (kind_of(node) == NodeKind::kImage) {
      embed.value.set("image", string_in(node.value, "src"));
      const std::string_view alt = string_in(node.value, "alt");
      if (alt != string_in(embed.formats, "alt")) embed.formats.set("alt", alt);
    }
    if (embed.formats.members().empty()) embed.formats = Value();
    out_.append(std::move(embed));
  }

  content::Budget budget_;
  ContentNode out_;
  std::size_t lines_ = 0;
  bool unterminated_ = false;
};

}  // namespace

Result<EditorNode> tree_of_quill(const ContentNode& text, content::Budget budget) {
  EditorNode tree;
  EditorNode line = make_node(NodeKind::kParagraph);
  for (const ContentNode& child : text.children) {
    if (child.kind == ContentNode::Kind::kEmbed) {
      line.append(node_of_embed(child));
      continue;
    }
    if (child.kind != ContentNode::Kind::kCharacters)
      return Error(Code::kSchema,
                   "the text embeds shared types, which Quill's does not: read it as delta");
    const std::vector<Mark> marks =
        child.formats.is_object() ? child.formats.members() : std::vector<Mark>();
    const content::Size line_size = size_of(marks) + content::Size{.nodes = 1, .values = 1};
    std::string_view rest = child.text;
    for (std::size_t end = 0; (end = rest.find('\n')) != std::string_view::npos;
         rest.remove_prefix(end + 1)) {
      if (!budget.spend(line_size)) return budget.status().error();
      line.append(make_text(rest.substr(0, end), marks));
      add_line(tree, std::exchange(line, make_node(NodeKind::kParagraph)), child.formats);
    }
    line.append(make_text(rest, marks));
  }
  if (!line.children.empty()) {
    line.value.set(kUnterminated, true);
    add_line(tree, std::move(line), {});
  }
  return tree;
}

Result<ContentNode> quill_of_tree(const EditorNode& tree, content::Budget budget) {
  return QuillWriter(budget).run(tree);
}

}  // namespace syncline::editors

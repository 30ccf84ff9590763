#include "editors/vocabulary.hpp"

#include <algorithm>
#include <utility>

#include "encoding/json.hpp"

namespace syncline::editors {
namespace {

bool is_image(const EditorNode& node) { return kind_of(node) == NodeKind::kImage; }

bool is_footnote(NodeKind kind) {
  return kind == NodeKind::kFootnoteReference || kind == NodeKind::kFootnoteDefinition;
}

bool is_blank_or_break(const EditorNode& node) {
  return kind_of(node) == NodeKind::kHardBreak ||
         (kind_of(node) == NodeKind::kText &&
          node.text.find_first_not_of(' ') == std::string::npos);
}

/// Splits each block at its images, which become blocks.
void lift_images(EditorNode& container) {
  std::vector<EditorNode> blocks;
  for (EditorNode& block : container.children) {
    if (!has_inline_content(block) || std::ranges::none_of(block.children, is_image)) {
      blocks.push_back(std::move(block));
      continue;
    }
    std::vector<EditorNode> content = std::exchange(block.children, {});
    EditorNode part = block;
    const auto end_part = [&] {
      while (!part.children.empty() && is_blank_or_break(part.children.back()))
        part.children.pop_back();
      if (!part.children.empty()) blocks.push_back(std::exchange(part, block));
    };
    for (EditorNode& node : content) {
      if (is_image(node)) {
        end_part();
        blocks.push_back(std::move(node));
      } else if (!part.children.empty() || !is_blank_or_break(node)) {
        part.children.push_back(std::move(node));
      }
    }
    end_part();
  }
  container.children = std::move(blocks);
}

/// The preset of `editor`, with all nodes that its extensions usually add.
EditorSchema with_extensions(Editor editor) {
  EditorSchema schema = EditorSchema::preset(editor);
  for (std::size_t i = 0; i < schema.nodes.size(); ++i)
    schema.nodes[i] = name_of(static_cast<NodeKind>(i)).in(editor);
  schema.nested_tasks = true;
  return schema;
}

Error schema_mismatch(const std::string& found) {
  return {
      Code::kSchema, "wrong_editor",
      "the document has " + found + ", which the stated editor lacks: correct " + kEditorOption};
}

}  // namespace

void Vocabulary::Usage::add(const EditorNode& parent) {
  const bool holds_text = has_inline_content(parent);
  for (const EditorNode& node : parent.children) {
    const NodeKind kind = kind_of(node);
    if (kind < NodeKind::kText) nodes.insert(node.text);
    if (kind == NodeKind::kImage) (holds_text ? inline_images : block_images) = true;
    if (kind == NodeKind::kListItem && is_task(node)) checked_items = true;
    if (kind == NodeKind::kListItem && node.value.find("listType")) labelled_items = true;
    if (kind == NodeKind::kFootnoteReference) references.insert(footnote_label_of(node));
    if (is_footnote(kind)) footnotes = true;
    if (kind_of(parent) == NodeKind::kTaskItem && kind != NodeKind::kParagraph) nested_tasks = true;
    for (const Mark& mark : node.marks)
      if (kind_of(mark) <= MarkKind::kCode) marks.insert(mark.first);
    add(node);
  }
}

Result<Vocabulary> Vocabulary::stated(const EditorNode& tree, EditorSchema schema) {
  Vocabulary vocabulary(Source::kCaller);
  Usage& usage = vocabulary.usage_;
  usage.add(tree);
  for (const auto* const names : {&usage.nodes, &usage.marks})
    for (const std::string& name : *names)
      if (!schema.has_name(name)) return schema_mismatch(encoding::write_json_short(name));
  if (schema.inline_images ? usage.block_images : usage.inline_images)
    return schema_mismatch(schema.inline_images ? "images as blocks" : "inline images");
  schema.nested_tasks = schema.nested_tasks || usage.nested_tasks;
  if (usage.checked_items && !schema.has(NodeKind::kTaskList)) schema.tasks_are_items = true;
  vocabulary.schema_ = std::move(schema);
  return vocabulary;
}

Vocabulary Vocabulary::inferred(const EditorNode& tree, std::string_view root) {
  using enum Editor;
  Vocabulary vocabulary(Source::kDocument);
  Usage& usage = vocabulary.usage_;
  usage.add(tree);
  // y-prosemirror's examples and Milkdown use the root "prosemirror". "default" is Tiptap's own.
  const std::array order = root == "prosemirror" ? std::array{kProseMirror, kMilkdown, kTiptap}
                                                 : std::array{kTiptap, kProseMirror, kMilkdown};
  std::vector<Editor>& candidates = vocabulary.candidates_;
  for (const Editor editor : order)
    if (vocabulary.is_written_like(editor)) candidates.push_back(editor);
  if (root == "default" && !candidates.empty() && candidates[0] == kTiptap) candidates.resize(1);

  EditorSchema& schema = vocabulary.schema_;
  schema = with_extensions(candidates.empty() ? order[0] : candidates[0]);
  for (const std::string& name : usage.nodes)
    if (name != kHeaderRow) schema.name(kind_named<NodeKind>(name)) = name;
  for (const std::string& name : usage.marks) schema.name(kind_named<MarkKind>(name)) = name;
  if (usage.inline_images || usage.block_images) schema.inline_images = usage.inline_images;
  if (usage.checked_items && !usage.nodes.contains("taskList")) schema.tasks_are_items = true;
  return vocabulary;
}

Vocabulary Vocabulary::of_quill() {
  Vocabulary vocabulary(Source::kQuill);
  vocabulary.schema_ = with_extensions(Editor::kTiptap);
  vocabulary.schema_.inline_images = true;
  vocabulary.schema_.excludes.clear();
  return vocabulary;
}

bool Vocabulary::is_written_like(Editor editor) const {
  const EditorSchema schema = with_extensions(editor);
  const auto is_known = [&schema](const std::string& name) { return schema.has_name(name); };
  return std::ranges::all_of(usage_.nodes, is_known) && std::ranges::all_of(usage_.marks, is_known);
}

bool Vocabulary::is_guess(std::string_view name) const {
  if (source_ != Source::kDocument || name == "paragraph" || usage_.nodes.contains(name) ||
      usage_.marks.contains(name))
    return false;
  return candidates_.empty() || std::ranges::any_of(candidates_, [name](Editor editor) {
           return !EditorSchema::preset(editor).has_name(name);
         });
}

bool Vocabulary::has_footnotes() const {
  // Milkdown's preset gfm adds both footnotes and tables.
  return usage_.footnotes || (is_stated() && schema_.has_name(kHeaderRow));
}

Result<std::string> Vocabulary::require(const std::string& name,
                                        const StandardName& standard) const {
  if (!name.empty()) return name;
  const std::string quoted = '"' + std::string(standard.tiptap) + '"';
  if (is_stated())
    return Error(Code::kSchema, "the stated editor has no " + quoted +
                                    ": remove that from the Markdown, or correct " + kEditorOption);
  return Error(Code::kSchema, "ProseMirror's basic schema has no " + quoted +
                                  ", and an editor deletes what it lacks: state the schema with " +
                                  kEditorOption);
}

Result<std::string> Vocabulary::name(NodeKind kind) const {
  if (is_footnote(kind)) return std::string(name_of(kind).milkdown);
  if (kind == NodeKind::kTaskItem && schema_.tasks_are_items) kind = NodeKind::kListItem;
  return require(schema_.name(kind), name_of(kind));
}

Result<Mark> Vocabulary::mark(const Mark& view) const {
  SYNCLINE_TRY_ASSIGN(type, require(schema_.name(kind_of(view)), name_of(kind_of(view))));
  const bool is_link = kind_of(view) == MarkKind::kLink;
  if (source_ == Source::kQuill)
    return Mark(std::move(type), is_link ? Value(target_of(view)) : Value(true));
  Value attributes = view.second;
  std::erase_if(attributes.members(),
                [](const Value::Member& member) { return member.second == ""; });
  return Mark(std::move(type), std::move(attributes));
}

void Vocabulary::set_attributes(EditorNode& node, const EditorNode& view,
                                const Value& old_view) const {
  for (const auto& [standard, value] : view.value.members()) {
    if (const Value* const old = old_view.find(standard); old != nullptr && *old == value) continue;
    std::string attribute = standard;
    if (standard == "start" && node.text == name_of(NodeKind::kOrderedList).prosemirror)
      attribute = "order";
    if (standard == "language" && node.text == name_of(NodeKind::kCodeBlock).prosemirror &&
        schema_.base != Editor::kMilkdown && !node.value.find("language"))
      attribute = "params";
    std::erase_if(node.value.members(),
                  [&](const Value::Member& member) { return member.first == attribute; });
    if (value != "") node.value.set(attribute, value);
  }
}

void Vocabulary::complete(EditorNode& container) const {
  const NodeKind kind = kind_of(container);
  if (!schema_.inline_images) lift_images(container);
  std::vector<EditorNode>& blocks = container.children;
  const bool needs_block = is_item(kind) || is_cell(kind) || kind == NodeKind::kBlockquote ||
                           kind == NodeKind::kFootnoteDefinition;
  // In Quill, each block of an item is a line with a bullet, but a nested list is none.
  const auto is_line = [](const EditorNode& block) { return !is_list(kind_of(block)); };
  if (source_ == Source::kQuill && is_item(kind) && !blocks.empty() &&
      (std::ranges::count_if(blocks, is_line) > 1 || !is_line(blocks[0])))
    std::erase_if(blocks, [](const EditorNode& block) {
      return kind_of(block) == NodeKind::kParagraph && block.children.empty();
    });
  const bool needs_paragraph =
      is_item(kind) && (source_ != Source::kQuill || blocks.empty() || is_list(kind_of(blocks[0])));
  if (blocks.empty() ? needs_block
                     : needs_paragraph && kind_of(blocks[0]) != NodeKind::kParagraph &&
                           kind_of(blocks[0]) != NodeKind::kUnknown)
    blocks.insert(blocks.begin(), make_node(NodeKind::kParagraph));
  number_items(container);
  if (kind != NodeKind::kTable || schema_.base != Editor::kMilkdown) return;
  for (EditorNode& row : blocks) {
    const bool is_header = &row == &blocks.front();
    row.text = is_header ? kHeaderRow : std::string_view(schema_.name(NodeKind::kTableRow));
    for (EditorNode& cell : row.children)
      cell.text = schema_.name(is_header ? NodeKind::kTableHeader : NodeKind::kTableCell);
  }
}

void Vocabulary::number_items(EditorNode& list) const {
  if (list.text != name_of(NodeKind::kOrderedList).milkdown ||
      (schema_.base != Editor::kMilkdown && !usage_.labelled_items))
    return;
  // Milkdown sets these itself only after a local edit.
  int number = start_of(list);
  for (EditorNode& item : list.children) {
    const std::string label = std::to_string(number++) + '.';
    if (kind_of(item) != NodeKind::kListItem) continue;
    item.value.set("label", label);
    item.value.set("listType", "ordered");
  }
}

}  // namespace syncline::editors

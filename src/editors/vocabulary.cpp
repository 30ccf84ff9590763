#include "editors/vocabulary.hpp"

#include <algorithm>
#include <utility>

namespace syncline::editors {

Vocabulary::Vocabulary(const EditorNode& tree, Editor guess) : editor_(guess) {
  if (guess != Editor::kQuill) learn(tree);
}

void Vocabulary::learn(const EditorNode& parent) {
  const auto note = [this](const std::string& found, const StandardName& name) {
    used_.insert(found);
    if (name.tiptap != name.prosemirror && !name.prosemirror.empty())
      editor_ = found == name.tiptap ? Editor::kTiptap : Editor::kProseMirror;
  };
  for (const EditorNode& node : parent.children) {
    const NodeKind kind = kind_of(node);
    if (kind < NodeKind::kText) note(node.text, name_of(kind));
    if (kind == NodeKind::kImage && has_inline_content(parent)) has_inline_images_ = true;
    for (const Mark& mark : node.marks)
      if (kind_of(mark) <= MarkKind::kCode) note(mark.first, name_of(kind_of(mark)));
    learn(node);
  }
}

Result<std::string> Vocabulary::choose(const StandardName& name) const {
  if (used_.contains(name.prosemirror)) return std::string(name.prosemirror);
  if (used_.contains(name.tiptap) || editor_ != Editor::kProseMirror)
    return std::string(name.tiptap);
  if (!name.prosemirror.empty()) return std::string(name.prosemirror);
  return Error(Code::kSchema,
               "ProseMirror's basic schema has no \"" + std::string(name.tiptap) +
                   "\", and an editor deletes what it lacks: write the document as prosemirror");
}

Result<std::string> Vocabulary::name(NodeKind kind) const { return choose(name_of(kind)); }

Result<Mark> Vocabulary::mark(const Mark& view) const {
  SYNCLINE_TRY_ASSIGN(type, choose(name_of(kind_of(view))));
  const bool is_link = kind_of(view) == MarkKind::kLink;
  if (editor_ == Editor::kQuill)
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
        !node.value.find("language"))
      attribute = "params";
    std::erase_if(node.value.members(),
                  [&](const Value::Member& member) { return member.first == attribute; });
    if (value != "") node.value.set(attribute, value);
  }
}

void Vocabulary::complete(EditorNode& container) const {
  const NodeKind kind = kind_of(container);
  if (editor_ == Editor::kTiptap && !has_inline_images_) lift_images(container);
  std::vector<EditorNode>& blocks = container.children;
  const bool needs_block = is_item(kind) || is_cell(kind) || kind == NodeKind::kBlockquote;
  const bool needs_paragraph = is_item(kind) && editor_ != Editor::kQuill;
  if (blocks.empty() ? needs_block
                     : needs_paragraph && kind_of(blocks[0]) != NodeKind::kParagraph &&
                           kind_of(blocks[0]) != NodeKind::kUnknown)
    blocks.insert(blocks.begin(), make_node(NodeKind::kParagraph));
}

// Tiptap's image is a block unless it is configured otherwise.
void Vocabulary::lift_images(EditorNode& container) {
  const auto is_image = [](const EditorNode& node) { return kind_of(node) == NodeKind::kImage; };
  std::vector<EditorNode> blocks;
  for (EditorNode& block : container.children) {
    if (!has_inline_content(block) || std::ranges::none_of(block.children, is_image)) {
      blocks.push_back(std::move(block));
      continue;
    }
    std::vector<EditorNode> content = std::exchange(block.children, {});
    EditorNode part = block;
    const auto end_part = [&] {
      const auto is_blank = [](const EditorNode& node) {
        return kind_of(node) == NodeKind::kText &&
               node.text.find_first_not_of(' ') == std::string::npos;
      };
      if (!std::ranges::all_of(part.children, is_blank)) blocks.push_back(part);
      part.children.clear();
    };
    for (EditorNode& node : content) {
      if (is_image(node)) end_part();
      (is_image(node) ? blocks : part.children).push_back(std::move(node));
    }
    end_part();
  }
  container.children = std::move(blocks);
}

}  // namespace syncline::editors

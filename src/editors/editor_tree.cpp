#include "editors/editor_tree.hpp"

#include <algorithm>
#include <map>

#include "base/fnv.hpp"
#include "content/errors.hpp"
#include "content/likeness.hpp"
#include "encoding/base64.hpp"
#include "encoding/members.hpp"

namespace syncline::editors {
namespace {

using content::ContentNode;
using crdt::TypeKind;

std::vector<Mark> marks_of(const Value& formats) {
  std::vector<Mark> marks;
  if (formats.is_object())
    for (const auto& [name, value] : formats.members())
      marks.emplace_back(content::mark_type(name), value);
  return marks;
}

/// The suffix that lets marks of one type overlap. The bindings remove it without checking it, so
/// it need not be their SHA-256.
std::string overlap_suffix(const Mark& mark) {
  const std::uint64_t hash = fnv1a_64(mark.second.to_json());
  Bytes bytes;
  for (int shift = 0; shift < 48; shift += 8)
    bytes.push_back(static_cast<std::uint8_t>(hash >> shift));
  return "--" + encoding::to_base64(bytes);
}

Value formats_of(std::vector<Mark> marks) {
  if (marks.empty()) return {};
  std::map<std::string, std::size_t> of_type;
  for (const Mark& mark : marks) ++of_type[mark.first];
  for (Mark& mark : marks)
    if (of_type[mark.first] > 1 || content::mark_type(mark.first) != mark.first)
      mark.first += overlap_suffix(mark);
  encoding::unite_members(marks);
  return marks;
}

Error not_an_editor_node(const Path& path, const std::string& found) {
  return content::invalid_at(path,
                             found + ", which is not part of this format; a plain read shows it");
}

Result<void> add_editor_nodes(const ContentNode& content, EditorNode& parent, Path& path);

Result<void> add_editor_element(const ContentNode& content, EditorNode& parent, Path& path) {
  if (content.text.empty()) return not_an_editor_node(path, "there is an element without a name");
  EditorNode element{.text = content.text, .marks = marks_of(content.formats)};
  for (const ContentNode& entry : content.entries) {
    if (entry.kind != ContentNode::Kind::kValue)
      return not_an_editor_node(
          path, "the attribute " + encoding::write_json_short(entry.key) + " is a shared type");
    if (!entry.value.is_undefined()) element.value.members().emplace_back(entry.key, entry.value);
  }
  SYNCLINE_TRY(add_editor_nodes(content, element, path));
  parent.append(std::move(element));
  return {};
}

Result<void> add_editor_nodes(const ContentNode& content, EditorNode& parent, Path& path) {
  const bool in_text = content.is(TypeKind::kXmlText);
  for (std::size_t i = 0; i < content.children.size(); ++i) {
    const ContentNode& child = content.children[i];
    const content::PathScope scope(path, {i});
    if (child.kind == ContentNode::Kind::kCharacters) {
      parent.append(
          {.kind = EditorNode::Kind::kText, .text = child.text, .marks = marks_of(child.formats)});
    } else if (child.kind == ContentNode::Kind::kEmbed) {
      parent.append({.kind = EditorNode::Kind::kEmbed,
                     .value = child.value,
                     .marks = marks_of(child.formats)});
    } else if (child.kind != ContentNode::Kind::kType) {
      return not_an_editor_node(path, "there is a plain value or a subdocument");
    } else if (in_text) {
      return not_an_editor_node(path, "a text embeds a shared type");
    } else if (child.is(TypeKind::kXmlElement)) {
      SYNCLINE_TRY(add_editor_element(child, parent, path));
    } else if (!child.is(TypeKind::kXmlText)) {
      return not_an_editor_node(path, "there is a shared type without a name");
    } else if (!child.entries.empty() || !child.formats.is_null()) {
      return not_an_editor_node(path, "a text has attributes");
    } else {
      SYNCLINE_TRY(add_editor_nodes(child, parent, path));
    }
  }
  return {};
}

struct StorageUse {
  bool xml_text = false;
  bool inline_text = false;
};

void find_storage_use(const ContentNode& content, StorageUse& use) {
  for (const ContentNode& child : content.children) {
    if (child.is(TypeKind::kXmlText)) {
      use.xml_text = true;
      continue;
    }
    if (child.kind != ContentNode::Kind::kType || !child.formats.is_null()) use.inline_text = true;
    find_storage_use(child, use);
  }
}

void store_children(EditorNode& tree, ContentNode& parent, TextStorage storage);

ContentNode store_element(EditorNode& node, TextStorage storage) {
  ContentNode element{.type = TypeKind::kXmlElement, .text = std::move(node.text)};
  if (storage == TextStorage::kInline) element.formats = formats_of(std::move(node.marks));
  for (auto& [name, value] : node.value.members())
    element.entries.push_back(
        {.kind = ContentNode::Kind::kValue, .value = std::move(value), .key = std::move(name)});
  store_children(node, element, storage);
  return element;
}

void store_children(EditorNode& tree, ContentNode& parent, TextStorage storage) {
  for (EditorNode& node : tree.children) {
    if (node.kind == EditorNode::Kind::kElement) {
      parent.append(store_element(node, storage));
      continue;
    }
    const bool wraps = storage == TextStorage::kXmlText;
    if (wraps && (parent.children.empty() || !parent.children.back().is(TypeKind::kXmlText)))
      parent.append({.type = TypeKind::kXmlText});
    const bool text = node.kind == EditorNode::Kind::kText;
    (wraps ? parent.children.back() : parent)
        .append({.kind = text ? ContentNode::Kind::kCharacters : ContentNode::Kind::kEmbed,
                 .text = std::move(node.text),
                 .value = text ? Value() : std::move(node.value),
                 .formats = formats_of(std::move(node.marks))});
  }
}

}  // namespace

void EditorNode::append(EditorNode child) {
  if (child.kind == Kind::kText) {
    if (child.text.empty()) return;
    if (!children.empty() && children.back().kind == Kind::kText &&
        (children.back().marks == child.marks ||
         formats_of(children.back().marks) == formats_of(child.marks))) {
      children.back().text += child.text;
      return;
    }
  }
  children.push_back(std::move(child));
}

Result<EditorNode> to_editor_tree(const content::ContentNode& content) {
  EditorNode tree;
  Path path;
  SYNCLINE_TRY(add_editor_nodes(content, tree, path));
  return tree;
}

Result<TextStorage> text_storage_of(const content::ContentNode& content) {
  StorageUse use;
  find_storage_use(content, use);
  if (use.xml_text && use.inline_text)
    return Error(Code::kSchema, "it mixes the text nodes of Yjs 13 and Yjs 14: use a Yjs client");
  return use.inline_text ? TextStorage::kInline : TextStorage::kXmlText;
}

content::ContentNode to_stored(EditorNode tree, TextStorage storage) {
  ContentNode content;
  store_children(tree, content, storage);
  return content;
}

}  // namespace syncline::editors

// EditorNode: a document as ProseMirror sees it, and how the Yjs bindings store one.
//
// y-prosemirror and Tiptap store a node as a Y.XmlElement, and each series of text nodes as one
// Y.XmlText whose formats are the marks. Yjs 14 puts the text directly into the element.
#pragma once

#include <string>
#include <vector>

#include "content/content_node.hpp"

namespace syncline::editors {

/// A mark's type, and its attributes or other value. A node may have several marks of one type.
using Mark = Value::Member;

struct EditorNode {
  enum class Kind { kElement, kText, kEmbed };

  Kind kind = Kind::kElement;
  /// An element's name, or the characters of a text.
  std::string text = {};
  /// An element's attributes as an object, or an embed.
  Value value = Value::object();
  std::vector<Mark> marks = {};
  std::vector<EditorNode> children = {};

  /// Adds a child. Drops an empty text, and joins texts with the same marks.
  void append(EditorNode child);

  friend bool operator==(const EditorNode&, const EditorNode&) = default;
};

enum class TextStorage {
  kXmlText,  ///< Yjs 13
  kInline,   ///< Yjs 14
};

/// Converts the children of `content`. Errors: kSchema for anything but elements, text and embeds.
Result<EditorNode> to_editor_tree(const content::ContentNode& content);

/// How `content` stores its text; kXmlText if it has none. Errors: kSchema if it uses both ways.
Result<TextStorage> text_storage_of(const content::ContentNode& content);

/// With kXmlText, drops the marks of elements, as the bindings do.
content::ContentNode to_stored(EditorNode tree, TextStorage storage);

}  // namespace syncline::editors

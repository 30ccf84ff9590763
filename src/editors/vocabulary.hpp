// Vocabulary: how one document names the standard nodes and marks, for those that a write adds.
//
// The hub does not know an editor's schema, and the editor deletes what its schema lacks. So new
// content follows the names that the document has already.
#pragma once

#include <set>
#include <string>

#include "editors/standard_nodes.hpp"

namespace syncline::editors {

class Vocabulary {
 public:
  enum class Editor { kTiptap, kProseMirror, kQuill };

  /// `guess` applies unless the names in `tree` show the editor.
  Vocabulary(const EditorNode& tree, Editor guess);

  /// These convert parts of a markdown_view(). Errors: kSchema if the editor has no such thing.
  Result<std::string> name(NodeKind kind) const;
  Result<Mark> mark(const Mark& view) const;
  /// Sets the attributes in which `view` differs from `old_view`.
  void set_attributes(EditorNode& node, const EditorNode& view, const Value& old_view) const;

  /// Adds what the schema requires of `container`: a paragraph in an empty one and at the start of
  /// an item, and in Tiptap blocks instead of inline images.
  void complete(EditorNode& container) const;

 private:
  void learn(const EditorNode& parent);
  Result<std::string> choose(const StandardName& name) const;
  static void lift_images(EditorNode& container);

  Editor editor_;
  std::set<std::string, std::less<>> used_;
  bool has_inline_images_ = false;
};

}  // namespace syncline::editors

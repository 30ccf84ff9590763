// EditorSchema: the part of an editor's ProseMirror schema that Markdown concerns.
// docs/guides/editors.md describes the presets and the JSON description.
#pragma once

#include <array>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "editors/standard_nodes.hpp"

namespace syncline::editors {

/// Value type.
struct EditorSchema {
  /// Tiptap's StarterKit; prosemirror-schema-basic with prosemirror-schema-list; Milkdown's
  /// commonmark and gfm presets.
  static const EditorSchema& preset(Editor editor);
  /// Reads a preset's name, or a description in JSON. Errors: kMalformed.
  static Result<EditorSchema> parse(std::string_view text);

  /// The preset that it extends. That decides the names of attributes and the shape of tables.
  Editor base = Editor::kTiptap;
  /// By NodeKind and MarkKind. Empty if the editor lacks it. Each name is one that kind_of() knows.
  std::array<std::string, static_cast<std::size_t>(NodeKind::kText)> nodes = {};
  std::array<std::string, kMarkdownMarks.size()> marks = {};
  /// The editor's own name for each of the above, where kind_of() does not know that.
  std::map<std::string, std::string, std::less<>> own_names = {};
  /// The marks that each mark excludes; "_" stands for all others.
  std::map<std::string, std::vector<std::string>, std::less<>> excludes = {};
  bool inline_images = false;
  /// Whether a task is a list item with the attribute "checked", as opposed to a node of its own.
  bool tasks_are_items = false;
  /// Whether a task may hold other blocks than paragraphs.
  bool nested_tasks = false;

  const std::string& name(NodeKind kind) const { return nodes.at(static_cast<std::size_t>(kind)); }
  const std::string& name(MarkKind kind) const { return marks.at(static_cast<std::size_t>(kind)); }
  std::string& name(NodeKind kind) { return nodes.at(static_cast<std::size_t>(kind)); }
  std::string& name(MarkKind kind) { return marks.at(static_cast<std::size_t>(kind)); }
  bool has(NodeKind kind) const { return !name(kind).empty(); }
  bool has(MarkKind kind) const { return !name(kind).empty(); }
  /// Whether one of its nodes or marks has this name.
  bool has_name(std::string_view name) const;

  /// Removes from `marks` each of Markdown's that cannot be combined with another. Other marks
  /// stay, then links, then code. Returns whether it removed any.
  bool remove_excluded(std::vector<Mark>& from) const;

  /// Replace the editor's own names in `tree` by those that kind_of() knows, and back.
  void to_known_names(EditorNode& tree) const;
  void to_own_names(EditorNode& tree) const;
};

}  // namespace syncline::editors

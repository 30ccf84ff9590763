// Vocabulary: the names and shapes that a Markdown write gives to what it adds to one document.
//
// An editor deletes what its schema lacks. So they come from the schema that the caller states.
// Without one they follow the document, and the vocabulary tells which of them are only a guess.
#pragma once

#include <set>
#include <string>

#include "editors/editor_schema.hpp"

namespace syncline::editors {

/// Ends each message that a stated schema would resolve.
inline constexpr const char* kEditorOption = "the option editor (?editor=, --editor)";

/// Value type.
class Vocabulary {
 public:
  /// Errors: kSchema if `tree` has standard nodes or marks that do not fit `schema`.
  static Result<Vocabulary> stated(const EditorNode& tree, EditorSchema schema);
  /// `root` is the name of the document's root.
  static Vocabulary inferred(const EditorNode& tree, std::string_view root);
  static Vocabulary of_quill();

  const EditorSchema& schema() const { return schema_; }
  bool is_stated() const { return source_ == Source::kCaller; }
  /// Whether the editor may lack the standard node or mark with this name.
  bool is_guess(std::string_view name) const;
  /// Whether it may allow only paragraphs in a task.
  bool nested_tasks_are_guess() const {
    return source_ == Source::kDocument && !usage_.nested_tasks;
  }

  bool has_footnotes() const;
  /// Whether the document has a reference to a footnote with this label.
  bool has_reference(std::string_view label) const { return usage_.references.contains(label); }

  /// These convert parts of a markdown_view(). Errors: kSchema if the editor has no such thing.
  Result<std::string> name(NodeKind kind) const;
  Result<Mark> mark(const Mark& view) const;
  /// Sets the attributes in which `view` differs from `old_view`.
  void set_attributes(EditorNode& node, const EditorNode& view, const Value& old_view) const;

  /// Adds what the schema requires of `container`: a paragraph in an empty one and at the start of
  /// an item, blocks instead of inline images, and Milkdown's header row and numbers.
  void complete(EditorNode& container) const;
  /// If `list` is Milkdown's numbered list, gives each item the attributes that show its number.
  void number_items(EditorNode& list) const;

 private:
  enum class Source { kCaller, kDocument, kQuill };

  /// What a document has of the standard nodes and marks.
  struct Usage {
    void add(const EditorNode& parent);

    std::set<std::string, std::less<>> nodes;
    std::set<std::string, std::less<>> marks;
    /// The labels of references to footnotes.
    std::set<std::string, std::less<>> references;
    bool footnotes = false;
    bool labelled_items = false;
    bool inline_images = false;
    bool block_images = false;
    bool checked_items = false;
    bool nested_tasks = false;
  };

  explicit Vocabulary(Source source) : source_(source) {}
  bool is_written_like(Editor editor) const;
  Result<std::string> require(const std::string& name, const StandardName& standard) const;

  Source source_;
  EditorSchema schema_;
  Usage usage_;
  /// The presets that the document may belong to.
  std::vector<Editor> candidates_;
};

}  // namespace syncline::editors

// Finds the shared type that holds an editor's document.
#pragma once

#include <string>
#include <vector>

#include "crdt/doc.hpp"
#include "editors/format.hpp"

namespace syncline::editors {

struct DocumentPlace {
  Format format = Format::kProseMirror;
  /// Empty: the only root that fits the format, else the one with the editors' usual name.
  std::string root = {};
  /// The steps of a JSON pointer to a text or XML inside the root's maps and lists.
  std::vector<std::string> path = {};
  /// For Markdown and HTML: the text of an EditorSchema. Empty: it is not known.
  std::string editor = {};
};

struct FoundDocument {
  std::string root;
  /// Names the place in messages.
  std::string label;
  /// Null if the document does not exist yet.
  crdt::SharedType* type = nullptr;
  /// The map that a missing nested document goes into; null if that is a missing root.
  crdt::SharedType* holder = nullptr;
  /// Whether it is a text, as Quill's, or an empty root with Quill's name.
  bool is_text = false;
};

enum class Purpose { kRead, kWrite };

/// Errors: kSchema if the type holds something else, or if several roots fit; kNotFound for a
/// missing path, or if no root fits. The messages name the roots.
Result<FoundDocument> find_document(const crdt::Doc& doc, const DocumentPlace& place,
                                    Purpose purpose);

}  // namespace syncline::editors

// ProseMirror's JSON, as Node.toJSON() and Tiptap's getJSON() write it.
#pragma once

#include "editors/editor_tree.hpp"

namespace syncline::editors {

/// Errors: kSchema for an embed, or a mark whose value is neither an object nor true.
Result<Value> to_prosemirror(const EditorNode& tree);

/// Drops what the bindings do not store: null attributes of nodes, and all those of the "doc" node.
/// Errors: kSchema, kTooLarge.
Result<EditorNode> from_prosemirror(const Value& json);

}  // namespace syncline::editors

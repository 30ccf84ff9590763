// The value of a Slate or Plate editor, and how slate-yjs stores it.
//
// The root and each element are a Y.XmlText. An element's properties are its attributes, its child
// elements are embedded in it, and the properties of a text node are formats.
#pragma once

#include "content/content_node.hpp"

namespace syncline::editors {

/// Returns the array of `editor.children`. Errors: kSchema for anything but elements and text.
Result<Value> to_slate(const content::ContentNode& content);

/// Drops empty text nodes, as the binding does. Errors: kSchema, kTooLarge.
Result<content::ContentNode> from_slate(const Value& json);

}  // namespace syncline::editors

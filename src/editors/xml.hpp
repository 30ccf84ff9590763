// An editor's document as an XML fragment. docs/guides/editors.md describes the format.
#pragma once

#include <string>
#include <string_view>

#include "content/budget.hpp"
#include "editors/editor_tree.hpp"

namespace syncline::editors {

/// Errors: kSchema for a name or a control character that XML does not allow.
Result<std::string> write_xml(const EditorNode& tree);

/// Reads elements, text, references, CDATA, comments and processing instructions. There are no
/// document types, so no entities can be defined. Errors name line, column and element: kMalformed,
/// kTooLarge.
Result<EditorNode> read_xml(std::string_view xml, content::Budget budget);

/// The XML in a file or a request body, which may be UTF-16 or a JSON string. Errors: kMalformed.
Result<std::string> xml_of_input(std::string_view bytes);

}  // namespace syncline::editors

// Reads and writes an editor's document in one of its formats.
#pragma once

#include "crdt/doc.hpp"
#include "editors/roots.hpp"

namespace syncline::editors {

/// Returns JSON, or a string for a textual format. Opens no root. Errors: those of find_document();
/// kSchema, with the path, for content that the format cannot express; kTooLarge.
Result<Value> read_document(const crdt::Doc& doc, const DocumentPlace& place);

/// Makes the document equal to `content`, in one transaction that changes only what differs.
/// Creates it if it is missing. Errors change nothing: those of read_document(), and kSchema or
/// kMalformed, with the path, for invalid content.
Result<void> write_document(crdt::Doc& doc, const DocumentPlace& place, const Value& content);

/// The document in a file or a request body, which may be UTF-16. REQUIRES: is_textual(format).
/// Errors: kMalformed.
Result<std::string> text_of_input(std::string_view bytes, Format format);

}  // namespace syncline::editors

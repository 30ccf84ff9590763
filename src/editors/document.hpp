// Reads and writes an editor's document in one of its formats.
#pragma once

#include "crdt/doc.hpp"
#include "editors/roots.hpp"
#include "editors/tuning.hpp"

namespace syncline::editors {

/// Returns JSON, or a string for a textual format. Opens no root. Errors: those of find_document();
/// kSchema, with the path, for content that the format cannot express; kTooLarge if it would take
/// more than `memory_max` bytes; those of check_editor().
Result<Value> read_document(const crdt::Doc& doc, const DocumentPlace& place,
                            std::uint64_t memory_max = tuning::kLocalConversionBytes);

/// Makes the document equal to `content`, in one transaction that changes only what differs.
/// Creates it if it is missing. Returns a warning for each kind of content that it could not keep
/// as given. Errors change nothing: those of read_document(), and kSchema or kMalformed, with the
/// path, for invalid content.
///
/// With a `base`, the document as the writer had read it, only the difference between that and
/// `content` is written. If that cannot be placed, the error is content::base_conflict().
Result<std::vector<std::string>> write_document(
    crdt::Doc& doc, const DocumentPlace& place, const Value& content,
    std::uint64_t memory_max = tuning::kLocalConversionBytes, const Value* base = nullptr);

/// Errors: kMalformed unless `editor` is empty, or a valid schema for a format that takes one.
Result<void> check_editor(std::optional<Format> format, std::string_view editor);

/// The document in a file or a request body, which may be UTF-16. REQUIRES: is_textual(format).
/// Errors: kMalformed.
Result<std::string> text_of_input(std::string_view bytes, Format format);

}  // namespace syncline::editors

// Makes a shared type equal to given content by changing only the parts that differ. Unchanged
// items keep their IDs, so cursors and concurrent edits in them survive.
//
// These functions never open a root, so they do not decide its kind. Each runs in one transaction,
// or joins the open one, and writes nothing if the content is already equal.
#pragma once

#include <string_view>

#include "content/likeness.hpp"
#include "crdt/doc.hpp"

namespace syncline::content {

/// Gives the type that `current` was read from the entries and children of `wanted`. REQUIRES: the
/// type has not changed since read_content(); the text and keys of `wanted` are UTF-8.
void assign(ContentNode current, ContentNode wanted, Likeness likeness);

/// Makes the root `name` of `doc` equal to that of `source`: keys, elements, text, formats, embeds,
/// XML and subdocument references, at every depth. A root that `source` lacks becomes empty.
/// If `source` is an earlier state of `doc`, no type in a sequence is edited into another one, so a
/// concurrent edit of a record cannot reach a restored record.
/// Errors, which change nothing: kTooLarge if shared types nest deeper than tuning::kNodeDepthMax.
Result<void> assign_root(Doc& doc, const Doc& source, std::string_view name);

/// The same for every root of either document.
Result<void> assign_roots(Doc& doc, const Doc& source);

}  // namespace syncline::content

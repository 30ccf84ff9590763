// Removes the pending part of an update. A Yjs document that once missed an update keeps the later
// ones as pending structs for ever: they are in its encoded state, but not in its content.
#pragma once

#include "crdt/doc.hpp"

namespace syncline::crdt {

/// Removes the structs and deletions of `update` that depend on changes that neither it nor `doc`
/// has. Applying the rest gives the content that Yjs shows for the whole update.
void drop_pending(Update& update, const Doc& doc);

/// drop_pending() for an import. Error: kConflict "gap" if no content remains, which means that the
/// update is a difference to another document.
Result<void> trim_import(Update& update, const Doc& doc);

/// What an importer is told after trim_import().
inline constexpr const char* kTrimmedWarning =
    "the document has pending changes that depend on an update it never received; they were left "
    "out, and Yjs does not show them either";

}  // namespace syncline::crdt

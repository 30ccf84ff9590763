// Removes the pending part of an update. A Yjs document that once missed an update keeps the later
// ones as pending structs for ever: they are in its encoded state, but not in its content.
#pragma once

#include "crdt/doc.hpp"

namespace syncline::crdt {

/// Removes the structs and deletions of `update` that depend on changes that neither it nor `doc`
/// has. Applying the rest gives the content that Yjs shows for the whole update.
void drop_pending(Update& update, const Doc& doc);

}  // namespace syncline::crdt

// The edits of this peer that a revocation or a fork has undone. Their entries stay in its ledger,
// without counting, until the user resumes or drops them.
#pragma once

#include "peer/object/object.hpp"
#include "syncline/changes.hpp"

namespace syncline::peer {

/// The number of such entries that have content.
std::size_t count_undone_entries(const Object& object, const PublicKey& self);

struct UndoneEdits {
  /// What they would change now.
  Changes changes;
  /// A Yjs update that brings them back.
  Bytes update;
  /// The whole object with them, as a Yjs update.
  Bytes state;
};
/// REQUIRES: all entries have their payloads.
UndoneEdits read_undone_edits(const Object& object, const Context& context);

}  // namespace syncline::peer

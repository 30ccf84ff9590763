// Finds the queued edits that would cost a plain value the parts which an earlier view had
// stripped.
//
// Such a value has one ID in all views, so only its content shows what its writer lacked.
#pragma once

#include "crdt/id_map.hpp"
#include "sync/recovery/rejected_edits.hpp"

namespace syncline::sync {

/// Rejects the edits that replace or remove a plain value which differs between `confirmed` and
/// `hub`, and those that build on them. `ids` leads to the hub's IDs, or is null if they are the
/// same.
void reject_unseen_parts(Queue& queue, const Kept& confirmed, const crdt::Doc& hub,
                         const crdt::IdMap* ids, const SharedRejection& why);

}  // namespace syncline::sync

// Finds the queued writes in records that both this client and another have moved. This client's
// move cannot be made again, but its other edits of the record can.
#pragma once

#include "base/function_ref.hpp"
#include "crdt/doc.hpp"
#include "sync/queue/kept.hpp"
#include "sync/queue/outbox.hpp"
#include "sync/recovery/overtaken_writes.hpp"

namespace syncline::sync {

/// Returns the writes in the sources of the outdated moves of `queue`, and then those in their
/// copies, with their groups marked. `is_live` tells whether the hub has a shared type of `local`.
/// The other parameters are those of find_overtaken().
Overtaken find_writes_around_moves(crdt::Doc& local, const Kept& confirmed, const Queue& queue,
                                   const UndoneEdits& undone, FunctionRef<bool(crdt::ID)> is_live,
                                   const crdt::StateVector& accepted);

}  // namespace syncline::sync

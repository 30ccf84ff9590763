// Finds the queued removals of list elements that another client has moved first. The copy of such
// an element stays in the object, so the remover must be told.
#pragma once

#include "crdt/id_map.hpp"
#include "sync/queue/kept.hpp"
#include "sync/queue/outbox.hpp"

namespace syncline::sync {

/// Returns the deleted elements of the live lists of `local` that are among `deletes`.
crdt::IdSet removed_elements(const crdt::IdSet& deletes, const crdt::Doc& local);
/// The same for the deletions of `queue`, without its moves and its rejected entries.
crdt::IdSet removed_elements(const Queue& queue, const crdt::Doc& local);

/// Returns a removal for each element that `queue` removes, and of which `hub` has only a copy.
/// `local` is the `confirmed` state with `queue`. `ids` leads to the IDs of a compacted `hub`.
Changes find_overtaken_removals(crdt::Doc& local, const Kept& confirmed, const Queue& queue,
                                crdt::Doc& hub, const crdt::IdMap* ids = nullptr);

}  // namespace syncline::sync

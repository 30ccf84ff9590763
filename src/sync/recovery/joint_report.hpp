// Divides one description of many rejected edits into their reports. Describing each edit alone
// would load the object each time.
#pragma once

#include <vector>

#include "crdt/doc.hpp"
#include "sync/queue/outbox.hpp"
#include "syncline/changes.hpp"

namespace syncline::sync {

/// Returns the `changes` of each of the `groups`, which list indexes in `queue`. A list index
/// leaves out the elements of earlier groups, as it does if the hub rejects them first. `hub` lacks
/// all these edits, and `here` has them. REQUIRES: each is Outbox::Entry::is_separable.
std::vector<Changes> divide_report(Changes changes,
                                   const std::vector<std::vector<std::size_t>>& groups,
                                   const Queue& queue, const crdt::Doc& hub, const crdt::Doc& here);

}  // namespace syncline::sync

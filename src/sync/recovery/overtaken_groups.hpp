// Divides overtaken work into reports, so that a write that cannot be resumed blocks no unrelated
// one. A report has the work in one record, and in the records that an edit has changed with it.
#pragma once

#include <vector>

#include "crdt/doc.hpp"
#include "sync/queue/outbox.hpp"
#include "syncline/changes.hpp"

namespace syncline::sync {

/// Notes its group in each of `changes`, which `queue` has made in `doc`. Rejected entries do not
/// count. If a change is in no moved or removed record, all stay together.
void mark_groups(Changes& changes, const Queue& queue, const crdt::Doc& doc);

/// Returns the marked groups, in the order of their first changes.
std::vector<Changes> split_groups(Changes changes);

}  // namespace syncline::sync

// Divides overtaken work into reports, so that a write that cannot be resumed blocks no unrelated
// one. A report has the work in one record, and in the records that an edit has changed with it.
#pragma once

#include <vector>

#include "crdt/doc.hpp"
#include "sync/recovery/edit_selection.hpp"
#include "syncline/changes.hpp"

namespace syncline::sync {

/// Notes its group in each of `changes`, which `edits` have made in `doc`.
/// If a change is in no moved or removed record, all stay together.
void mark_groups(Changes& changes, const EditSelection& edits, const crdt::Doc& doc);

/// Returns the marked groups, in the order of their first changes.
std::vector<Changes> split_groups(Changes changes);

}  // namespace syncline::sync

// Finds the queued edits that the schema forbids, so that one rebuild rejects them all.
#pragma once

#include <string>

#include "sync/queue/outbox.hpp"

namespace syncline::sync {

/// Applies the edits to a copy of `hub` one by one, and gives each that violates `schema` the
/// rejection that the hub would send. Those edits insert list elements or write members. It stops
/// where the hub's verdict could differ
/// (docs/internals/decisions/0116-cost-of-edits-and-denials.md). REQUIRES: as
/// mark_foreseen_denials(), and no rule denies an edit, since the hub would give that reason first.
void mark_foreseen_violations(Queue& queue, const crdt::Doc& hub, const Value& schema,
                              const std::string& url);

}  // namespace syncline::sync

// Finds the queued edits that the schema or rules about values forbid, so that one rebuild rejects
// them all.
#pragma once

#include <string>

#include "access/foresight.hpp"
#include "sync/queue/outbox.hpp"

namespace syncline::sync {

/// Gives each edit that a hub in the state `hub` would deny the rejection that the hub would send.
/// Those edits write only members of maps that the hub has, and no two write the same member. It
/// stops where a verdict would depend on the hub's answer to an earlier edit.
/// REQUIRES: `hub` is a whole copy, with the IDs that `queue` was made on.
void mark_foreseen_denials(Queue& queue, const crdt::Doc& hub, const access::Foresight& rules,
                           const access::Authors& authors, const std::string& url);

/// The same for the edits that set a member to a plain value that `schema` forbids.
/// REQUIRES also: no rule denies an edit, since the hub would give that reason first.
void mark_foreseen_violations(Queue& queue, const crdt::Doc& hub, const Value& schema,
                              const std::string& url);

}  // namespace syncline::sync

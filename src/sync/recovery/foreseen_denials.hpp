// Finds the queued edits that rules about values deny, so that one rebuild rejects them all.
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

}  // namespace syncline::sync

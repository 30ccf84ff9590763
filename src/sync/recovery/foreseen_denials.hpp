// Finds the queued edits that rules about values forbid, so that one rebuild rejects them all.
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

// The parts that mark_foreseen_violations() shares.

/// False for an import, and for an edit whose IDs the hub has rejected or recorded.
bool is_own_whole_edit(const Outbox::Entry& entry);
/// Whether `doc` can apply the edit, which is no undo and has no rival there.
bool can_rehearse(const Outbox::Entry& entry, const crdt::Update& update, const crdt::Doc& doc);
/// Whether `doc` shows `type` in the JSON of the root "data".
bool is_json_container(crdt::TypeView type, const crdt::Doc& doc);
void reject_as_foreseen(Outbox::Entry& entry, const Error& error, const std::string& rule = {});

}  // namespace syncline::sync

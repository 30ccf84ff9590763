// The write that gives an object the content of a past version, with that version's creators.
#pragma once

#include "room/write/write.hpp"
#include "stored/history/replay.hpp"

namespace syncline::room {

/// Whether a rule of the object or of the hub names `creator`. `policy` may be null.
bool asks_creators(const access::Rules& rules, const access::Policy* policy);

/// Restores the paths `only`, as HistoryQuery has them. Writes under `client` or the next unused
/// ID. Applies the access rules, does not change the document, and is safe on a worker. If
/// `by_creator`, no value is edited into that of another creator.
Result<Write> write_of_revert(const stored::PastState& target, const access::Selection& only,
                              crdt::ClientId client, const Writer& writer,
                              const stored::ObjectState& state, bool by_creator);

}  // namespace syncline::room

// The write that gives an object the content of a past version, with that version's creators.
#pragma once

#include "room/history/replay.hpp"
#include "room/write/write.hpp"

namespace syncline::room {

/// Writes under `client` or the next unused ID. Applies the access rules, does not change the
/// document, and is safe on a worker.
Result<Write> write_of_revert(const PastState& target, crdt::ClientId client, const Writer& writer,
                              const ObjectState& state);

}  // namespace syncline::room

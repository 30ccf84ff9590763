// What a peer keeps of an object after it has lost rights: its rejected edits, and its last copy.
#pragma once

#include <optional>
#include <string>

#include "commands.hpp"
#include "syncline/client.hpp"

namespace syncline::command {

/// `syncline rejected` for a peer:// object.
int run_for_peer(const Rejected& arguments);

/// Returns the local peer's copy as a Yjs update if the peer was removed from the object.
std::optional<Bytes> copy_after_removal(Client& hub, const std::string& url);
/// Reads `place` from such a copy. Throws Error.
Value read_copy(const Bytes& copy, const bus::Place& place);

}  // namespace syncline::command

// The result of the command `status`.
#pragma once

#include "peer/parts.hpp"

namespace syncline::peer {

/// Whether the status lists the object.
bool has_status(const Object& object);
Value describe_peer(const Parts& peer);

}  // namespace syncline::peer

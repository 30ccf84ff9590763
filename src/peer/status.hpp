// The result of the command `status`.
#pragma once

#include "peer/parts.hpp"

namespace syncline::peer {

Value describe_peer(const Parts& peer);

}  // namespace syncline::peer

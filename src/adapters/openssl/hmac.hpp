// HMAC-SHA256 for signatures, and SHA-256 for the IDs of attached files.
#pragma once

#include "base/bytes.hpp"

namespace syncline::adapters {

/// Thread: any.
Bytes hmac_sha256(ByteView key, ByteView message);
Bytes sha256(ByteView message);

}  // namespace syncline::adapters

// Shrinks an update by dropping the content that it both writes and deletes.
#pragma once

#include "base/bytes.hpp"

namespace syncline::crdt {

/// Returns a v1 update with the same effect as `update`, in which the structs that it deletes are
/// tombstones, joined where they are consecutive. REQUIRES: this process encoded `update`.
Bytes squash_update_v1(ByteView update);

}  // namespace syncline::crdt

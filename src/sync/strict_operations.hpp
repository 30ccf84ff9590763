// Applies the option `strict_lists` to the operations of an edit, before they are sent.
#pragma once

#include <span>

#include "base/result.hpp"
#include "bus/message.hpp"

namespace syncline::sync {

/// Fails for a `move` from one index to another, and for a `set` that reorders its base or the
/// value that the operation before it tests. Only the hub knows what any other `set` changes.
Result<void> check_strict_lists(std::span<const bus::EditOp> ops);

}  // namespace syncline::sync

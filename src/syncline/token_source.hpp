// Connects a program's token function to the link.
#pragma once

#include "sync/link.hpp"
#include "syncline/runtime.hpp"

namespace syncline {

/// Returns a source that calls `async_token`, or else `new_token`, in a task of its own and without
/// the syncer's lock. It is empty if the options have neither.
sync::TokenSource token_source(Runtime& runtime, const SyncerOptions& options);

}  // namespace syncline

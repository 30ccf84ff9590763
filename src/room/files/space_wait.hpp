// Lets an upload wait for the space of files that are being erased, by any thread or hub.
// See docs/internals/decisions/0111-space-for-files.md.
#pragma once

#include <functional>

#include "base/callback_scope.hpp"
#include "room/services.hpp"

namespace syncline::room {

bool lacks_space(const Result<void>& checked);

/// Repeats `check` while it lacks space and the storage's free space grows. Then calls `done` with
/// its result, in the same turn of the room. Cancelling `scope` ends the wait.
void await_space(const RoomServices& room, CallbackScope& scope,
                 std::function<Result<void>()> check,
                 std::function<void(const Result<void>&)> done);

}  // namespace syncline::room

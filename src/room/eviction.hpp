// Lets work wait until the hub has unloaded the idle rooms that take the memory it needs.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "room/ports.hpp"

namespace syncline::room {

/// Calls `next` when idle rooms no longer stand in the way of `bytes`; usually at once. `timer`
/// holds the wait, and is empty when `next` is called after one. The limit of the tenant of `url`
/// counts too; `url` may be empty.
void after_eviction(const Ports& ports, std::string_view url, std::uint64_t bytes, Handle& timer,
                    std::function<void()> next);

}  // namespace syncline::room

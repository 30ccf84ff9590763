// A live list for the C API, whose caller does not wait for the first page.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "syncline/syncer.hpp"

namespace syncline {

/// Calls `observer`, as a callback of the syncer, with each state of the list and why it does not
/// follow the hub, until the handle ends. Throws kMalformed for invalid options.
Handle follow_list(Syncer& syncer, const std::string& glob, const WatchListOptions& options,
                   std::function<void(const ListResult&, const std::optional<Error>&)> observer);

}  // namespace syncline

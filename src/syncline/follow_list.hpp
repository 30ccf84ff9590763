// A live list for the C API, whose caller does not wait for the first page.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "syncline/syncer.hpp"

namespace syncline {

/// As LiveList has them.
struct detail::ListState {
  ListResult result;
  std::optional<Error> error;
  bool confirmed = false;
  std::size_t kept = 0;
};

/// Calls `observer`, as a callback of the syncer, with each state of the list, until the handle
/// ends. A wipe calls it with an empty list, on the thread that wipes. Throws kMalformed for
/// invalid options.
Handle follow_list(Syncer& syncer, const std::string& glob, const WatchListOptions& options,
                   std::function<void(const detail::ListState&)> observer);

}  // namespace syncline

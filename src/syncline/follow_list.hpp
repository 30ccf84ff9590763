// A live list for the C API, whose caller does not wait for the first page.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "syncline/syncer.hpp"

namespace syncline {

/// As LiveList has them.
struct detail::ListState {
  const ListResult& result;
  const std::optional<Error>& error;
  bool confirmed = false;
  bool complete = false;
  std::size_t kept = 0;
  /// Returns the steps since the last state.
  std::function<std::vector<EntryChange>()> steps;
};

/// Calls `observer`, as a callback of the syncer, with each state of the list, until the handle
/// ends. A wipe calls it with an empty list, on the thread that wipes. Throws kMalformed for
/// invalid options.
Handle follow_list(Syncer& syncer, const std::string& glob, const WatchListOptions& options,
                   std::function<void(const detail::ListState&)> observer);

}  // namespace syncline

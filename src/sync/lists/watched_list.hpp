// WatchedList: what one live list shows. It can outlive its syncer.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "base/result.hpp"
#include "syncline/handle.hpp"
#include "syncline/list_result.hpp"

namespace syncline::sync {

using Resized = std::function<void(const Result<void>&)>;

/// Thread: its syncer's executor.
struct WatchedList {
  /// Returns the steps that turn an empty list into this one.
  std::vector<EntryChange> additions() const;
  /// Drops all that it shows. `steps` then removes the entries.
  void wipe();

  ListResult result;
  /// The steps of the last change.
  std::vector<EntryChange> steps;
  /// As LiveList has them.
  std::size_t kept = 0;
  bool is_confirmed = false;
  bool is_complete = false;
  std::optional<Error> error;
  /// Called after each change. May be null.
  std::function<void()> on_change;
  /// Resetting it closes the list.
  Handle watching;
  /// Calls back in a later turn. REQUIRES: `watching` is set.
  std::function<void(std::uint64_t limit, const Resized& done)> set_limit;
  /// Deletes the list, which is closed, from the data file.
  std::function<void(const Resized& done)> forget;
};

}  // namespace syncline::sync

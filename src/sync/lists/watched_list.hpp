// WatchedList: what one live list shows. It can outlive its syncer.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "base/executor.hpp"
#include "query/query.hpp"
#include "sync/lists/hub_page.hpp"

namespace syncline::sync {

class LocalList;

Error closed_list_error();

using Resized = std::function<void(const Result<void>&)>;

/// Thread: its syncer's executor.
struct WatchedList {
  struct Shown {
    /// The entries are in their order.
    ListResult result;
    /// The number of entries whose stored copy is current.
    std::size_t kept = 0;
  };

  /// The result is valid until the next change.
  const Shown& shown() const;
  const ListResult& result() const { return shown().result; }

  query::Query query;
  /// Whether `query` sorts it. A plain list has its entries with errors among the others.
  bool is_ranked = false;
  std::uint64_t limit = 0;
  std::shared_ptr<HubPage> page = std::make_shared<HubPage>();
  /// Null unless it is local first, and open.
  const LocalList* local = nullptr;
  /// Whether it follows the host now, and why not. A stored page has neither at first.
  bool is_confirmed = false;
  std::optional<Error> error;
  /// The last result of shown(), until a change.
  mutable std::optional<Shown> cached;
  /// Called after each change. May be null.
  std::function<void()> on_change;
  /// Resetting it closes the list.
  Handle watching;
  /// Calls back in a later turn. REQUIRES: `watching` is set.
  std::function<void(std::uint64_t limit, const Resized& done)> set_limit;
  /// Closes the list, and deletes it from the data file.
  std::function<void(const Resized& done)> forget;
};

}  // namespace syncline::sync

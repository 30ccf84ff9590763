// LiveList: a page of the objects that match a glob, which the hub keeps current.
//
//     auto boards = syncer.watch_list("comm://example.org/boards/*", {.only = {"/title"}}).get();
//     auto watching = boards.observe([](const std::vector<syncline::ListEntry>& entries) { ... });
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "syncline/callback.hpp"
#include "syncline/error.hpp"
#include "syncline/handle.hpp"
#include "syncline/list_result.hpp"
#include "syncline/pending.hpp"

namespace syncline {

/// Copies share one list, which closes with the last of them. Thread: any.
class LiveList {
 public:
  /// In the list's order, or else that of their URLs. Offline and after close(), these are the last
  /// known ones.
  std::vector<ListEntry> entries() const;
  /// Whether more objects follow the page.
  bool more() const;
  /// The number of all matches, if the option `count` is set.
  std::optional<std::uint64_t> total() const;
  /// Why the list does not follow the hub now, if it does not. Unless it is closed, it catches up
  /// when it can.
  std::optional<Error> error() const;

  /// Whether it follows the hub now. A list that has opened from the data file does not at first.
  bool confirmed() const;
  /// Whether it shows all matches of its page: it is confirmed, or a kept list has every object
  /// that it could match.
  bool complete() const;
  /// With the option `keep`: the number of entries whose stored copy is current.
  std::size_t kept() const;

  /// Resizes the page, and transfers only the difference. Errors: kMalformed; kUnavailable if the
  /// list is closed. After kTimeout, the limit takes effect with the next connection.
  Pending<Unit> set_limit(std::uint64_t limit) const;
  /// Calls `observer`, as a callback of the syncer, after one of the above has changed.
  Handle observe(Callback<void(const std::vector<ListEntry>&)> observer) const;
  /// Calls `observer` with the steps of each change of the entries, before those of observe().
  /// Apply them in order. The first call, in a later turn, adds all entries.
  Handle observe_diff(Callback<void(const std::vector<EntryChange>&)> observer) const;
  /// Stops following the hub. No observer is called afterwards.
  void close() const;
  /// Closes the list, and deletes it from the data file, with the copies that only it has kept.
  Pending<Unit> forget() const;

 private:
  friend class Syncer;
  class State;
  explicit LiveList(std::shared_ptr<State> state) : state_(std::move(state)) {}
  std::shared_ptr<State> state_;
};

}  // namespace syncline

// LiveList: a page of the objects that match a glob, which the hub keeps current.
//
//     auto boards = syncer.watch_list("comm://example.org/boards/*", {.only = {"/title"}}).get();
//     auto watching = boards.observe([](const std::vector<syncline::ListEntry>& entries) { ... });
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "syncline/callback.hpp"
#include "syncline/error.hpp"
#include "syncline/handle.hpp"
#include "syncline/value.hpp"

namespace syncline {

struct WatchListOptions {
  /// The paths that each entry's value has, such as "/title".
  std::vector<std::string> only{};
  /// The page begins behind this URL.
  std::string after{};
  /// The most entries of the page, from 1 to 1,000.
  std::uint64_t limit = 1000;
};

struct ListEntry {
  std::string url{};
  /// The members `owner`, `access`, `durable` and `created_ms`.
  Value about{};
  /// An object with the selected paths that the caller may read.
  Value value{};
  /// Why `value` is empty: it is too large, or the hub cannot read the object.
  std::optional<Error> error{};
};

/// Copies share one list, which closes with the last of them. Thread: any.
class LiveList {
 public:
  /// In the order of their URLs. Offline and after close(), these are the last known ones.
  std::vector<ListEntry> entries() const;
  /// Whether more objects follow the page.
  bool more() const;
  /// Why the list does not follow the hub now, if it does not. Unless it is closed, it catches up
  /// when it can.
  std::optional<Error> error() const;

  /// Calls `observer`, as a callback of the syncer, after entries(), more() or error() has changed.
  Handle observe(Callback<void(const std::vector<ListEntry>&)> observer) const;
  /// Stops following the hub. No observer is called afterwards.
  void close() const;

 private:
  friend class Syncer;
  class State;
  explicit LiveList(std::shared_ptr<State> state) : state_(std::move(state)) {}
  std::shared_ptr<State> state_;
};

}  // namespace syncline

// WatchedLists: a syncer's live lists. It applies the host's changes to them, and asks for each
// again on a new connection.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/callback_scope.hpp"
#include "sync/requests.hpp"
#include "syncline/live_list.hpp"

namespace syncline::sync {

struct WatchedList {
  /// By URL.
  std::map<std::string, ListEntry> entries;
  bool more = false;
  /// Why it does not follow the host now.
  std::optional<Error> error;
  /// Called after each change of the fields above. May be null.
  std::function<void()> on_change;
  /// Resetting it closes the list.
  Handle watching;
};

/// Identity. Thread: its executor.
class WatchedLists {
 public:
  using Opened = std::function<void(Result<std::shared_ptr<WatchedList>>)>;
  struct Link {
    std::function<void(bus::Body, Repeat, Requests::Done)> request;
    /// Drops the message while there is no connection.
    std::function<void(const bus::Body&)> send;
  };

  WatchedLists(Executor& executor, Link link) : executor_(executor), link_(std::move(link)) {}

  /// Calls `done` with the first page. Errors: the host's.
  void open(const std::string& glob, const WatchListOptions& options, Opened done);

  void on_up();
  void on_down(const Error& why);
  /// Returns false unless `body` is for a list.
  bool receive(const bus::Body& body);
  /// Ends all lists, and calls none of them back.
  void close(const Error& why);

 private:
  struct Open {
    bus::WatchList request;
    std::weak_ptr<WatchedList> list;
    Handle retry = {};
  };

  void reopen(std::uint64_t number);
  void apply(const bus::ListChanged& change);
  void fail(std::uint64_t number, const Error& why);

  Executor& executor_;
  const Link link_;
  std::map<std::uint64_t, Open> open_;
  std::uint64_t last_list_ = 0;
  bool is_up_ = false;
  CallbackScope scope_;
};

}  // namespace syncline::sync

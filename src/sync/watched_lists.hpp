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
#include "query/query.hpp"
#include "sync/requests.hpp"
#include "syncline/list_result.hpp"

namespace syncline::sync {

Error closed_list_error();

using Resized = std::function<void(const Result<void>&)>;

struct WatchedList {
  /// Returns the entries in their order.
  ListResult result() const;

  query::Query query;
  /// Whether `query` sorts it. A plain list has its entries with errors among the others.
  bool is_ranked = false;
  /// By URL.
  std::map<std::string, ListEntry> entries;
  bool more = false;
  std::optional<std::uint64_t> total;
  /// Why it does not follow the host now.
  std::optional<Error> error;
  /// Called after each change of the fields above. May be null.
  std::function<void()> on_change;
  /// Resetting it closes the list.
  Handle watching;
  /// Calls back in a later turn. REQUIRES: `watching` is set.
  std::function<void(std::uint64_t limit, const Resized& done)> set_limit;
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

  /// Calls `done` with the first page. Errors: kMalformed, and the host's.
  void open(const std::string& glob, const WatchListOptions& options, Opened done);
  /// The same for a list that ends with that page.
  void read(const std::string& glob, const WatchListOptions& options,
            std::function<void(Result<ListResult>)> done);
  /// Returns an empty list at once, which changes with its first page or error. Error: kMalformed.
  Result<std::shared_ptr<WatchedList>> follow(const std::string& glob,
                                              const WatchListOptions& options);

  void on_up();
  void on_down(const Error& why);
  /// Returns false unless `body` is for a list.
  bool receive(const bus::Body& body);
  /// Ends all lists, and calls none of them back.
  void close(const Error& why);

 private:
  struct Open {
    std::string glob;
    WatchListOptions options;
    std::weak_ptr<WatchedList> list = {};
    Handle retry = {};
  };

  static Result<std::shared_ptr<WatchedList>> make_list(const WatchListOptions& options);
  static void apply(const bus::ListChanged& change, WatchedList& list);
  /// Returns null if the list is closed.
  std::shared_ptr<WatchedList> find(std::uint64_t number) const;
  void add(std::uint64_t number, Open open, const std::shared_ptr<WatchedList>& list);
  /// `flag`: as for watch_request(). With one, the list is not followed.
  void ask_first_page(const std::string& glob, const WatchListOptions& options, const char* flag,
                      Opened done);
  /// Applies the answer to the open list.
  void ask_page(const bus::WatchList& request, Repeat repeat, Resized done);
  void set_limit(std::uint64_t number, std::uint64_t limit, const Resized& done);
  void reopen(std::uint64_t number);
  void fail(std::uint64_t number, const Error& why);

  Executor& executor_;
  const Link link_;
  std::map<std::uint64_t, Open> open_;
  std::uint64_t last_list_ = 0;
  bool is_up_ = false;
  /// Why the last connection or attempt has ended.
  std::optional<Error> down_;
  CallbackScope scope_;
};

}  // namespace syncline::sync

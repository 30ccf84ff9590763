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
#include "sync/lists/local_list.hpp"
#include "sync/lists/watched_list.hpp"
#include "sync/requests.hpp"

namespace syncline::sync {

/// Identity. Thread: its executor.
class WatchedLists {
 public:
  using Opened = std::function<void(Result<std::shared_ptr<WatchedList>>)>;

  /// `work` must outlive it.
  WatchedLists(Executor& executor, LocalWork& work) : executor_(executor), work_(work) {}

  /// Calls `done` with the first page. Errors: kMalformed, and the host's.
  void open(const std::string& glob, const WatchListOptions& options, Opened done);
  /// The same for a list that ends with that page.
  void read(const std::string& glob, const WatchListOptions& options,
            std::function<void(Result<ListResult>)> done);
  /// Returns an empty list at once, which changes with its first page or error. Error: kMalformed.
  Result<std::shared_ptr<WatchedList>> follow(const std::string& glob,
                                              const WatchListOptions& options);
  /// Deletes a stored list, unless it is open, with the copies that only it has kept.
  void forget(const std::string& glob, const WatchListOptions& options, Finished done);

  void on_up();
  void on_down(const Error& why);
  /// Returns false unless `body` is for a list.
  bool receive(const bus::Body& body);
  /// Ends all lists, and calls none of their observers.
  void close(const Error& why);

 private:
  struct Open {
    std::string glob;
    WatchListOptions options;
    std::weak_ptr<WatchedList> list = {};
    /// Null if the host is in this process.
    std::unique_ptr<LocalList> local = {};
    /// Whether it is asked for again after a failure, and on each connection.
    bool is_started = false;
    /// Set while a caller waits for the first page, which holds the list meanwhile.
    Finished first = {};
    Handle retry = {};
  };

  static Result<std::shared_ptr<WatchedList>> make_list(const WatchListOptions& options);
  /// These two return null if the list is closed.
  Open* find_open(std::uint64_t number);
  std::shared_ptr<WatchedList> find(std::uint64_t number);
  /// Adds a list under the number `last_list_`.
  Result<std::shared_ptr<WatchedList>> add(const std::string& glob, WatchListOptions options);
  void unwatch(std::uint64_t number);
  /// Reads what the device has of the list, and then starts it.
  void load(std::uint64_t number);
  void start(std::uint64_t number);
  void start_without_page(std::uint64_t number);
  /// Applies the answer to the open list.
  void ask_page(std::uint64_t number, Repeat repeat, bool resizes, Resized done);
  void set_limit(std::uint64_t number, std::uint64_t limit, const Resized& done);
  void apply(std::uint64_t number, const bus::ListChanged& change, const HubPage::Rows& had = {});
  void show(std::uint64_t number);
  void reopen(std::uint64_t number);
  void fail(std::uint64_t number, const Error& why);

  Executor& executor_;
  LocalWork& work_;
  std::map<std::uint64_t, Open> open_;
  std::uint64_t last_list_ = 0;
  bool is_up_ = false;
  /// Why the last connection or attempt has ended.
  std::optional<Error> down_;
  CallbackScope scope_;
};

}  // namespace syncline::sync

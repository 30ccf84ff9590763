// WatchedLists: a syncer's lists. It opens and reads them, and brings all of them up to date in the
// same turn.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <string>

#include "sync/lists/list_sources.hpp"
#include "sync/offline/local_work.hpp"

namespace syncline::sync {

/// Identity. Thread: its executor.
class WatchedLists {
 public:
  using Opened = std::function<void(Result<std::shared_ptr<WatchedList>>)>;

  /// `work` must outlive it.
  WatchedLists(Executor& executor, LocalWork& work);

  /// Calls `done` with the first page. Errors: kMalformed, and the host's.
  void open(const std::string& glob, const WatchListOptions& options, Opened done);
  /// The same for a list that ends with that page. Offline, it answers only a covered query.
  void read(const std::string& glob, const WatchListOptions& options, Done<ListResult> done);
  /// Returns an empty list at once, which changes with its first page or error. Error: kMalformed.
  Result<std::shared_ptr<WatchedList>> follow(const std::string& glob,
                                              const WatchListOptions& options);
  /// Deletes a stored list, unless it is open, with the copies that only it has kept.
  void forget(const std::string& glob, const WatchListOptions& options, Finished done);

  ListSources& sources() { return sources_; }
  /// Ends all lists, and calls none of their observers.
  void close(const Error& why);

 private:
  struct Open {
    Open(ListSelector selector, Rows& rows, const std::shared_ptr<WatchedList>& shown)
        : list(shown),
          view(std::move(selector), rows, *shown),
          selecting(rows.add_selector(view.selector())) {}

    std::weak_ptr<WatchedList> list;
    ListView view;
    Handle selecting;
    /// Set while a caller waits for the first page, which holds the list meanwhile.
    Finished first = {};
    Handle probe = {};
  };
  /// It is called after each update, until it returns true.
  using Wait = std::function<bool()>;

  Result<ListSelector> parse(const std::string& glob, const WatchListOptions& options) const;
  /// Adds a list under the number `last_list_`.
  Result<std::shared_ptr<WatchedList>> add(const std::string& glob,
                                           const WatchListOptions& options);
  /// Returns null if the list is closed.
  Open* find(std::uint64_t number);
  void prepare(std::uint64_t number);
  /// Finds a dead connection while the list waits for its first page.
  void probe_later(Open& open);
  /// Whether the view has the hub's page, or may show what the device knows in its place.
  bool can_start(const Open& open);
  void set_limit(std::uint64_t number, std::uint64_t limit, const Resized& done);
  void unwatch(std::uint64_t number);
  void update_soon();
  void update();
  void wait(Wait until);

  void read_at_hub(ListSelector selector, Done<ListResult> done);
  /// Calls back when the device's copies have all that the hub's entries show.
  void catch_up_with(const std::vector<HubEntry>& entries, const Paths& paths, Finished done);

  Executor& executor_;
  LocalWork& work_;
  const LocalPorts& ports_;
  Rows& rows_;
  Fetcher fetcher_;
  ListSources sources_;
  std::map<std::uint64_t, Open> open_;
  std::uint64_t last_list_ = 0;
  std::list<Wait> waits_;
  bool is_update_posted_ = false;
  CallbackScope scope_;
};

}  // namespace syncline::sync

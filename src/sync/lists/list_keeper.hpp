// ListKeeper: brings the copies of one list's entries up to date, and for a kept list stores those
// that are missing.
#pragma once

#include <map>
#include <set>
#include <string>

#include "sync/lists/fetcher.hpp"
#include "sync/lists/hub_list.hpp"

namespace syncline::sync {

/// Identity. Thread: its syncer's executor.
class ListKeeper {
 public:
  /// All must outlive it.
  ListKeeper(Executor& executor, const HubList& list, Rows& rows, Fetcher& fetcher)
      : executor_(executor), list_(list), rows_(rows), fetcher_(fetcher) {}

  /// Takes the rows that have changed, and fetches what they lack.
  void update(const std::set<std::string>& urls);
  void retry_failed();

  /// Whether the list follows the hub, and its copies have caught up since it began to.
  bool is_confirmed() const { return is_confirmed_; }
  bool is_catching_up() const { return list_.is_following() && !behind_.empty(); }
  bool lacks_copies() const { return !missing_.empty() || has_failures(); }
  bool has_failures() const { return !failures_.empty(); }
  /// Whether the entry lacks a copy that is current and stored.
  bool is_due(const std::string& url) const;
  /// Returns why the last fetch of an object has failed, or null.
  const Error* failure_of(const std::string& url) const;

 private:
  void classify(const std::string& url);
  void fetch_next();
  void fetched(const std::string& url, const std::string& state, const Result<void>& result);
  /// Changes when the hub or a fetch has news of the object.
  std::string state_of(const std::string& url) const;

  Executor& executor_;
  const HubList& list_;
  Rows& rows_;
  Fetcher& fetcher_;
  /// The entries whose copies are behind, and those that lack a whole one, unless they have failed.
  std::set<std::string> behind_;
  std::set<std::string> missing_;
  std::map<std::string, Error> failures_;
  std::set<std::string> fetching_;
  bool is_confirmed_ = false;
  Handle retry_;
  CallbackScope scope_;
};

}  // namespace syncline::sync

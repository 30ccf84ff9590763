// ListKeeper: keeps a current copy of each entry of one list.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>

#include "sync/lists/hub_page.hpp"
#include "sync/lists/local_copies.hpp"

namespace syncline::sync {

/// Identity. Thread: its syncer's executor.
class ListKeeper {
 public:
  /// `page` must outlive it. `on_progress` may destroy it.
  ListKeeper(const LocalPorts& ports, LocalCopies& copies, const HubPage& page,
             std::function<void()> on_progress)
      : ports_(ports), copies_(copies), page_(page), on_progress_(std::move(on_progress)) {}

  /// Fetches what is not current, until pause().
  void update();
  void pause();

  /// An entry that the hub lacks is one of the device's own.
  bool is_kept(const std::string& url) const;
  /// Returns why the last fetch of an object has failed, or null.
  const Error* error(const std::string& url) const;

 private:
  bool is_subscribed(const std::string& url) const;
  bool is_noted(const ListEntry& entry) const;
  void note(const ListEntry& entry);
  void fetched(const ListEntry& entry, const Result<void>& result);

  const LocalPorts& ports_;
  LocalCopies& copies_;
  const HubPage& page_;
  const std::function<void()> on_progress_;
  std::map<std::string, Error> errors_;
  /// When each object was last fetched.
  std::map<std::string, Duration> fetch_times_;
  std::size_t open_fetches_ = 0;
  bool is_active_ = false;
  Handle timer_;
  CallbackScope scope_;
};

}  // namespace syncline::sync

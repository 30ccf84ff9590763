// LocalList: what a local-first list has besides the hub's page: its stored page, the device's
// copies over it, and the copies that it keeps.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sync/lists/list_keeper.hpp"
#include "sync/lists/list_overlay.hpp"
#include "sync/lists/stored_lists.hpp"

namespace syncline::sync {

class LocalWork;

/// Identity. Thread: its syncer's executor.
class LocalList {
 public:
  /// `work` must outlive it. `on_changed` may destroy it.
  LocalList(LocalWork& work, const std::string& glob, const WatchListOptions& options,
            ListSelector selector, std::shared_ptr<HubPage> page, std::function<void()> on_changed);
  ~LocalList() { on_failed(); }
  LocalList(const LocalList&) = delete;
  LocalList& operator=(const LocalList&) = delete;

  /// Fills the page from the data file, and calls back in a later turn.
  void load(std::function<void()> done);
  bool has_page() const { return current_ms_.has_value(); }
  /// Whether it can show something without the hub.
  bool can_stand_in() const { return table_ != nullptr; }
  /// Shows the device's knowledge until the hub answers. Calls `on_changed` once that is read.
  void stand_in();
  bool is_reading() const { return overlay_.is_reading(); }

  /// The hub has changed or removed the entries at `urls`.
  void on_applied(const std::vector<std::string>& urls);
  /// The page no longer follows the hub.
  void on_failed();

  std::map<std::string, std::optional<ListEntry>> own_entries() const {
    return overlay_.entries(*page_);
  }
  /// Adds the errors of keeping to `entries`, and returns how many are kept.
  std::size_t count_kept(std::vector<ListEntry>& entries) const;

 private:
  void store(const std::vector<std::string>& urls);

  LocalWork& work_;
  /// Empty if it is not stored.
  const std::string key_;
  const bool keeps_;
  const std::shared_ptr<HubPage> page_;
  StoredLists::Table table_;
  /// When the page was last current.
  std::optional<std::int64_t> current_ms_;
  bool is_confirmed_ = false;
  ListOverlay overlay_;
  std::optional<ListKeeper> keeper_;
  CallbackScope scope_;
};

}  // namespace syncline::sync

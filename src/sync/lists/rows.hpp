// Rows: the device's table, with one row for each object that a list or a listed copy needs.
#pragma once

#include <functional>
#include <map>
#include <ranges>
#include <set>
#include <string>
#include <vector>

#include "sync/lists/list_messages.hpp"
#include "sync/lists/stored_rows.hpp"
#include "sync/offline/stored_requests.hpp"

namespace syncline::sync {

/// A call that commits a row may destroy it. Identity. Thread: its syncer's executor.
class Rows {
 public:
  struct Hooks {
    /// take_changed() has something new, or a list has another state.
    std::function<void()> on_change = [] {};
    /// The time has passed by which the hub's pages should show the row as it is.
    std::function<void(const Row&)> on_overdue = [](const Row&) {};
  };

  /// Both must outlive it.
  Rows(const LocalPorts& ports, const StoredRequests& requests)
      : ports_(ports), requests_(requests), stored_(ports.storage, table_) {}

  /// Errors: as RecordTable::read().
  void read(Finished done);
  StoredRows& stored() { return stored_; }
  void set_hooks(Hooks hooks) { hooks_ = std::move(hooks); }

  // ---- rows
  bool empty() const { return table_.rows.empty(); }
  Row* find(const std::string& url);
  const Row* find(const std::string& url) const;
  /// Adds a blank row if there is none.
  Row& get(const std::string& url);
  /// The rows whose URLs begin as the matches of `glob` do, in the order of those.
  auto under(std::string_view glob) {
    const std::string prefix(glob.substr(0, glob.find('*')));
    return std::ranges::subrange(table_.rows.lower_bound(prefix),
                                 table_.rows.lower_bound(prefix + '\xff')) |
           std::views::values;
  }
  bool is_cache(const std::string& url) const;
  /// Whether it is a cache that no kept list has.
  bool is_spare(const Row& row) const;
  /// Returns the row of an object that the hub has listed, and that is not known to be gone.
  const Row* listed(const std::string& url) const;
  /// Whether the object has work that the hub lacks; whether that is its deletion.
  bool is_unsent(const std::string& url) const;
  bool is_leaving(const std::string& url) const { return requests_.is_leaving(url); }

  /// Merges one of the hub's entries, whose value has `paths`. The caller commits the row.
  Row& merge(const HubEntry& entry, const Paths& paths);
  /// If a known value changes, all lists follow at once, and do not wait for their pages.
  void set_value(Row& row, Value value, Paths paths);
  /// Notes that the object is deleted or withdrawn, and commits.
  void set_gone(const std::string& url);
  /// Notes that the device no longer has the copy, and commits. The row keeps only what lists need,
  /// and nothing unsent.
  void drop_copy(Row& row);
  /// Notes that the program uses the copy, ahead of its edits.
  void claim(const std::string& url);
  /// Stores the row, or drops it if nothing needs it, and tells the lists.
  void commit(Row& row);

  /// Notes that the hub's pages may lack the row's state: while it is unsent, and for a while
  /// after.
  void set_ahead(const std::string& url);
  /// Those rows. One without unsent work has a timer.
  const std::map<std::string, Handle>& ahead() const { return ahead_; }
  /// The rows that must be asked for at the hub.
  std::set<std::string>& unsure() { return unsure_; }

  // ---- lists
  const std::map<ListId, ListHead>& heads() const { return table_.heads; }
  /// Returns the ID of the stored list with that key, or else a new one.
  ListId id_for(const std::string& key);
  void set_head(ListId id, ListHead head);
  /// Takes all rows out of a stored list, and deletes its head.
  void delete_list(ListId id);
  /// Whether the device has a current copy of each entry of a stored list.
  bool is_downloaded(ListId id);
  /// Counts `selector`, which must outlive the handle, among those of the open lists.
  Handle add_selector(const ListSelector& selector);
  /// The selectors of the open lists that may have this URL.
  std::vector<const ListSelector*> selectors_of(const std::string& url) const;
  /// The paths that those, and the stored lists that have the row, show or read.
  Paths paths_for(const Row& row) const;

  // ---- changes
  void notify(const std::string& url);
  void wake() const { hooks_.on_change(); }
  std::set<std::string> take_changed() { return std::exchange(changed_, {}); }
  /// Stamps are ordered only within one connection.
  std::uint64_t connection() const { return connection_; }
  void on_down() { ++connection_; }

 private:
  bool is_needed(const Row& row) const;
  void expire(const std::string& url);

  const LocalPorts& ports_;
  const StoredRequests& requests_;
  RowTable table_;
  StoredRows stored_;
  Hooks hooks_;
  std::vector<const ListSelector*> selectors_;
  std::map<std::string, Handle> ahead_;
  std::set<std::string> unsure_;
  std::set<std::string> changed_;
  ListId last_id_ = 0;
  /// The answers of is_downloaded(), until a change may make them untrue.
  std::map<ListId, bool> downloaded_;
  std::uint64_t connection_ = 1;
};

}  // namespace syncline::sync

// Fetcher: gets what the rows lack from the hub: the copies that lists keep, the updates of those
// that are behind, and why an entry is absent. It deletes the caches that no kept list has.
#pragma once

#include <map>
#include <set>
#include <string>

#include "sync/lists/copy_rows.hpp"

namespace syncline::sync {

/// Identity. Thread: its syncer's executor.
class Fetcher {
 public:
  enum class Wanted { kUpdates, kWholeCopy };

  /// All must outlive it.
  Fetcher(const LocalPorts& ports, Rows& rows, CopyRows& copy_rows)
      : ports_(ports), rows_(rows), copy_rows_(copy_rows) {}

  /// Whether the row's copy lacks what the hub's entry has, and will not get it by itself.
  bool is_behind(const Row& row) const;
  /// Brings a copy up to date, and then its row. kWholeCopy stores one if there is none. Calls back
  /// in a later turn.
  void fetch(const std::string& url, Wanted wanted, Finished done);
  /// Asks the hub for the entries of the rows that are unsure.
  void verify();
  /// Deletes the closed copies among these that are spare.
  void evict(const std::set<std::string>& urls);
  bool is_evicting() const { return !evicting_.empty(); }
  /// Calls nothing back from then on.
  void close() { scope_.close(); }

 private:
  struct Lingering {
    Handle borrowed;
    Handle timer = {};
  };

  void ask(const Row& row);
  void take_entry(const std::string& url, const Paths& paths, const Result<bus::ValueReply>& reply);
  /// Keeps the copy subscribed until it has been quiet for a while.
  void linger(const std::string& url);

  const LocalPorts& ports_;
  Rows& rows_;
  CopyRows& copy_rows_;
  std::set<std::string> asking_;
  std::set<std::string> evicting_;
  std::map<std::string, Lingering> lingering_;
  CallbackScope scope_;
};

}  // namespace syncline::sync

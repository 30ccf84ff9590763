// ListSources: gives each view its list at the hub: a kept one that covers it, or one with its own
// query. It finds the rows that those lack.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "sync/lists/list_view.hpp"

namespace syncline::sync {

/// Identity. Thread: its syncer's executor.
class ListSources {
 public:
  /// All must outlive it.
  ListSources(const LocalPorts& ports, Rows& rows, Fetcher& fetcher)
      : ports_(ports), rows_(rows), fetcher_(fetcher) {}

  /// Returns a number for a request that opens a list.
  std::uint64_t next_number() { return ++last_number_; }
  /// Sets the view's source, or changes it. With Repeat::kYes, a new one waits for a connection.
  void assign(ListView& view, Repeat repeat);
  void release(const ListView& view);
  /// Whether a stored kept list includes `selector`, and has a current copy of each match.
  bool is_covered(const ListSelector& selector);
  /// Deletes a stored list unless it is open.
  void delete_stored(const std::string& key);

  /// Takes the rows that have changed, before the views do.
  void update(const std::set<std::string>& urls);
  /// Asks the hub about the rows that its pages lack. REQUIRES: the views are up to date.
  void check();
  /// As Rows::Hooks has it.
  void on_overdue(const Row& row);
  void on_up();
  void on_down(const Error& why);
  /// Returns false unless `body` is for a list.
  bool receive(const bus::Body& body);
  /// Drops all without a word to the hub.
  void close() { open_.clear(); }

 private:
  std::shared_ptr<ListSource> open(const ListView& view, Repeat repeat);
  bool covers(const ListSource& source, const ListSelector& selector);
  bool covers(ListId id, const ListSelector& selector);
  void make_room(const ListSelector& added);
  /// Hides the row, unless the hub is known to have it, until the hub has said why a page lacks it.
  void unsettle(const std::string& url);

  const LocalPorts& ports_;
  Rows& rows_;
  Fetcher& fetcher_;
  std::map<ListId, std::shared_ptr<ListSource>> open_;
  std::uint64_t last_number_ = 0;
};

}  // namespace syncline::sync

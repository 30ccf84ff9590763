// HubList: a query that the hub keeps current. It asks for the pages on each connection, and merges
// their entries into the rows. The open lists with the same options share one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sync/lists/hub_page.hpp"
#include "sync/lists/rows.hpp"

namespace syncline::sync {

Error closed_list_error();

/// Identity. Thread: its syncer's executor.
class HubList {
 public:
  /// All must outlive it.
  struct Ports {
    const LocalPorts& local;
    Rows& rows;
    /// The number of the syncer's last page.
    std::uint64_t& last_number;
    /// Called before the head of a list is first stored.
    std::function<void(const ListSelector&)> make_room;
  };

  /// It has the members of its stored page, if there is one. `limit` replaces that of `selector`.
  HubList(Ports ports, ListSelector selector, std::uint64_t limit);

  ListId id() const { return id_; }
  const ListSelector& selector() const { return selector_; }
  bool is_stored() const { return is_stored_; }
  bool has(const Row& row) const { return row.listing(id_) != nullptr; }
  const std::vector<HubPage>& pages() const { return pages_; }
  const HubPage& last_page() const { return pages_.back(); }
  /// Whether the hub has answered all pages on this connection, and why not.
  bool is_following() const { return is_following_; }
  const std::optional<Error>& error() const { return error_; }
  bool is_closed() const { return scope_.is_closed(); }
  /// Counts the messages that it has applied.
  std::uint64_t revision() const { return revision_; }
  /// What the hub's entry has besides its values. The first may be null.
  const Error* error_of(const std::string& url) const;
  std::string excerpt_of(const std::string& url) const;

  /// Asks for the pages that do not follow the hub. With Repeat::kYes, the requests wait for a
  /// connection, and outlast a lost one.
  void follow(Repeat repeat = Repeat::kNo);
  /// Calls back when the hub has answered. REQUIRES: it does not have all matches.
  void resize(std::uint64_t limit, Finished done);
  bool has_all() const { return selector_.limit == ListSelector::kAll; }
  /// These two ignore the messages of other lists.
  void receive(const bus::ListChanged& change);
  void receive(const bus::ListEnded& ended);
  /// The hub is out of reach.
  void on_down(const Error& why);
  void close();

  struct Unchecked {
    /// Whether any row may be missing from its pages, since it has just begun to follow the hub.
    bool is_all = true;
    /// Otherwise only these, which have left.
    std::vector<std::string> urls = {};
  };
  Unchecked take_unchecked() { return std::exchange(unchecked_, {.is_all = false}); }

 private:
  HubPage* find_page(std::uint64_t number);
  void restore(const ListHead& head);
  void ask(const HubPage& page, Repeat repeat, bool resizes, Finished done);
  void apply(std::uint64_t number, const bus::ListChanged& change, const EntryHashes& had);
  void merge(const bus::Entry& listed, const std::optional<bus::EntryHash>& hash);
  void leave(const std::string& url);
  void fail(std::uint64_t number, const Error& why);
  /// Opens a page wherever one ends before the next begins, and closes those that others include.
  /// Adds the members of those to `left`.
  void arrange_pages(std::vector<std::string>& left);
  void store_head();

  const Ports ports_;
  const ListSelector selector_;
  const bool is_stored_;
  const ListId id_;
  /// That of each page.
  std::uint64_t limit_;
  std::vector<HubPage> pages_;
  bool is_following_ = false;
  /// Set while a request with Repeat::kYes waits for its first page.
  bool is_patient_ = false;
  std::optional<Error> error_;
  std::uint64_t revision_ = 0;
  std::map<std::string, Error> errors_;
  std::map<std::string, std::string> excerpts_;
  Unchecked unchecked_;
  Handle retry_;
  CallbackScope scope_;
};

}  // namespace syncline::sync

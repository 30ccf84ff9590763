// ListView: keeps what one live list shows equal to the matching rows, in their order. A change of
// a row costs one test, a binary search and a shift.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_set>
#include <vector>

#include "sync/lists/list_keeper.hpp"
#include "sync/lists/watched_list.hpp"

namespace syncline::sync {

class ListView;

/// The list at the hub that views follow.
struct ListSource {
  ListSource(const HubList::Ports& ports, Fetcher& fetcher, const ListSelector& selector,
             std::uint64_t limit)
      : list(ports, selector, limit),
        keeper(ports.local.context.executor(), list, ports.rows, fetcher) {}

  HubList list;
  ListKeeper keeper;
  /// The views whose query it is. It closes with the last of them.
  std::vector<const ListView*> owners;
};

/// Identity. Thread: its syncer's executor.
class ListView {
 public:
  /// `rows` and `shown` must outlive it.
  ListView(ListSelector selector, Rows& rows, WatchedList& shown)
      : selector_(std::move(selector)), rows_(rows), shown_(shown), limit_(selector_.limit) {}

  const ListSelector& selector() const { return selector_; }
  std::uint64_t limit() const { return limit_; }
  void set_limit(std::uint64_t limit) { limit_ = limit; }
  /// Null at first.
  const std::shared_ptr<ListSource>& source() const { return source_; }
  void set_source(std::shared_ptr<ListSource> source) { source_ = std::move(source); }
  /// Whether the hub evaluates this query. Otherwise the source is a kept list that covers it.
  bool is_asked() const { return std::ranges::count(source_->owners, this) > 0; }
  /// Whether update() has been called.
  bool is_started() const { return seen_ != nullptr; }

  /// Takes the rows that have changed, and returns whether the list shows anything else now.
  /// `is_covered`: the device has all matches. The first call makes no steps.
  bool update(const std::set<std::string>& urls, bool is_covered);
  /// Whether the hub's page should have the row, and does not. It does not test a search.
  bool lacks(const Row& row) const;

 private:
  struct ByUrl {
    using is_transparent = void;
    static const std::string& url_of(const std::string& url) { return url; }
    static const std::string& url_of(const query::Rank& rank) { return rank.url; }
    std::size_t operator()(const auto& one) const { return std::hash<std::string>()(url_of(one)); }
    bool operator()(const auto& a, const auto& b) const { return url_of(a) == url_of(b); }
  };

  const HubList& list() const { return source_->list; }
  /// Also fills `cells_`.
  bool matches(const Row& row) const;
  /// Returns nullopt if the list does not have the row.
  std::optional<query::Rank> rank_of(const Row& row) const;
  bool is_found_by_hub(const Row& row) const;
  /// Returns the error of the hub's entry, unless the device has the values.
  const Error* error_of(const Row& row) const;
  ListEntry entry_of(const std::string& url);

  void place_all();
  void place(const std::string& url);
  std::size_t index_of(const query::Rank& rank) const;
  void add(std::size_t to);
  void remove(std::size_t from);
  void change(std::size_t from, std::size_t to, ListEntry fresh);
  /// The number of rows up to the hub's last entry. Unknown objects lie between that and a row
  /// behind it.
  std::size_t page_end() const;
  /// The hub's total, corrected for own creations and for entries that no longer match.
  std::uint64_t corrected_total();
  bool update_status(bool is_covered);

  const ListSelector selector_;
  Rows& rows_;
  WatchedList& shown_;
  std::uint64_t limit_;
  std::shared_ptr<ListSource> source_;
  /// The source at the last update, and whether it followed the hub.
  std::shared_ptr<const ListSource> seen_;
  bool was_following_ = false;
  /// All rows that match, and their order. The entries are those of the first.
  std::unordered_set<query::Rank, ByUrl, ByUrl> placed_;
  std::vector<const query::Rank*> ranks_;
  /// With the option `keep`: the entries whose copy is not current.
  std::set<std::string> unkept_;
  /// How many of the hub's entries are not placed, as of a revision of its list.
  std::size_t unplaced_ = 0;
  std::optional<std::uint64_t> counted_at_;
  mutable std::vector<const Value*> cells_;
};

}  // namespace syncline::sync

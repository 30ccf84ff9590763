// QueryCache: decides which globs and columns stay cached. A column holds the values of one
// attribute, or the words that a search reads. See docs/internals/decisions/0162-queries.md.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "query/query.hpp"
#include "table/lists/watched_topics.hpp"
#include "table/queries/row_cache.hpp"

namespace syncline::table {

/// One per hub. Identity. REQUIRES: outlives its leases. Thread: the executor of its ports.
class QueryCache {
 public:
  /// Keeps what one query needs. Value type.
  struct Lease {
    RowCache* rows = nullptr;
    /// In the order of the query's cells.
    std::vector<ColumnId> columns = {};
    std::vector<std::shared_ptr<const void>> held = {};
  };

  /// Both must outlive it.
  QueryCache(const room::Ports& ports, WatchedTopics& topics)
      : ports_(ports), topics_(topics), space_(ports, std::bind_front(&QueryCache::evict, this)) {}

  /// Error: kTooFast if the open queries of `identity` need too many columns.
  Result<Lease> lease(const std::string& identity, const std::string& glob,
                      const query::Query& query);
  /// Drops the row of `url`. That is empty after a change of the hub's rules, which no row depends
  /// on.
  void drop(const std::string& glob, const std::string& url);
  /// Whether an object has an update after `seq`, or another head.
  using HasChanged =
      std::function<bool(const std::string& url, std::uint64_t seq, std::uint64_t head_hash)>;
  /// Drops those rows; all if it is null.
  void drop_changed(const HasChanged& has_changed);
  std::uint64_t bytes() const { return space_.used(); }

 private:
  /// A glob, and a column's name. The column with the empty name stands for the rows.
  using Key = std::pair<std::string, std::string>;
  struct Column {
    ColumnId id = 0;
    /// The identities that keep it.
    std::size_t users = 0;
  };
  struct Table {
    Table(ListSpace& space, Handle topic) : rows(space, std::move(topic)) {}
    RowCache rows;
    std::map<std::string, Column> columns;
  };
  struct Use {
    /// The leases of the identity share it.
    std::shared_ptr<const void> token = std::make_shared<bool>();
    Duration last{};
    bool is_leased() const { return token.use_count() > 1; }
  };
  using Uses = std::map<Key, Use>;

  /// Ends unused columns until `wanted` fit. Error: as lease().
  Result<void> make_room(Uses& uses, const std::vector<Key>& wanted);
  void add_user(const Key& key);
  void remove_user(const Key& key);
  void evict(const stored::Tenant* tenant, std::uint64_t bytes);
  void sweep_later();
  void sweep();

  const room::Ports& ports_;
  WatchedTopics& topics_;
  ListSpace space_;
  /// By glob.
  std::map<std::string, Table> tables_;
  /// By identity.
  std::map<std::string, Uses> uses_;
  ColumnId last_column_ = 0;
  Handle sweep_;
};

}  // namespace syncline::table

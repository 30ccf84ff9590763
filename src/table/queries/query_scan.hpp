// QueryScan: finds the cells of a query for each object that its caller may read. It takes them
// from the cache, or else reads the room as the caller, and caches what others may share.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "table/lists/list_rounds.hpp"
#include "table/queries/query_cache.hpp"
#include "table/queries/scan_turns.hpp"

namespace syncline::table {

class Directory;

/// Whether a failed read should fail the round, instead of listing the object with the error.
bool is_worth_a_retry(const Error& error);

/// A query, and where its values come from. The references must outlive it.
struct QuerySource {
  const room::Ports& ports;
  Directory& directory;
  ScanTurns& turns;
  query::Query query;
  QueryCache::Lease lease;
};

/// Identity. Thread: the executor of its ports.
class QueryScan {
 public:
  /// Only scan_ended() may destroy the scan.
  class Results {
   public:
    /// `cells` are valid during the call.
    virtual void found(const std::string& url, query::Cells cells) = 0;
    /// The caller may read the object, but its room has failed.
    virtual void found_unreadable(const std::string& url) = 0;
    /// Whether objects behind `url` matter.
    virtual bool needs_more_after(const std::string& url) const = 0;
    virtual void scan_ended(const Result<void>& result) = 0;

   protected:
    ~Results() = default;
  };

  /// Scans `urls`, or without them all objects of `list`. It calls back in later turns. The
  /// references must outlive it.
  QueryScan(const QuerySource& source, ListRounds& list, Results& results,
            std::optional<std::vector<std::string>> urls);
  ~QueryScan();
  QueryScan(const QueryScan&) = delete;
  QueryScan& operator=(const QueryScan&) = delete;

 private:
  using Row = std::shared_ptr<RowCache::Row>;
  struct Item {
    Row row;
    /// It may be an object that is not stored.
    bool is_named = false;
    /// It has waited for another scan's read, which was of no use.
    bool has_waited = false;
  };
  struct Verdict {
    bool may_read = false;
    SightKey sight = {};
  };

  void surveyed(const Result<bus::Entries>& unstored);
  void wait_for_turn();
  /// Works until the slice ends, or until it has to wait.
  void advance();
  bool has_candidates() const;
  void take_candidates();
  void add_candidates(const std::vector<std::string_view>& urls);

  /// Handles the first of `queue_`.
  void examine();
  const Verdict& verdict_on(const RowCache::Row& row);
  /// Returns false unless the row has all cells.
  bool use_cells(const RowCache::Row& row, const SightKey& sight);
  void wait_for(Item item);
  void read_heads();
  void read_room(const Row& row, const SightKey& sight);
  void room_read(RowCache::Row& row, const SightKey& sight, Result<bus::Body> reply);
  void claim(const Row& row);
  /// Lets the scans go on that wait for `row`, if this one has claimed it.
  void release(const Row& row);
  /// Returns a callback that runs `step` and goes on. The slice lasts until it is called.
  template <typename Step>
  auto then(Step step);

  const QuerySource& source_;
  ListRounds& list_;
  Results& results_;
  const Value request_;

  std::deque<Item> queue_;
  /// Candidates behind this URL are yet to be taken; nullopt if there are none.
  std::optional<std::string> after_;
  /// Rows with equal rights and an equal grant share one decision.
  std::map<std::pair<std::shared_ptr<stored::Head>, access::Role>, Verdict> verdicts_;
  std::vector<const Value*> cells_;
  std::set<Row> claimed_;
  /// The requests and waits in progress.
  std::size_t open_ = 0;
  Result<void> outcome_;

  Handle turn_;
  Duration slice_ends_{};
  std::size_t slice_reads_ = 0;
  CallbackScope scope_;
};

}  // namespace syncline::table

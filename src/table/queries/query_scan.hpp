// QueryScan: finds the cells of a query for each object that its caller may read. It takes them
// from the cache, or else from a stored row or a batch of unloaded objects, or else reads the room
// as the caller. It caches what others may share.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_set>
#include <utility>
#include <vector>

#include "base/log_throttle.hpp"
#include "table/lists/list_rounds.hpp"
#include "table/queries/query_cache.hpp"
#include "table/queries/scan_turns.hpp"
#include "table/queries/unloaded_reads.hpp"

namespace syncline::table {

class Directory;

/// A query, and where its values come from. The references must outlive it.
struct QuerySource {
  const room::Ports& ports;
  Directory& directory;
  ScanTurns& turns;
  UnloadedReads& unloaded;
  log::Throttle& slow_queries;
  std::shared_ptr<const query::Query> query;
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

  /// Scans `urls`, or without them all objects of `list`. It calls back in later turns. If it
  /// `is_first` of its query, it fails instead of waiting for a tenant that is out of time. The
  /// references must outlive it.
  QueryScan(const QuerySource& source, ListRounds& list, Results& results,
            std::optional<std::vector<std::string>> urls, bool is_first);
  ~QueryScan();
  QueryScan(const QueryScan&) = delete;
  QueryScan& operator=(const QueryScan&) = delete;

  /// An estimate of its memory.
  std::size_t bytes() const { return queue_.size() * sizeof(Item); }

 private:
  using Row = std::shared_ptr<RowCache::Row>;
  struct Item {
    Row row;
    /// It may be an object that is not stored.
    bool is_named = false;
    /// It has waited for another scan's read, which was of no use.
    bool has_waited = false;
    /// A batch has left it out.
    bool needs_room = false;
    bool has_tried_store = false;
    /// Its stored row, if that belongs to the row's head.
    Bytes stored = {};
  };
  struct Verdict {
    bool may_read = false;
    SightKey sight = {};
  };

  void surveyed(const Result<bus::Entries>& unstored);
  void end_slice();
  void wait_for_turn();
  /// Works until the slice ends, or until it has to wait.
  void advance();
  bool has_candidates() const;
  void take_candidates();
  /// `drops` are those of the cache before the read of `page`.
  void add_listed(const std::vector<storage::ListEntry>& page, std::uint64_t drops);
  void add_candidates(const std::vector<std::string_view>& urls);

  /// Handles the first of `queue_`.
  void examine();
  const Verdict& verdict_on(const RowCache::Row& row);
  /// Returns false if the row is not of the slice's tenant, or if that has no time.
  bool admit(const RowCache::Row& row);
  /// Returns false unless the row has all cells, or the small fields for them.
  bool use_cells(RowCache::Row& row, const SightKey& sight);
  void use(RowCache::Row& row, const SightKey& sight, room::QueryRow read);
  void read_batches();
  void log_if_slow() const;
  void wait_for(Item item);
  bool may_try_store(const Item& item) const;
  /// Takes the first items from the queue, and returns them with their stored rows.
  void read_stored_rows();
  void take_stored_row(Item& item, Bytes bytes);
  bool use_stored_row(const Item& item);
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
  std::unordered_set<Row> claimed_;
  /// The rows for the next batches, by the thread that owns their objects.
  std::map<std::size_t, std::vector<Row>> batches_;
  /// The requests and waits in progress.
  std::size_t open_ = 0;
  Result<void> outcome_;

  /// It tests all objects, and not only changed ones.
  const bool is_whole_;
  bool may_refuse_;
  /// Of the last object that the caller may read. A slice has those of one tenant.
  std::shared_ptr<stored::Tenant> tenant_;
  /// Whether the slice has met such an object, and which tenant comes next.
  bool is_charged_ = false;
  std::shared_ptr<stored::Tenant> next_tenant_;
  Handle turn_;
  Duration slice_began_{};
  // For the log.
  Duration time_{};
  std::size_t tested_ = 0;
  std::size_t read_ = 0;
  Duration slice_ends_{};
  std::size_t slice_reads_ = 0;
  CallbackScope scope_;
};

}  // namespace syncline::table

// The writing thread of a SqliteStorage: self-clocking group commit.
//
// While one commit is being synced, calls pile up; the next commit takes all of them. So a batch is
// as large as the disk is slow, unless a CommitPacer spaces the commits out. A commit only appends
// rows (schema.hpp); every few thousand of them it also moves the index on.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

#include "adapters/os/thread.hpp"
#include "adapters/sqlite/calls.hpp"
#include "adapters/sqlite/commit_pacer.hpp"
#include "adapters/sqlite/database.hpp"
#include "adapters/sqlite/dispatch_budget.hpp"
#include "adapters/sqlite/fresh.hpp"
#include "adapters/sqlite/names.hpp"
#include "adapters/sqlite/query_rows.hpp"
#include "adapters/sqlite/rows.hpp"
#include "adapters/sqlite/scrub_schedule.hpp"
#include "adapters/sqlite/upkeep.hpp"

namespace syncline::adapters {

/// Carries out appends and folds in order. Thread: its own; the constructor and destructor run on
/// the storage's executor.
class Writer {
 public:
  struct Options {
    /// Whether to rebuild the file on meeting a damaged page, instead of stopping.
    bool repairs;
    bool paces_commits;
    bool keeps_reserve;
    bool starts_quickly;
  };

  static Result<std::unique_ptr<Writer>> start(Database database, Fresh& fresh, Progress& progress,
                                               Options options);
  /// Carries out what was called, copies the write-ahead log back and ends the thread.
  ~Writer();

  void push(WriteCall call);

  /// Blocks until the file is repaired; false if it cannot be. Thread: the reader.
  bool repair_for_reader(int repairs_seen);
  /// Thread: any.
  WriteState state() const { return health_; }
  /// Thread: any.
  std::optional<storage::Space> usable_space() const { return space_.usable(); }

 private:
  struct Statements {
    Statement begin, commit, append_log, append_head;
    Statement index_log, index_heads, empty_heads, set_indexed;
    Statement snapshot_upto, entries, seq_of_row, drop_row, drop_entry;
    Statement discard_indexed, discard_entries, discard_row, erase_heads, erase_object;
  };
  /// Rows added by the open transaction, for Fresh once it is committed.
  struct AddedRow {
    std::int64_t object;
    std::int64_t row;
    storage::RecordKind kind;
  };

  Writer(std::unique_ptr<Database> database, Fresh& fresh, Progress& progress, Names objects,
         Names identities, Options options);

  Result<void> prepare();
  Result<void> find_fresh_rows();
  void run(bool starts_quickly);
  /// Indexes the fresh rows, unless they are few. A failure changes nothing.
  void index_fresh_rows();
  /// Returns the time that the commit after that of `calls` has to wait for, if any.
  std::optional<CommitPacer::Time> pace(const std::vector<WriteCall>& calls);
  void carry_out(std::vector<WriteCall>& calls);

  void carry_out(AppendCall& call);
  void carry_out(std::vector<FoldCall> folds);
  /// The rows are only a cache, so it drops them where the disk is short or fails.
  void store_rows();

  /// Fails if `bytes` of content do not fit. With 0 bytes, it makes space for a deletion. May
  /// commit.
  Result<void> make_space(std::size_t bytes);
  Result<void> add(const AppendCall& call);
  Result<void> add(const storage::Record& record);
  Result<void> discard_content(ObjectKey object);
  Result<void> erase(const std::string& key);
  void commit_appends();
  void finish_appends(Result<void> outcome);
  /// Tells each caller that its appends are durable, up to its call in `lasts`.
  void report_durable(const std::vector<const AppendCall*>& lasts);
  Result<void> redo_appends();
  Result<void> commit(bool moves_index = false);
  Result<void> move_index();
  /// Fails an append that follows a failed one.
  void skip(const AppendCall& call);
  static void fail_appends(const AppendCall& call, const Error& error);

  /// How many of an object's fresh rows the open transaction dropped, by object.
  using Dropped = std::map<std::int64_t, std::size_t>;
  Result<void> fold(const std::vector<FoldCall>& folds);
  Result<void> fold(const FoldCall& call, Dropped& fresh_dropped);
  Result<std::size_t> drop_rows(std::int64_t object, std::uint64_t upto);
  Result<bool> drop_row(std::int64_t row, std::uint64_t upto);

  void roll_back(const Error& error);
  bool recover(const Error& error);
  Error give_up(const Error& error, std::size_t bytes);
  bool repair_file();
  void distrust(const Error& error);
  void keep_up(bool after_large_commit);
  void scrub();
  Result<void> drop_superseded(storage::Scrub what);
  void handle_upkeep(const Result<void>& outcome);

  std::unique_ptr<Database> database_;
  Fresh& fresh_;
  Progress& progress_;
  Names objects_;
  Names identities_;
  Statements statements_;
  Snapshots snapshots_;
  QueryRowWriter query_rows_{*database_, fresh_.has_query_rows};
  /// The rows that wait for a common commit.
  std::vector<storage::SmallPage> pages_;
  std::size_t page_bytes_ = 0;
  std::chrono::steady_clock::time_point pages_due_;
  Health health_ = WriteState::kWritable;
  DiskSpace space_;
  Upkeep upkeep_{*database_, space_, health_};
  ScrubSchedule scrubs_;
  /// Since the last keep_up().
  std::int64_t erased_keys_ = 0;
  int repairs_left_ = 0;
  std::optional<CommitPacer> pacer_;
  /// The time that the commit after the current one has to wait for, if any.
  std::optional<CommitPacer::Time> next_commit_;
  DispatchBudget dispatches_;

  std::int64_t next_row_ = 1;
  std::int64_t next_head_ = 1;
  /// Of the heads that this run has added since the index last moved.
  std::size_t fresh_head_bytes_ = 0;
  std::vector<AddedRow> added_;
  /// Rows of the heads that the open transaction adds, by object: a later one takes its place.
  std::unordered_map<std::int64_t, std::int64_t> heads_;

  std::vector<const AppendCall*> open_;  ///< the appends of the open transaction
  std::size_t open_bytes_ = 0;
  std::optional<Error> distrusted_;  ///< why nothing is stored any more until reopened
  bool upkeep_warned_ = false;       ///< since the last successful checkpoint

  CallQueue<WriteCall> calls_;
  /// It needs a full stack, because it may run the tasks of its callers.
  std::optional<os::Thread> thread_;
};

}  // namespace syncline::adapters

// Storage in one SQLite file: the log of a hub's directory, or a client's single file.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "base/executor.hpp"
#include "storage/head_source.hpp"
#include "storage/row_store.hpp"

namespace syncline::adapters {

struct Callbacks;
struct Caller;

/// A store whose acknowledged appends survive kill -9 and power loss (WAL, synchronous=FULL). One
/// thread writes, one reads; callbacks are posted to the executor. One process at a time holds the
/// file. Thread: the executor, which must outlive it.
///
/// After a failed fsync, or a write that meets a damaged page that is not repaired, every later
/// append and fold fails until the file is reopened. The failed batch may or may not be stored.
class SqliteStorage : public storage::Storage,
                      private storage::HeadSource,
                      private storage::RowStore {
 public:
  struct Options {
    std::int64_t pages_max = 0;  ///< of 4 KiB; past it appends fail as on a full disk; 0: no limit
    std::string vfs = {};        ///< name of the SQLite VFS to use; empty: the system's
    /// Whether to rebuild the file on meeting a damaged page (repair.hpp). Only the log reports it.
    bool repairs = false;
    /// Whether appends may wait a few milliseconds to share a commit (commit_pacer.hpp).
    bool paces_commits = false;
    /// Whether to keep disk space for deletions (disk_space.hpp).
    bool keeps_reserve = false;
    /// Whether a failed append takes only the writes to its own keys with it, as in a cluster.
    bool fails_by_key = false;
    /// Whether to index the newest rows when opening and closing, so that no later start reads
    /// them.
    bool starts_quickly = false;
    int value_bytes_max = 0;  ///< lowers SQLite's limit for one row, for tests
    /// Gets the size of a snapshot before a load reads it, on any thread. An error fails the load.
    std::function<Result<void>(std::uint64_t bytes)> check_snapshot = {};
  };

  /// Opens `file`, creating it where there is none (not its folder). Blocks; errors: {kConflict,
  /// "in_use"}, {kInternal, "not_writable", "not_a_database", "newer_version" or "storage"}; a file
  /// that cannot be used is left as it is.
  static Result<std::unique_ptr<SqliteStorage>> open_file(const std::string& file,
                                                          Executor& executor,
                                                          const Options& options);

  /// Opens `syncline.db` in a directory, which is created where there is none. Otherwise as
  /// open_file(), and {kConflict, "restoring"} if a restore into an empty directory has not ended.
  static Result<std::unique_ptr<SqliteStorage>> open_directory(const std::string& directory,
                                                               Executor& executor,
                                                               const Options& options);

  /// Returns a storage on the same file for another executor. The two share their commits, and a
  /// read sees the earlier appends of both. Tickets and the order of callbacks are per storage.
  /// REQUIRES: every executor outlives all storages of the file; one call at a time.
  std::unique_ptr<SqliteStorage> share_with(Executor& executor);

  /// The last storage of a file stores what was appended, then closes. Blocks for that long.
  ~SqliteStorage() override;

  storage::Ticket append(std::vector<storage::Record> records,
                         std::function<void(Result<storage::Ticket>)> on_durable) override;
  void load(const std::string& object,
            std::function<void(Result<std::optional<storage::Stored>>)> done) override;
  void fold(const std::string& object, std::uint64_t upto, Bytes snapshot, std::uint64_t keep_from,
            std::function<void(Result<void>)> done) override;
  void list(const std::string& glob, const std::string& after, std::size_t limit,
            std::function<void(Result<std::vector<storage::ListEntry>>)> done) override;
  void measure(const std::string& glob, const std::string& after, std::size_t limit,
               std::function<void(Result<std::vector<storage::ListEntry>>)> done) override;
  void scrub(storage::Scrub what) override;
  std::optional<std::uint64_t> database_bytes() const override;
  storage::HeadSource* head_source() override { return this; }
  storage::RowStore* row_store() override { return this; }
  Result<void> writable() const override;
  bool has_space_for_file(std::uint64_t bytes) const override;

 private:
  struct Threads;
  SqliteStorage(std::shared_ptr<Threads> threads, Executor& executor);

  void take_changes(std::function<void(Result<storage::HeadChanges>)> done) override;
  void list_among(std::vector<std::string> objects, const std::string& glob, std::size_t limit,
                  std::function<void(Result<std::vector<storage::ListEntry>>)> done) override;
  void read_rows(std::vector<std::string> urls,
                 std::function<void(Result<std::vector<Bytes>>)> done) override;
  void read_small(std::vector<std::string> urls,
                  std::function<void(Result<storage::SmallPage>)> done) override;
  bool has_rows() const override;
  void store_rows(storage::SmallPage page) override;

  const std::shared_ptr<Threads> threads_;
  const std::shared_ptr<Callbacks> callbacks_;
  Caller* const caller_;
  std::uint64_t calls_ = 0;  ///< calls so far that wait by number
};

}  // namespace syncline::adapters

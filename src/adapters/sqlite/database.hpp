// SQLite's connection and statements as C++ values. Private to this adapter; knows nothing of what
// is stored.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "adapters/os/file_allocator.hpp"
#include "base/bytes.hpp"
#include "base/result.hpp"

struct sqlite3;
struct sqlite3_stmt;

namespace syncline::adapters {

/// Whether SQLite met a damaged page or an inconsistent index.
bool is_corruption(const Error& error);
/// Whether SQLite could not create its `-shm` file, as on a full disk.
bool lacks_log_index(const Error& error);
/// `error` as the storage port reports it: corruption becomes {kInternal, "storage"}.
Error port_error(const Error& error);

/// The state of a connection that its statements share with it.
struct Connection {
  explicit Connection(std::string file) : path(std::move(file)) {}
  ~Connection();
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  /// The error of the call that just failed.
  Error error();

  std::string path;
  sqlite3* handle = nullptr;
  bool sync_failed = false;
  os::FileAllocator allocator;
};

/// A prepared statement. bind() before step(), which also reports what was too large to be bound;
/// what a column returns is valid until the next step() or reset(). Text and blobs are bound by
/// reference and must live until reset(). REQUIRES: its Database outlives it.
class Statement {
 public:
  Statement() = default;

  Statement& bind(int index, std::int64_t value);
  Statement& bind(int index, std::string_view text);
  Statement& bind(int index, ByteView blob);

  /// True: a row is there. False: done.
  Result<bool> step();
  /// Runs a statement that returns no row, and resets it.
  Result<void> run();
  void reset();

  std::int64_t integer(int column) const;
  std::string_view text(int column) const;
  ByteView blob(int column) const;
  bool is_null(int column) const;

 private:
  friend class Database;
  struct Finalize {
    void operator()(sqlite3_stmt* statement) const;
  };
  Statement(Connection& connection, sqlite3_stmt* statement)
      : connection_(&connection), statement_(statement) {}

  void check_bound(int code);

  Connection* connection_ = nullptr;
  std::unique_ptr<sqlite3_stmt, Finalize> statement_;
  /// Something was bound that SQLite does not take: step() says so.
  bool too_big_ = false;
};

/// Resets a statement when the scope that steps through it ends, however it ends.
class StatementScope {
 public:
  explicit StatementScope(Statement& statement) : statement_(statement) {}
  ~StatementScope() { statement_.reset(); }
  StatementScope(const StatementScope&) = delete;
  StatementScope& operator=(const StatementScope&) = delete;

 private:
  Statement& statement_;
};

/// A connection to one file. Errors name the file, and are corruption or {kInternal, "storage"}.
/// Thread: one at a time.
class Database {
 public:
  enum class Mode { kReadWriteCreate, kReadWrite, kReadOnly };

  /// `vfs`: the name of the SQLite VFS, empty for the system's.
  static Result<Database> open(const std::string& path, Mode mode, const std::string& vfs);

  Result<void> execute(const std::string& sql);
  /// Power loss may undo `sql` until the next commit or checkpoint. REQUIRES: WAL mode.
  Result<void> execute_unsynced(const std::string& sql);
  Result<Statement> prepare(const std::string& sql);
  struct Preparation {
    Statement& statement;
    const char* sql;
  };
  Result<void> prepare(std::initializer_list<Preparation> statements);
  /// The first column of the first row of a query.
  Result<std::int64_t> query_integer(const std::string& sql);
  Result<std::string> query_text(const std::string& sql);

  std::int64_t last_insert_rowid() const;
  /// Rows that the last INSERT, UPDATE or DELETE changed.
  int changes() const;
  bool in_transaction() const;
  bool read_only() const;
  /// An error once the file was deleted or moved: nobody finds what is written to it then.
  Result<void> in_place() const;

  /// An fsync failed, so the kernel may have dropped pages that it reported as written.
  bool sync_failed() const { return connection_->sync_failed; }

  /// SQLite's limit for one row. Setting it can only lower it.
  std::size_t value_bytes_max() const;
  void set_value_bytes_max(int bytes);

  /// Some builds of SQLite overwrite each page that they free, which writes as much as the content
  /// had. Turns that off, or back to the build's setting.
  Result<void> skip_zeroing(bool skips);

  /// While on, a file that is shorter than its header says can be read up to its end.
  Result<void> tolerate_truncation(bool on);
  /// Replaces all pages with those of `source`, in one transaction and without interpreting them.
  Result<void> overwrite_with(Database& source);
  /// Writes the pages of the open transaction without committing it. False: the disk refused.
  bool flush();

  /// Pages in the write-ahead log after the last commit.
  int wal_pages() const { return *wal_pages_; }
  /// Copies write-ahead log pages back into the database, as far as readers permit.
  Result<void> checkpoint();

  /// Copies the whole write-ahead log back and empties its file. False: a reader still needs it.
  Result<bool> truncate_log();

  /// Whether another connection has the file open. If not, this one keeps the others out from now.
  bool is_open_elsewhere();

  /// Whether closing leaves the write-ahead log as it is, instead of copying it back.
  void keep_log_on_close(bool keep);

  const std::string& path() const { return connection_->path; }

 private:
  explicit Database(std::unique_ptr<Connection> connection) : connection_(std::move(connection)) {}

  std::unique_ptr<Connection> connection_;
  std::unique_ptr<int> wal_pages_ = std::make_unique<int>(0);
  /// The earlier value of PRAGMA secure_delete, while zeroing is skipped.
  std::optional<std::int64_t> secure_delete_;
};

}  // namespace syncline::adapters

#include "adapters/sqlite/database.hpp"

#include <sqlite3.h>

#include <utility>

#include "adapters/sqlite/files.hpp"
#include "adapters/sqlite/tuning.hpp"
#include "base/check.hpp"
#include "storage/contents.hpp"

namespace syncline::adapters {
namespace {

constexpr const char* kCorruptReason = "corrupt";

std::string code_text(int code) { return " (SQLite error " + std::to_string(code) + ")"; }

/// Makes a checkpoint while a second connection reads. SQLite before 3.51.3 loses commits if
/// another process resets the log as a checkpoint starts. A reader prevents either that reset or
/// the checkpoint's copying. See docs/internals/decisions/0156-checkpoints-beside-litestream.md.
int checkpoint_beside_reader(const Database& database, sqlite3* handle, int mode,
                             int* frames = nullptr, int* copied = nullptr) {
  sqlite3_vfs* vfs = nullptr;
  sqlite3_file_control(handle, "main", SQLITE_FCNTL_VFS_POINTER, static_cast<void*>(&vfs));
  Connection reader({});
  // The checkpoint goes ahead without a reader too, or the log would grow without a bound.
  if (database.in_place().ok() &&
      sqlite3_open_v2(sqlite3_db_filename(handle, "main"), &reader.handle,
                      SQLITE_OPEN_READONLY | SQLITE_OPEN_NOMUTEX, vfs->zName) == SQLITE_OK)
    sqlite3_exec(reader.handle, "BEGIN; PRAGMA schema_version", nullptr, nullptr, nullptr);
  return sqlite3_wal_checkpoint_v2(handle, "main", mode, frames, copied);
}

}  // namespace

bool is_corruption(const Error& error) { return error.reason() == kCorruptReason; }

bool lacks_log_index(const Error& error) {
  return error.message().ends_with(code_text(SQLITE_IOERR_SHMSIZE)) ||
         error.message().ends_with(code_text(SQLITE_IOERR_SHMOPEN));
}

Error port_error(const Error& error) {
  return is_corruption(error) ? storage::storage_error(error.message()) : error;
}

Connection::~Connection() { sqlite3_close_v2(handle); }

Error Connection::error() {
  const int code = sqlite3_extended_errcode(handle);
  const int primary = code & 0xff;
  if (code == SQLITE_IOERR_FSYNC || code == SQLITE_IOERR_DIR_FSYNC) sync_failed = true;
  std::string message = "storage: " + path + ": " + sqlite3_errmsg(handle) + code_text(code);
  // Our statements violate a constraint, or read an oversized value, only in a damaged file. Newer
  // versions of SQLite report a file that ends inside a page as a short read.
  if (code == SQLITE_IOERR_SHORT_READ || primary == SQLITE_CORRUPT || primary == SQLITE_NOTADB ||
      primary == SQLITE_CONSTRAINT || primary == SQLITE_TOOBIG)
    return {Code::kInternal, kCorruptReason, message + "; run `syncline check " + path + "`"};
  if (primary == SQLITE_FULL || code == SQLITE_IOERR_WRITE)
    message += "; the write was not stored: free space on the disk and try again";
  return storage::storage_error(std::move(message));
}

void Statement::Finalize::operator()(sqlite3_stmt* statement) const { sqlite3_finalize(statement); }

void Statement::check_bound(int code) {
  if (code == SQLITE_TOOBIG) {
    too_big_ = true;
  } else {
    SYNCLINE_CHECK(code == SQLITE_OK, "a value could not be bound to a statement");
  }
}

Statement& Statement::bind(int index, std::int64_t value) {
  check_bound(sqlite3_bind_int64(statement_.get(), index, value));
  return *this;
}

Statement& Statement::bind(int index, std::string_view text) {
  const char* data = text.empty() ? "" : text.data();
  check_bound(
      sqlite3_bind_text64(statement_.get(), index, data, text.size(), SQLITE_STATIC, SQLITE_UTF8));
  return *this;
}

Statement& Statement::bind(int index, ByteView blob) {
  // A null pointer would bind NULL instead of an empty blob.
  const void* data = blob.empty() ? static_cast<const void*>("") : blob.data();
  check_bound(sqlite3_bind_blob64(statement_.get(), index, data, blob.size(), SQLITE_STATIC));
  return *this;
}

Result<bool> Statement::step() {
  if (std::exchange(too_big_, false))
    return storage::storage_error("storage: " + connection_->path +
                                  ": a record exceeds SQLite's limit of 1 GB");
  const int code = sqlite3_step(statement_.get());
  if (code == SQLITE_ROW) return true;
  if (code == SQLITE_DONE) return false;
  return connection_->error();
}

Result<void> Statement::run() {
  const StatementScope scope(*this);
  SYNCLINE_TRY(step());
  return {};
}

void Statement::reset() { sqlite3_reset(statement_.get()); }

std::int64_t Statement::integer(int column) const {
  return sqlite3_column_int64(statement_.get(), column);
}

std::string_view Statement::text(int column) const { return text_of(blob(column)); }

ByteView Statement::blob(int column) const {
  const auto* data =
      static_cast<const std::uint8_t*>(sqlite3_column_blob(statement_.get(), column));
  return {data, static_cast<std::size_t>(sqlite3_column_bytes(statement_.get(), column))};
}

bool Statement::is_null(int column) const {
  return sqlite3_column_type(statement_.get(), column) == SQLITE_NULL;
}

Result<Database> Database::open(const std::string& path, Mode mode, const std::string& vfs) {
  const int access = (mode == Mode::kReadOnly ? SQLITE_OPEN_READONLY : SQLITE_OPEN_READWRITE) |
                     (mode == Mode::kReadWriteCreate ? SQLITE_OPEN_CREATE : 0);
  if (mode == Mode::kReadWriteCreate && vfs.empty()) make_private(path);
  Database database(std::make_unique<Connection>(path));
  sqlite3*& handle = database.connection_->handle;
  // SQLite would read these prefixes as a URI or an in-memory database.
  const std::string name = path.starts_with("file:") || path.starts_with(':') ? "./" + path : path;
  const int code = sqlite3_open_v2(name.c_str(), &handle, access | SQLITE_OPEN_NOMUTEX,
                                   vfs.empty() ? nullptr : vfs.c_str());
  SYNCLINE_CHECK(handle != nullptr, "no memory for a database connection");
  if (code != SQLITE_OK) return database.connection_->error();
  sqlite3_extended_result_codes(handle, 1);
  sqlite3_busy_timeout(handle, kBusyMilliseconds);
  const auto remember_pages = [](void* pages, sqlite3*, const char*, int count) {
    *static_cast<int*>(pages) = count;
    return SQLITE_OK;
  };
  sqlite3_wal_hook(handle, remember_pages, database.wal_pages_.get());
  // The folder of the data may be the only place that can be written.
  SYNCLINE_TRY(database.execute("PRAGMA temp_store=MEMORY"));
  // Without it, macOS leaves committed data in the drive's cache. Other systems ignore it.
  SYNCLINE_TRY(database.execute("PRAGMA fullfsync=ON"));
  return database;
}

Result<void> Database::execute(const std::string& sql) {
  if (sqlite3_exec(connection_->handle, sql.c_str(), nullptr, nullptr, nullptr) != SQLITE_OK)
    return connection_->error();
  return {};
}

Result<void> Database::execute_unsynced(const std::string& sql) {
  SYNCLINE_TRY(execute("PRAGMA synchronous=NORMAL"));
  Result<void> outcome = execute(sql);
  // Later commits would not be durable.
  if (!execute("PRAGMA synchronous=FULL").ok()) connection_->sync_failed = true;
  return outcome;
}

Result<Statement> Database::prepare(const std::string& sql) {
  sqlite3_stmt* statement = nullptr;
  if (sqlite3_prepare_v3(connection_->handle, sql.data(), static_cast<int>(sql.size()),
                         SQLITE_PREPARE_PERSISTENT, &statement, nullptr) != SQLITE_OK)
    return connection_->error();
  return Statement(*connection_, statement);
}

Result<void> Database::prepare(std::initializer_list<Preparation> statements) {
  for (const Preparation& one : statements) {
    SYNCLINE_TRY_ASSIGN(prepared, prepare(one.sql));
    one.statement = std::move(prepared);
  }
  return {};
}

Result<std::int64_t> Database::query_integer(const std::string& sql) {
  SYNCLINE_TRY_ASSIGN(statement, prepare(sql));
  SYNCLINE_TRY(statement.step());
  return statement.integer(0);
}

Result<std::string> Database::query_text(const std::string& sql) {
  SYNCLINE_TRY_ASSIGN(statement, prepare(sql));
  SYNCLINE_TRY(statement.step());
  return std::string(statement.text(0));
}

int Database::changes() const { return sqlite3_changes(connection_->handle); }

std::int64_t Database::last_insert_rowid() const {
  return sqlite3_last_insert_rowid(connection_->handle);
}

bool Database::in_transaction() const { return sqlite3_get_autocommit(connection_->handle) == 0; }

bool Database::read_only() const { return sqlite3_db_readonly(connection_->handle, "main") == 1; }

Result<void> Database::in_place() const {
  int moved = 0;
  sqlite3_file_control(connection_->handle, "main", SQLITE_FCNTL_HAS_MOVED, &moved);
  if (moved == 0) return {};
  return storage::storage_error(
      "storage: " + path() +
      " was deleted or moved away, so writes fail; put it back or restore a backup, then restart");
}

std::size_t Database::value_bytes_max() const {
  return static_cast<std::size_t>(sqlite3_limit(connection_->handle, SQLITE_LIMIT_LENGTH, -1));
}

void Database::set_value_bytes_max(int bytes) {
  sqlite3_limit(connection_->handle, SQLITE_LIMIT_LENGTH, bytes);
}

Result<void> Database::skip_zeroing(bool skips) {
  if (skips == secure_delete_.has_value()) return {};
  if (!skips) {
    const std::optional<std::int64_t> earlier = std::exchange(secure_delete_, std::nullopt);
    return earlier == 1 ? execute("PRAGMA secure_delete=ON") : Result<void>();
  }
  SYNCLINE_TRY_ASSIGN(setting, query_integer("PRAGMA secure_delete"));
  secure_delete_ = setting;
  return setting == 1 ? execute("PRAGMA secure_delete=FAST") : Result<void>();
}

Result<void> Database::tolerate_truncation(bool on) {
  return execute(on ? "PRAGMA writable_schema=ON" : "PRAGMA writable_schema=OFF");
}

Result<void> Database::overwrite_with(Database& source) {
  sqlite3_backup* const copy =
      sqlite3_backup_init(connection_->handle, "main", source.connection_->handle, "main");
  if (copy == nullptr) return connection_->error();
  const int copied = sqlite3_backup_step(copy, -1);
  if (sqlite3_backup_finish(copy) != SQLITE_OK) return connection_->error();
  if (copied == SQLITE_DONE) return {};
  return storage::storage_error("storage: cannot copy " + source.path() + " to " + path() + ": " +
                                sqlite3_errstr(copied));
}

bool Database::flush() { return sqlite3_db_cacheflush(connection_->handle) == SQLITE_OK; }

Result<bool> Database::truncate_log() {
  // A backup may read for minutes, and writes must not wait for it.
  sqlite3_busy_timeout(connection_->handle, 0);
  // Only a reader that starts after the log was copied lets SQLite truncate it.
  int code = checkpoint_beside_reader(*this, connection_->handle, SQLITE_CHECKPOINT_PASSIVE);
  if (code == SQLITE_OK)
    code = checkpoint_beside_reader(*this, connection_->handle, SQLITE_CHECKPOINT_TRUNCATE);
  sqlite3_busy_timeout(connection_->handle, kBusyMilliseconds);
  if ((code & 0xff) == SQLITE_BUSY) return false;
  if (code != SQLITE_OK) return connection_->error();
  *wal_pages_ = 0;
  return true;
}

bool Database::is_open_elsewhere() {
  const int code =
      sqlite3_exec(connection_->handle,
                   "PRAGMA busy_timeout=0; PRAGMA locking_mode=EXCLUSIVE; BEGIN EXCLUSIVE; COMMIT",
                   nullptr, nullptr, nullptr);
  return (code & 0xff) == SQLITE_BUSY;
}

void Database::keep_log_on_close(bool keep) {
  sqlite3_db_config(connection_->handle, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, keep ? 1 : 0, nullptr);
}

Result<void> Database::checkpoint() {
  *wal_pages_ = 0;  // the next commit tells anew; until then there is nothing more to do
  int frames = 0;
  int copied = 0;
  const int code = checkpoint_beside_reader(*this, connection_->handle, SQLITE_CHECKPOINT_PASSIVE,
                                            &frames, &copied);
  // Another process, such as Litestream, is making a checkpoint.
  if ((code & 0xff) == SQLITE_BUSY) return {};
  if (code != SQLITE_OK) return connection_->error();
  if (copied == frames) return {};
  // A reader holds the rest back. The disk may be full when it ends, so the space is taken now.
  SYNCLINE_TRY_ASSIGN(pages, query_integer("PRAGMA page_count"));
  if (in_place().ok()) connection_->allocator.extend(path(), pages * kDatabasePageBytes);
  return {};
}

}  // namespace syncline::adapters

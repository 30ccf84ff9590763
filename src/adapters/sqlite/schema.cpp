#include "adapters/sqlite/schema.hpp"

#include <array>
#include <filesystem>
#include <memory>
#include <system_error>
#include <utility>

#include "adapters/os/file.hpp"
#include "adapters/os/mapped_file.hpp"
#include "adapters/os/path.hpp"
#include "adapters/sqlite/crc32c.hpp"
#include "adapters/sqlite/files.hpp"
#include "adapters/sqlite/log_drain.hpp"
#include "adapters/sqlite/tuning.hpp"

namespace syncline::adapters {
namespace {

// Bytes 68 to 71 of the file, so that `file` and we tell our databases from others: "SynL".
constexpr std::int64_t kApplicationId = 0x53796e4c;

constexpr const char* kTables = R"sql(
  CREATE TABLE object(id INTEGER PRIMARY KEY, url TEXT NOT NULL UNIQUE, head BLOB, crc INTEGER);
  CREATE TABLE identity(id INTEGER PRIMARY KEY, url TEXT NOT NULL UNIQUE);
  CREATE TABLE log(id INTEGER PRIMARY KEY, object INTEGER NOT NULL, seq INTEGER NOT NULL,
                   author INTEGER NOT NULL, time_ms INTEGER NOT NULL, bytes BLOB NOT NULL,
                   crc INTEGER NOT NULL);
  CREATE TABLE fresh_head(id INTEGER PRIMARY KEY, object INTEGER NOT NULL, bytes BLOB NOT NULL,
                          crc INTEGER NOT NULL);
  CREATE TABLE entry(object INTEGER NOT NULL, row INTEGER NOT NULL, PRIMARY KEY(object, row))
    WITHOUT ROWID;
  CREATE TABLE snapshot(object INTEGER PRIMARY KEY, upto INTEGER NOT NULL, bytes BLOB NOT NULL,
                        crc INTEGER NOT NULL);
  CREATE TABLE state(indexed INTEGER NOT NULL);
  INSERT INTO state VALUES(0);
)sql";

Error not_a_database(const std::string& path, const std::string& why) {
  return {Code::kInternal, "not_a_database",
          "storage: " + path + " is not a Syncline database: " + why +
              ". The file was not changed; choose another path. To replace a hub's damaged "
              "database, run `syncline restore BACKUP`"};
}

/// Up to the first 100 bytes of a file (https://www.sqlite.org/fileformat2.html, section 1.3).
/// Empty if the file does not exist.
Result<std::string> read_header(const std::string& path) {
  std::error_code failed;
  const std::optional<os::File> file = os::File::open(path, os::File::Mode::kRead, failed);
  if (failed == std::errc::no_such_file_or_directory) return std::string();
  std::array<char, 100> header{};
  const std::size_t size = file ? file->read(header, failed) : 0;
  if (failed) return not_writable(path, failed.message());
  return std::string(header.data(), size);
}

// SQLite takes a short garbage file for an empty database, so the first bytes are looked at here.
Result<void> check_header(const std::string& path) {
  static constexpr std::string_view kMagic("SQLite format 3\0", 16);
  SYNCLINE_TRY_ASSIGN(header, read_header(path));
  if (!header.empty() && !header.starts_with(kMagic))
    return not_a_database(path, "it has no SQLite header");
  return {};
}

Result<void> check_version(Database& database) {
  SYNCLINE_TRY_ASSIGN(id, database.query_integer("PRAGMA application_id"));
  SYNCLINE_TRY_ASSIGN(version, database.query_integer("PRAGMA user_version"));
  if (id != kApplicationId)
    return not_a_database(database.path(), "it is empty or belongs to another program");
  if (version > kSchemaVersionWithRows)
    return Error(Code::kInternal, "newer_version",
                 "storage: " + database.path() + " was written by a newer Syncline (format " +
                     std::to_string(version) + ", this version reads up to " +
                     std::to_string(kSchemaVersionWithRows) +
                     "): run that version, or a newer one");
  return {};
}

Result<void> create_tables(Database& database) {
  return database.execute("BEGIN IMMEDIATE;" + std::string(kTables) +
                          "PRAGMA application_id=" + std::to_string(kApplicationId) +
                          ";PRAGMA user_version=" + std::to_string(kSchemaVersion) + ";COMMIT");
}

Result<Database> open_existing(const std::string& path, Database::Mode mode,
                               const std::string& vfs) {
  SYNCLINE_TRY(check_header(path));
  SYNCLINE_TRY(check_no_drain(path));
  SYNCLINE_TRY_ASSIGN(database, Database::open(path, mode, vfs));
  SYNCLINE_TRY(database.tolerate_truncation(true));
  SYNCLINE_TRY(database.execute("PRAGMA cell_size_check=ON"));
  const auto tables = database.query_integer("SELECT count(sql) FROM sqlite_master");
  if (!tables.ok() && is_corruption(tables.error()))
    return not_a_database(path, "its first page is damaged");
  if (!tables.ok()) return tables.error();
  SYNCLINE_TRY(check_version(database));
  return std::move(database);
}

/// A checksum over fields of any length: texts are ended by a zero byte, numbers have eight bytes.
class Checksum {
 public:
  Checksum& text(std::string_view value) {
    static constexpr std::array<std::uint8_t, 1> kEnd{0};
    crc_ = crc32c(crc32c(crc_, view_of(value)), kEnd);
    return *this;
  }
  Checksum& number(std::uint64_t value) {
    std::array<std::uint8_t, 8> bytes{};
    for (std::uint8_t& byte : bytes) {
      byte = static_cast<std::uint8_t>(value);
      value >>= 8;
    }
    crc_ = crc32c(crc_, bytes);
    return *this;
  }
  std::uint32_t bytes(ByteView value) const { return crc32c(crc_, value); }

 private:
  std::uint32_t crc_ = 0;
};

}  // namespace

Result<Database> open_for_writing(const std::string& path, const SchemaOptions& options) {
  SYNCLINE_TRY(check_header(path));
  auto opened = Database::open(path, Database::Mode::kReadWriteCreate, options.vfs);
  if (!opened.ok()) return not_writable(path, opened.error().message());
  Database& database = *opened;
  // SQLite maps it at the first query, and gives an empty one the database's mode and owner.
  if (options.vfs.empty()) os::prepare_mapped_file(path + "-shm");
  // Until the writer has started: the log may belong to another file (repair.cpp).
  database.keep_log_on_close(file_exists(path + "-wal"));

  SYNCLINE_TRY_ASSIGN(tables, database.query_integer("SELECT count(*) FROM sqlite_master"));
  if (database.read_only()) return not_writable(path, "the file is read-only");
  if (tables != 0) SYNCLINE_TRY(check_version(database));
  if (tables == 0) SYNCLINE_TRY(database.execute("PRAGMA auto_vacuum=INCREMENTAL"));

  // FULL: every commit is synced. Checkpoints are the writer's, between two commits: it hears of
  // the log's length by a hook, which a pragma wal_autocheckpoint would take away.
  SYNCLINE_TRY_ASSIGN(mode, database.query_text("PRAGMA journal_mode=WAL"));
  if (mode != "wal")
    return not_writable(path, "its file system does not support SQLite's WAL mode");
  SYNCLINE_TRY(database.execute("PRAGMA synchronous=FULL; PRAGMA journal_size_limit=" +
                                std::to_string(kBusyWalBytesMax)));
  // Deleted content is overwritten. The default depends on the build of SQLite.
  SYNCLINE_TRY(database.execute("PRAGMA secure_delete=ON"));
  if (options.pages_max != 0)
    SYNCLINE_TRY(database.execute("PRAGMA max_page_count=" + std::to_string(options.pages_max)));
  if (options.value_bytes_max != 0) database.set_value_bytes_max(options.value_bytes_max);
  if (tables == 0) SYNCLINE_TRY(create_tables(database));
  return opened;
}

Result<Database> open_for_reading(const std::string& path, const SchemaOptions& options) {
  return Database::open(path, Database::Mode::kReadOnly, options.vfs);
}

Result<Database> open_for_repair(const std::string& path, const SchemaOptions& options) {
  SYNCLINE_TRY_ASSIGN(database, open_existing(path, Database::Mode::kReadWrite, options.vfs));
  database.keep_log_on_close(true);  // until the repair has succeeded
  return std::move(database);
}

Result<Database> open_for_inspection(const std::string& path) {
  // A read-only connection leaves an existing write-ahead log alone, but cannot remove the one
  // that it creates otherwise.
  const bool has_log = file_exists(path + "-wal");
  return open_existing(path, has_log ? Database::Mode::kReadOnly : Database::Mode::kReadWrite, {});
}

Result<Database> create_database(const std::string& path) {
  SYNCLINE_TRY_ASSIGN(database, Database::open(path, Database::Mode::kReadWriteCreate, {}));
  SYNCLINE_TRY(database.execute(
      "PRAGMA journal_mode=OFF; PRAGMA synchronous=FULL; PRAGMA auto_vacuum=INCREMENTAL"));
  SYNCLINE_TRY(create_tables(database));
  return std::move(database);
}

bool is_backup(const std::string& path) {
  constexpr std::size_t kJournalModeAt = 18;
  constexpr std::size_t kApplicationIdAt = 68;
  std::error_code failed;
  if (!std::filesystem::is_regular_file(os::to_path(path), failed)) return false;
  const Result<std::string> header = read_header(path);
  return header.ok() && header->size() > kApplicationIdAt && (*header)[kJournalModeAt] == 1 &&
         header->substr(kApplicationIdAt, 4) == "SynL";
}

Result<void> insert_update(Statement& insert, LogIds ids, const storage::Record& record) {
  const std::int64_t checksum =
      log_checksum(record.object, record.seq, record.author, record.time_ms, record.bytes);
  insert.bind(1, ids.row).bind(2, ids.object).bind(3, static_cast<std::int64_t>(record.seq));
  return insert.bind(4, ids.author)
      .bind(5, record.time_ms)
      .bind(6, record.bytes)
      .bind(7, checksum)
      .run();
}

std::uint32_t head_checksum(std::string_view object, ByteView head) {
  return Checksum().text(object).bytes(head);
}

std::uint32_t snapshot_checksum(std::string_view object, std::uint64_t upto, ByteView snapshot) {
  return Checksum().text(object).number(upto).bytes(snapshot);
}

std::uint32_t log_checksum(std::string_view object, std::uint64_t seq, std::string_view author,
                           std::int64_t time_ms, ByteView bytes) {
  return Checksum()
      .text(object)
      .number(seq)
      .text(author)
      .number(static_cast<std::uint64_t>(time_ms))
      .bytes(bytes);
}

}  // namespace syncline::adapters

// The tables of a Syncline database file, and the checks made before anything is written to one.
//
//   object(id, url, head, crc)                  the newest head the index knows of
//   identity(id, url)                           authors
//   log(id, object, seq, author, time_ms, bytes, crc)   updates, in order of arrival: appended only
//   fresh_head(id, object, bytes, crc)          heads, in order of arrival: appended, then emptied
//   entry(object, row)                          index of the log rows up to state.indexed
//   snapshot(object, upto, bytes, crc)          folded states (rows.hpp)
//   state(indexed)
//   query_row(object, bytes, crc)               a cache, in version 2 only (query_rows.hpp)
//
// A commit only appends to log and fresh_head. Rows newer than state.indexed are "fresh": found
// through memory (fresh.hpp), and moved into the index thousands at a time.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "adapters/sqlite/database.hpp"
#include "storage/storage.hpp"

namespace syncline::adapters {

/// PRAGMA user_version of a new file, and of one with the table query_row.
inline constexpr std::int64_t kSchemaVersion = 1;
inline constexpr std::int64_t kSchemaVersionWithRows = 2;

struct SchemaOptions {
  std::string vfs;             ///< name of the SQLite VFS; empty: the system's
  std::int64_t pages_max = 0;  ///< of 4 KiB, that the database may have; 0: as many as fit the disk
  int value_bytes_max = 0;     ///< of one row; 0: SQLite's limit
};

/// Opens `path` for the writer, and makes a new database where there is no file or an empty one.
/// A file that is not ours, or of a newer program, is left as it is. Errors: corruption,
/// {kInternal, "storage", "not_writable", "not_a_database" or "newer_version"}.
Result<Database> open_for_writing(const std::string& path, const SchemaOptions& options);

/// A second connection to a database that open_for_writing() opened.
Result<Database> open_for_reading(const std::string& path, const SchemaOptions& options);

/// Opens an existing database that may be truncated, to repair it. Errors as open_for_writing().
Result<Database> open_for_repair(const std::string& path, const SchemaOptions& options);

/// Like open_for_repair(), but only to read. Another process may be writing.
Result<Database> open_for_inspection(const std::string& path);

/// Creates the tables in a new file without a journal, for salvage_into().
Result<Database> create_database(const std::string& path);

/// Whether `path` is a Syncline database that no hub has opened: a hub switches it to WAL mode.
bool is_backup(const std::string& path);

struct LogIds {
  std::int64_t row = 0;
  std::int64_t object = 0;
  std::int64_t author = 0;
};
/// Runs `insert`, which is "INSERT INTO log VALUES(?1,?2,?3,?4,?5,?6,?7)".
Result<void> insert_update(Statement& insert, LogIds ids, const storage::Record& record);

/// The checksums of the rows. They cover the URLs too, so a row under a wrong id is noticed.
std::uint32_t head_checksum(std::string_view object, ByteView head);
std::uint32_t snapshot_checksum(std::string_view object, std::uint64_t upto, ByteView snapshot);
std::uint32_t log_checksum(std::string_view object, std::uint64_t seq, std::string_view author,
                           std::int64_t time_ms, ByteView bytes);

}  // namespace syncline::adapters

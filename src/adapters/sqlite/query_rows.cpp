#include "adapters/sqlite/query_rows.hpp"

#include <algorithm>
#include <utility>

#include "adapters/sqlite/schema.hpp"

namespace syncline::adapters {

Result<bool> has_query_rows(Database& database) {
  SYNCLINE_TRY_ASSIGN(version, database.query_integer("PRAGMA user_version"));
  return version >= kSchemaVersionWithRows;
}

Result<std::vector<Bytes>> QueryRowReader::read(std::span<const std::string> urls) {
  if (!is_prepared_)
    SYNCLINE_TRY(database_.prepare(
        {{select_,
          "SELECT url, bytes, query_row.crc FROM object LEFT JOIN query_row ON object = id"
          " WHERE url >= ?1 ORDER BY url"}}));
  is_prepared_ = true;
  const StatementScope scope(select_);
  std::vector<Bytes> rows;
  std::size_t total = 0;
  bool found = false;
  for (const std::string& url : urls) {
    if (total >= storage::kSmallPageBytes) break;
    // A step costs a third of a search, and mostly finds the next URL.
    Result<bool> next = found ? select_.step() : false;
    if (next.ok() && !(*next && select_.text(0) == url)) {
      select_.reset();
      next = select_.bind(1, url).step();
    }
    if (!next.ok()) return next.error();
    found = *next;
    const ByteView bytes = found && select_.text(0) == url ? select_.blob(1) : ByteView();
    const bool is_sound = !bytes.empty() && head_checksum(url, bytes) == select_.integer(2);
    rows.push_back(is_sound ? Bytes(bytes.begin(), bytes.end()) : Bytes());
    total += bytes.size();
  }
  return rows;
}

Result<void> QueryRowWriter::open() {
  // No page that was read so far may be stored.
  if (std::exchange(is_open_, true)) slots_.fill({.write = writes_ + 1});
  SYNCLINE_TRY_ASSIGN(has_table, has_query_rows(database_));
  has_table_ = has_table;
  return has_table ? prepare() : Result<void>();
}

Result<void> QueryRowWriter::prepare() {
  return database_.prepare({{insert_, "INSERT OR REPLACE INTO query_row VALUES(?1,?2,?3)"},
                            {erase_, "DELETE FROM query_row WHERE object = ?1"}});
}

Result<void> QueryRowWriter::note_change(std::int64_t object) {
  Slot& slot = slot_of(object);
  slot.write = std::max(slot.write, writes_);
  if (!has_table_ || std::exchange(slot.cleared, object) == object) return {};
  return erase_.bind(1, object).run();
}

Result<void> QueryRowWriter::store(std::span<const storage::SmallPage> pages) {
  SYNCLINE_TRY(database_.execute("BEGIN IMMEDIATE"));
  if (!has_table_) {
    SYNCLINE_TRY(
        database_.execute("CREATE TABLE query_row(object INTEGER PRIMARY KEY, bytes BLOB NOT NULL,"
                          " crc INTEGER NOT NULL); PRAGMA user_version=" +
                          std::to_string(kSchemaVersionWithRows)));
    SYNCLINE_TRY(prepare());
  }
  for (const storage::SmallPage& page : pages)
    for (const storage::SmallObject& object : page.objects) {
      Slot& slot = slot_of(object.id);
      if (slot.write > page.as_of) continue;
      slot.cleared = 0;
      insert_.bind(1, object.id).bind(2, object.row);
      SYNCLINE_TRY(insert_.bind(3, std::int64_t{head_checksum(object.url, object.row)}).run());
    }
  SYNCLINE_TRY(database_.execute("COMMIT"));
  has_table_ = true;
  return {};
}

void QueryRowWriter::rolled_back() {
  for (Slot& slot : slots_) slot.cleared = 0;
}

}  // namespace syncline::adapters

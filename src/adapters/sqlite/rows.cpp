#include "adapters/sqlite/rows.hpp"

#include <algorithm>
#include <utility>

#include "adapters/sqlite/crc32c.hpp"
#include "adapters/sqlite/schema.hpp"
#include "storage/contents.hpp"

namespace syncline::adapters {
namespace {

/// No CRC-32C has this value, so every version of Syncline treats the row as damaged.
constexpr std::int64_t kDamageMark = -1;
/// Rows of one snapshot. Their keys must not collide with those of the next object.
constexpr std::int64_t kSnapshotRowsMax = 1024;
/// Version 0.1 reads only snapshots of one row.
constexpr std::size_t kSnapshotRowBytes = std::size_t{16} << 20;
/// The rows of a larger snapshot are small, since SQLite copies a row to write or read it.
constexpr std::size_t kSnapshotPartBytes = std::size_t{1} << 20;
/// SQLite's limit applies to the whole row; this leaves room for the other columns.
constexpr std::size_t kRowOverheadBytes = 64;

std::int64_t key_of_part(ObjectKey object, std::int64_t part) {
  // Unsigned, because a damaged file may hold any id.
  const std::uint64_t first = static_cast<std::uint64_t>(object.id) * kSnapshotRowsMax;
  return part == 0 ? object.id
                   : static_cast<std::int64_t>(0 - first - static_cast<std::uint64_t>(part));
}

}  // namespace

Result<void> Snapshots::prepare(Database& database) {
  row_bytes_max_ = std::min(kSnapshotRowBytes, database.value_bytes_max() - kRowOverheadBytes);
  return database.prepare({{select_, "SELECT upto, bytes, crc FROM snapshot WHERE object = ?1"},
                           {size_, "SELECT length(bytes) FROM snapshot WHERE object = ?1"},
                           {insert_, "INSERT OR REPLACE INTO snapshot VALUES(?1,?2,?3,?4)"},
                           {erase_, "DELETE FROM snapshot WHERE object BETWEEN ?1 AND ?2"}});
}

std::uint64_t Snapshots::size(ObjectKey object) {
  std::uint64_t bytes = 0;
  for (std::int64_t part = 0; part < kSnapshotRowsMax; ++part) {
    const StatementScope scope(size_);
    const Result<bool> found = size_.bind(1, key_of_part(object, part)).step();
    if (!found.ok() || !*found) break;
    bytes += static_cast<std::uint64_t>(size_.integer(0));
  }
  return bytes;
}

Result<void> Snapshots::read(ObjectKey object, storage::Stored& stored) {
  std::int64_t checksum = 0;
  std::uint32_t so_far = 0;
  for (std::int64_t part = 0; part < kSnapshotRowsMax; ++part) {
    const StatementScope scope(select_);
    SYNCLINE_TRY_ASSIGN(found, select_.bind(1, key_of_part(object, part)).step());
    if (!found && part == 0) return {};
    if (!found) break;
    if (part == 0) {
      stored.upto = static_cast<std::uint64_t>(select_.integer(0));
      checksum = select_.integer(2);
      so_far = snapshot_checksum(object.url, stored.upto, {});
      if (checksum == kDamageMark) return storage::damage_error(std::string(select_.text(1)));
    }
    const ByteView bytes = select_.blob(1);
    so_far = crc32c(so_far, bytes);
    if (part == 0 && so_far != checksum) stored.snapshot.reserve(size(object));
    stored.snapshot.insert(stored.snapshot.end(), bytes.begin(), bytes.end());
    if (so_far == checksum) return {};
  }
  return storage::damage_error("the snapshot fails its checksum");
}

Result<void> Snapshots::write(ObjectKey object, std::uint64_t upto, ByteView snapshot) {
  SYNCLINE_TRY(erase(object));
  const std::int64_t checksum = snapshot_checksum(object.url, upto, snapshot);
  const std::size_t part_bytes =
      std::max<std::size_t>(kSnapshotPartBytes, snapshot.size() / kSnapshotRowsMax + 1);
  const std::size_t row_bytes =
      snapshot.size() <= row_bytes_max_ ? snapshot.size() : std::min(part_bytes, row_bytes_max_);
  for (std::int64_t part = 0; part < kSnapshotRowsMax; ++part) {
    const ByteView bytes = snapshot.first(std::min(snapshot.size(), row_bytes));
    snapshot = snapshot.subspan(bytes.size());
    insert_.bind(1, key_of_part(object, part)).bind(2, static_cast<std::int64_t>(upto));
    SYNCLINE_TRY(insert_.bind(3, bytes).bind(4, checksum).run());
    if (snapshot.empty()) return {};
  }
  return storage::storage_error("storage: the snapshot of " + std::string(object.url) +
                                " needs more than " + std::to_string(kSnapshotRowsMax) + " rows");
}

Result<void> Snapshots::mark_damaged(ObjectKey object, std::string_view problem) {
  insert_.bind(1, object.id).bind(2, std::int64_t{0});
  return insert_.bind(3, view_of(problem)).bind(4, kDamageMark).run();
}

Result<bool> Snapshots::is_marked(ObjectKey object) {
  const StatementScope scope(select_);
  SYNCLINE_TRY_ASSIGN(found, select_.bind(1, object.id).step());
  return found && select_.integer(2) == kDamageMark;
}

Result<void> Snapshots::erase(ObjectKey object) {
  SYNCLINE_TRY(erase_.bind(1, object.id).bind(2, object.id).run());
  return erase_.bind(1, key_of_part(object, kSnapshotRowsMax - 1))
      .bind(2, key_of_part(object, 1))
      .run();
}

Result<void> Rows::prepare(Database& database) {
  SYNCLINE_TRY(snapshots_.prepare(database));
  return database.prepare(
      {{head_, "SELECT head, crc FROM object WHERE id = ?1"},
       {fresh_head_, "SELECT bytes, crc FROM fresh_head WHERE id = ?1"},
       {entries_, "SELECT row FROM entry WHERE object = ?1 ORDER BY row"},
       {log_, "SELECT object, seq, author, time_ms, bytes, crc FROM log WHERE id = ?1"},
       {identity_, "SELECT url FROM identity WHERE id = ?1"}});
}

Result<Bytes> Rows::head(ObjectKey object, std::int64_t fresh_row) {
  Statement& select = fresh_row == 0 ? head_ : fresh_head_;
  const StatementScope scope(select);
  SYNCLINE_TRY_ASSIGN(found, select.bind(1, fresh_row == 0 ? object.id : fresh_row).step());
  if (!found) return storage::damage_error("the metadata is missing");
  if (fresh_row == 0 && select.is_null(0)) return Bytes();
  const ByteView bytes = select.blob(0);
  if (head_checksum(object.url, bytes) != select.integer(1))
    return storage::damage_error("the metadata fails its checksum");
  return Bytes(bytes.begin(), bytes.end());
}

Result<std::vector<std::int64_t>> Rows::indexed(ObjectKey object) {
  std::vector<std::int64_t> rows;
  const StatementScope scope(entries_);
  entries_.bind(1, object.id);
  for (;;) {
    SYNCLINE_TRY_ASSIGN(found, entries_.step());
    if (!found) return rows;
    rows.push_back(entries_.integer(0));
  }
}

Result<std::optional<storage::Record>> Rows::update(ObjectKey object, std::int64_t row,
                                                    Authors& authors) {
  const StatementScope scope(log_);
  SYNCLINE_TRY_ASSIGN(found, log_.bind(1, row).step());
  if (!found) return std::optional<storage::Record>();
  SYNCLINE_TRY_ASSIGN(name, author(log_.integer(2), authors));
  const ByteView bytes = log_.blob(4);
  storage::Record record{.object = std::string(object.url),
                         .seq = static_cast<std::uint64_t>(log_.integer(1)),
                         .kind = storage::RecordKind::kUpdate,
                         .author = std::move(name),
                         .time_ms = log_.integer(3),
                         .bytes = Bytes(bytes.begin(), bytes.end())};
  const std::uint32_t checksum =
      log_checksum(object.url, record.seq, record.author, record.time_ms, record.bytes);
  if (log_.integer(0) != object.id || checksum != log_.integer(5))
    return storage::damage_error("update " + std::to_string(record.seq) + " fails its checksum");
  return std::optional(std::move(record));
}

Result<std::string> Rows::author(std::int64_t id, Authors& authors) {
  if (const auto known = authors.find(id); known != authors.end()) return known->second;
  const StatementScope scope(identity_);
  SYNCLINE_TRY_ASSIGN(found, identity_.bind(1, id).step());
  // An unknown author fails the checksum of the update.
  return authors.emplace(id, found ? identity_.text(0) : "").first->second;
}

}  // namespace syncline::adapters

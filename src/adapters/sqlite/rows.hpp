// Reads the rows of one object and verifies their checksums. Shared by the reader and by salvage.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "adapters/sqlite/database.hpp"
#include "storage/storage.hpp"

namespace syncline::adapters {

/// An object, as its rows refer to it.
struct ObjectKey {
  std::int64_t id = 0;
  std::string_view url;
};

/// The table `snapshot`. A large snapshot continues in further rows
/// with negative keys; the first row's checksum covers all of it.
class Snapshots {
 public:
  Result<void> prepare(Database& database);

  /// Returns the snapshot's size without reading it. Rows that cannot be read do not count.
  std::uint64_t size(ObjectKey object);
  /// Sets `stored.snapshot` and `stored.upto` if the object has a snapshot. Errors as Rows.
  Result<void> read(ObjectKey object, storage::Stored& stored);
  Result<void> write(ObjectKey object, std::uint64_t upto, ByteView snapshot);
  /// Stores a row that makes every read fail with `problem`.
  Result<void> mark_damaged(ObjectKey object, std::string_view problem);
  Result<bool> is_marked(ObjectKey object);
  Result<void> erase(ObjectKey object);

 private:
  Statement select_, size_, insert_, erase_;
  std::size_t row_bytes_max_ = 0;
};

/// Errors: {kInternal, "damaged"} with a short description that does not name the object, or those
/// of Database. REQUIRES: the database outlives it.
class Rows {
 public:
  /// Authors by id. Missing ones are looked up and added.
  using Authors = std::unordered_map<std::int64_t, std::string>;

  Result<void> prepare(Database& database);

  /// The head in row `fresh_row` of `fresh_head`, or in `object` if that is 0. Empty if the object
  /// has none.
  Result<Bytes> head(ObjectKey object, std::int64_t fresh_row);
  /// The object's log rows that the table `entry` lists, oldest first.
  Result<std::vector<std::int64_t>> indexed(ObjectKey object);
  /// nullopt if the row does not exist.
  Result<std::optional<storage::Record>> update(ObjectKey object, std::int64_t row,
                                                Authors& authors);
  Snapshots& snapshots() { return snapshots_; }

 private:
  Result<std::string> author(std::int64_t id, Authors& authors);

  Statement head_, fresh_head_, entries_, log_, identity_;
  Snapshots snapshots_;
};

}  // namespace syncline::adapters

// The table `query_row`, which has the rows of a storage::RowStore. It is made with its first row,
// and raises the file's version, because an earlier release would not delete stale rows.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <span>

#include "adapters/sqlite/rows.hpp"
#include "adapters/sqlite/tuning.hpp"
#include "storage/row_store.hpp"

namespace syncline::adapters {

Result<bool> has_query_rows(Database& database);

/// REQUIRES: the database outlives it.
class QueryRowReader {
 public:
  explicit QueryRowReader(Database& database) : database_(database) {}

  /// As RowStore::read_rows(). REQUIRES: has_query_rows().
  Result<std::vector<Bytes>> read(std::span<const std::string> urls);

 private:
  Database& database_;
  Statement select_;
  bool is_prepared_ = false;
};

/// Writes are numbered from 1, in the order in which they are made. Thread: the writer's.
class QueryRowWriter {
 public:
  /// Both must outlive it. `has_table` tells other threads.
  QueryRowWriter(Database& database, std::atomic<bool>& has_table)
      : database_(database), has_table_(has_table) {}

  /// Call it at the start, and after a repair, which changes the objects' IDs.
  Result<void> open();
  /// Call it once for each append and fold, before it is made or has failed.
  void count_write() { ++writes_; }
  /// Deletes the object's row. REQUIRES: a transaction is open.
  Result<void> note_change(std::int64_t object);
  /// Stores them in a transaction of their own, which an error leaves open.
  Result<void> store(std::span<const storage::SmallPage> pages);
  void rolled_back();

 private:
  /// The last change of the objects whose IDs share it.
  struct Slot {
    std::uint64_t write = 0;
    /// One of them, which has no row.
    std::int64_t cleared = 0;
  };

  Slot& slot_of(std::int64_t object) {
    return slots_[static_cast<std::size_t>(object) % slots_.size()];
  }
  Result<void> prepare();

  Database& database_;
  std::atomic<bool>& has_table_;
  Statement insert_, erase_;
  bool is_open_ = false;
  std::uint64_t writes_ = 0;
  std::array<Slot, kChangeSlots> slots_ = {};
};

}  // namespace syncline::adapters

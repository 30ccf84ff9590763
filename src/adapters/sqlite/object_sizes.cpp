#include "adapters/sqlite/object_sizes.hpp"

namespace syncline::adapters {
namespace {

/// Fewer rows are read again, at about 1 µs each.
constexpr std::size_t kCachedRowsMin = 8;
/// A shorter snapshot has one row.
constexpr std::int64_t kSnapshotPartMin = std::int64_t{1} << 20;

/// `row` has the columns seq and length(bytes) first.
void add_row(const Statement& row, std::int64_t upto, storage::Sizes& sizes) {
  (row.integer(0) > upto ? sizes.log : sizes.folded) += static_cast<std::uint64_t>(row.integer(1));
}

}  // namespace

Result<void> ObjectSizes::prepare(Database& database) {
  return database.prepare(
      {{snapshot_, "SELECT upto, length(bytes) FROM snapshot WHERE object = ?1"},
       {indexed_,
        "SELECT seq, length(bytes), row, time_ms FROM entry CROSS JOIN log ON log.id = entry.row "
        "WHERE entry.object = ?1 AND row >= ?2 ORDER BY row"},
       {row_, "SELECT seq, length(bytes) FROM log WHERE id = ?1"}});
}

std::optional<storage::Sizes> ObjectSizes::measure(ObjectKey object, Snapshots& snapshots,
                                                   std::span<const std::int64_t> fresh) {
  const Result<storage::Sizes> sizes = read(object, snapshots, fresh);
  return sizes.ok() ? std::optional(*sizes) : std::nullopt;
}

Result<storage::Sizes> ObjectSizes::read(ObjectKey object, Snapshots& snapshots,
                                         std::span<const std::int64_t> fresh) {
  const StatementScope snapshot_scope(snapshot_);
  SYNCLINE_TRY_ASSIGN(has_snapshot, snapshot_.bind(1, object.id).step());
  const std::int64_t upto = has_snapshot ? snapshot_.integer(0) : 0;
  const std::int64_t first_part = has_snapshot ? snapshot_.integer(1) : 0;

  const auto cached = cache_.extract(object.id);
  Sums sums = cached && cached.mapped().upto == upto ? cached.mapped() : Sums{.upto = upto};
  SYNCLINE_TRY_ASSIGN(is_continued, add_indexed(object, sums));
  if (!is_continued) SYNCLINE_TRY(add_indexed(object, sums = {.upto = upto}));
  if (sums.rows >= kCachedRowsMin) cache_.emplace(object.id, sums);

  storage::Sizes sizes = sums.sizes;
  sizes.snapshot = first_part < kSnapshotPartMin ? static_cast<std::uint64_t>(first_part)
                                                 : snapshots.size(object);
  for (const std::int64_t row : fresh) {
    const StatementScope scope(row_);
    SYNCLINE_TRY_ASSIGN(found, row_.bind(1, row).step());
    if (found) add_row(row_, upto, sizes);
  }
  return sizes;
}

Result<bool> ObjectSizes::add_indexed(ObjectKey object, Sums& sums) {
  const StatementScope scope(indexed_);
  indexed_.bind(1, object.id).bind(2, sums.row);
  if (sums.rows > 0) {
    SYNCLINE_TRY_ASSIGN(found, indexed_.step());
    if (!found || indexed_.integer(2) != sums.row || indexed_.integer(3) != sums.time_ms)
      return false;
  }
  for (;;) {
    SYNCLINE_TRY_ASSIGN(found, indexed_.step());
    if (!found) return true;
    add_row(indexed_, sums.upto, sums.sizes);
    sums.row = indexed_.integer(2);
    sums.time_ms = indexed_.integer(3);
    ++sums.rows;
  }
}

}  // namespace syncline::adapters

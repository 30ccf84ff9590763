// RowCache: what queries have learnt of the objects under one glob. A row has an object's rights,
// and a cell for each column and each sight that was read.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/compiler.hpp"
#include "base/function_ref.hpp"
#include "room/lists/stored_row.hpp"
#include "stored/head.hpp"
#include "table/lists/list_space.hpp"

namespace syncline::table {

using ColumnId = std::uint64_t;
/// The column of the small fields (room/lists/small_fields.hpp), which lasts as long as the rows.
inline constexpr ColumnId kFieldsColumn = 0;
/// A Sight::key(); null if rules hide nothing.
using SightKey = std::shared_ptr<const Bytes>;

/// Identity. Thread: the executor of its space.
class RowCache {
 public:
  /// A row that is dropped, or that did not fit, still serves the scans that hold it.
  class Row {
   public:
    explicit Row(std::string object) : url(std::move(object)) {}
    /// Returns null if the cell is not cached.
    const Value* cell(ColumnId column, const SightKey& sight) const;
    /// A scan mostly waits for memory, so it announces the rows that it will test soon.
    void prefetch() const {
      for (std::size_t i = 0; i < std::min<std::size_t>(cells_.size(), 4); ++i)
        SYNCLINE_PREFETCH(&cells_[i]);
    }
    /// Call it before adding the cells of a room whose last update was `last`.
    void note_seq(std::uint64_t last) { seq = cells_.empty() ? last : std::min(seq, last); }
    /// REQUIRES: the cache has the row.
    const stored::Tenant* tenant() const { return account_->tenant.get(); }

    const std::string url;
    /// Only the fields that decide rights, shared by all rows with the same. Null until
    /// `has_head`, and if the storage has no readable head of a live object.
    std::shared_ptr<stored::Head> rights;
    std::uint64_t head_hash = 0;
    /// The last update that all its cells include; 0 if that is unknown.
    std::uint64_t seq = 0;
    bool has_head = false;
    /// As far as the last scan has seen, the storage's row needs no addition.
    bool has_stored_row = false;
    /// A scan is reading its head or its room, and posts `waiting` afterwards.
    bool is_busy = false;
    std::vector<std::function<void()>> waiting;

   private:
    friend class RowCache;
    struct Cell {
      ColumnId column = 0;
      SightKey sight;
      Value value;
    };
    std::vector<Cell>::const_iterator place_of(ColumnId column, const SightKey& sight) const;

    /// By column, then by sight.
    std::vector<Cell> cells_;
    /// 0 unless the cache has the row.
    std::uint64_t bytes_ = 0;
    std::shared_ptr<ListSpace::Account> account_;
  };

  /// `space` must outlive it. `topic` brings the notices for the glob.
  RowCache(ListSpace& space, Handle topic) : space_(space), topic_(std::move(topic)) {}
  ~RowCache();
  RowCache(const RowCache&) = delete;
  RowCache& operator=(const RowCache&) = delete;

  /// Returns an empty row if there is none. Take it before the read that fills it, so that a
  /// notice in between discards the result.
  std::shared_ptr<Row> row(std::string_view url);
  /// `stored` is the object's encoded head.
  void set_rights(Row& row, ByteView stored);
  /// The same from a stored row. Returns false if its rights cannot be decoded.
  bool set_rights(Row& row, const room::StoredRow& stored);
  /// Does nothing if the row is dropped, or the cell is there or does not fit.
  void put(Row& row, ColumnId column, const SightKey& sight, Value value);

  void drop(const std::string& url);
  /// Examines the rows whose URLs begin with `prefix`.
  void drop_if(std::string_view prefix, FunctionRef<bool(const Row&)> is_dropped);
  /// Grows with each call of those two, whether or not it has found a row.
  std::uint64_t drops() const { return drops_; }
  void erase_column(ColumnId column);
  /// Forgets the rights that no row has any more.
  void sweep();

 private:
  struct Rights {
    std::shared_ptr<stored::Head> head;
    /// That of the first row with them.
    std::shared_ptr<ListSpace::Account> account;
  };

  bool use_known_rights(Row& row, const std::string& encoded) const;
  void add_rights(Row& row, std::string encoded, stored::Head rights);
  void release(Row& row);

  ListSpace& space_;
  /// The keys are the rows' own URLs.
  std::map<std::string_view, std::shared_ptr<Row>> rows_;
  /// Behind the row that was taken last. Scans go in the order of the URLs, so it saves a search.
  decltype(rows_)::iterator next_ = rows_.end();
  /// By their encoding.
  std::unordered_map<std::string, Rights> rights_;
  std::uint64_t drops_ = 0;
  const Handle topic_;
};

}  // namespace syncline::table

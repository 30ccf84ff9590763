// ObjectSizes: adds up the lengths of an object's rows, without reading their content.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <unordered_map>

#include "adapters/sqlite/rows.hpp"

namespace syncline::adapters {

/// REQUIRES: the database outlives it. Thread: the reader's.
class ObjectSizes {
 public:
  Result<void> prepare(Database& database);

  /// `fresh`: the object's rows that the table `entry` lacks. Returns nullopt if a row cannot be
  /// read; loading the object says why.
  std::optional<storage::Sizes> measure(ObjectKey object, Snapshots& snapshots,
                                        std::span<const std::int64_t> fresh);

 private:
  /// The sums of an object's indexed rows up to `row`. The number of a deleted row can be used
  /// again, so its time identifies it too.
  struct Sums {
    std::int64_t upto = 0;
    std::int64_t row = 0;
    std::int64_t time_ms = 0;
    std::size_t rows = 0;
    storage::Sizes sizes = {};
  };

  Result<storage::Sizes> read(ObjectKey object, Snapshots& snapshots,
                              std::span<const std::int64_t> fresh);
  /// Adds the rows after `sums.row`. False if that row is no longer the same.
  Result<bool> add_indexed(ObjectKey object, Sums& sums);

  Statement snapshot_, indexed_, row_;
  /// By object ID, for those with many rows.
  std::unordered_map<std::int64_t, Sums> cache_;
};

}  // namespace syncline::adapters

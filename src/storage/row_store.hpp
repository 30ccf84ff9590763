// RowStore: what a storage offers to queries. It reads many small objects at once, and keeps a row
// for each, which is only a cache. Every append or fold deletes the object's row, in the same
// transaction. See docs/internals/decisions/0162-queries.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "storage/storage.hpp"

namespace syncline::storage {

/// The stored bytes of an object that read_small() returns, and of all in one call.
inline constexpr std::size_t kSmallStoredBytes = std::size_t{64} << 10;
inline constexpr std::size_t kSmallPageBytes = std::size_t{1} << 20;

struct SmallObject {
  std::string url;
  /// What read_small() returns.
  Stored stored = {};
  /// What store_rows() takes.
  Bytes row = {};
  /// The storage's own number for it.
  std::int64_t id = 0;
};

struct SmallPage {
  std::vector<SmallObject> objects;
  /// Names the state that was read.
  std::uint64_t as_of = 0;
};

/// Thread, callbacks and errors: as for Storage::load().
class RowStore {
 public:
  /// Whether it has ever stored a row.
  virtual bool has_rows() const = 0;
  /// Returns the rows of the first of `urls`, until they have kSmallPageBytes. A missing or damaged
  /// one is empty. It is fastest if they are in ascending order.
  virtual void read_rows(std::vector<std::string> urls,
                         std::function<void(Result<std::vector<Bytes>>)> done) = 0;
  /// Returns `urls` in their order, but for those that are missing, damaged or too large.
  virtual void read_small(std::vector<std::string> urls,
                          std::function<void(Result<SmallPage>)> done) = 0;
  /// Stores the rows of a page that was read, unless their objects have changed since. It may
  /// store none, and reports nothing.
  virtual void store_rows(SmallPage page) = 0;

 protected:
  ~RowStore() = default;
};

}  // namespace syncline::storage

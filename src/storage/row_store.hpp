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
  /// Empty if there is none, or if it was not asked for.
  Bytes row = {};
  /// With a row, it has only the head.
  Stored stored = {};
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
  /// Returns `urls` in their order, but for those that are missing, damaged or too large.
  virtual void read_small(std::vector<std::string> urls, bool takes_rows,
                          std::function<void(Result<SmallPage>)> done) = 0;
  /// Stores the rows of a page that was read, unless their objects have changed since. It may
  /// store none, and reports nothing.
  virtual void store_rows(SmallPage page) = 0;

 protected:
  ~RowStore() = default;
};

}  // namespace syncline::storage

// Rows: an ordered key-value store with atomic writes. In a browser it is IndexedDB.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"

namespace syncline::browser {

/// Keys are compared as bytes. Calls take effect in their order, and answer in a later turn.
/// Errors are {kInternal, "storage"}. Thread: the executor.
class Rows {
 public:
  struct Row {
    std::string key;
    Bytes value;
  };
  /// The keys from `first` up to, but without, `end`. REQUIRES: first < end.
  struct Range {
    std::string first;
    std::string end;
    /// The most rows to read; 0: all.
    std::size_t limit = 0;
  };
  /// Stores `value` at `key`. With `end`, it instead removes the range from `key` to there.
  struct Change {
    std::string key;
    Bytes value = {};
    std::optional<std::string> end = {};
  };

  virtual ~Rows() = default;
  /// Returns the rows of each range in turn, all from one moment.
  virtual void read(const std::vector<Range>& ranges,
                    std::function<void(Result<std::vector<Row>>)> done) = 0;
  /// Makes all changes or none. They are durable when `done` reports success.
  virtual void write(const std::vector<Change>& changes,
                     std::function<void(Result<void>)> done) = 0;
};

}  // namespace syncline::browser

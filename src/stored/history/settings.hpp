// The `history` section of a hub's configuration: which objects have a history, and how long.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "syncline/value.hpp"

namespace syncline::stored {

/// A version expires when it passes any limit; 0 means none. The newest version and named ones
/// never expire.
struct Retention {
  std::uint64_t versions = 0;
  /// Counts from the time at which the next version replaced it.
  std::int64_t age_ms = 0;
  /// Of the archived segments and their checkpoints.
  std::uint64_t bytes = 0;

  bool limited() const { return versions > 0 || age_ms > 0 || bytes > 0; }
  /// The oldest version that `versions` keeps if the newest is `last`.
  std::uint64_t first_kept(std::uint64_t last) const {
    return versions > 0 && last > versions ? last - versions + 1 : 1;
  }
};

/// Value type. The default gives no object a history.
class HistorySettings {
 public:
  /// Reads a list of globs and {objects, keep_versions, keep_days, keep_bytes}. kMalformed names
  /// the key.
  static Result<HistorySettings> parse(const Value& section);

  /// The retention of the first entry that matches; null if none does.
  const Retention* find(std::string_view url) const;

 private:
  struct Entry {
    std::string glob;
    Retention retention = {};
  };
  static Result<Entry> parse_entry(const Value& value, const std::string& key);

  std::vector<Entry> entries_;
};

}  // namespace syncline::stored

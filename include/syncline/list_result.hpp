// The options of a list of objects, and what it shows.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "syncline/error.hpp"
#include "syncline/value.hpp"

namespace syncline {

/// docs/reference/queries.md has the rules.
struct WatchListOptions {
  /// The paths that each entry's value has, such as "/title", besides those of `where` and `order`.
  std::vector<std::string> only{};
  /// The page begins behind this URL. It excludes `order`.
  std::string after{};
  /// The most entries of the page, from 1 to 10,000.
  std::uint64_t limit = 1000;
  /// The condition that an object must meet, such as `{{"/status", "open"}}`; null for none.
  Value where{};
  /// Attributes to sort by, such as "/title" or "-created_ms".
  std::vector<std::string> order{};
  /// Each word of this text must begin a word in the object.
  std::string search{};
  /// The paths to search; all if it is empty.
  std::vector<std::string> search_in{};
  /// Whether the list has a total.
  bool count = false;
  /// Whether `about` has `version` and `changed_ms`.
  bool versions = false;
  /// Whether the data file keeps a current copy of each entry. It implies `versions`, and a `limit`
  /// of 1,000 then stands for all matches.
  bool keep = false;
};

struct ListEntry {
  std::string url{};
  /// The members `owner`, `access`, `durable` and `created_ms`.
  Value about{};
  /// An object with the selected paths that the caller may read.
  Value value{};
  /// Why `value` is empty: it is too large, or the hub cannot read the object. With `keep`, also
  /// why its copy is not stored.
  std::optional<Error> error{};
  /// The plain text around what a search has found.
  std::string excerpt{};
};

/// One step of a list's change. kRemoved deletes at `from`, kAdded inserts at `to`, and kChanged
/// does both.
struct EntryChange {
  enum class Type { kAdded, kRemoved, kChanged };

  Type type = Type::kChanged;
  ListEntry entry{};
  std::optional<std::size_t> from{};
  std::optional<std::size_t> to{};
};

/// One state of a list.
struct ListResult {
  std::vector<ListEntry> entries{};
  /// Whether more objects follow the page.
  bool more = false;
  /// The number of all matches, if the option `count` is set.
  std::optional<std::uint64_t> total{};
};

}  // namespace syncline

// The result of reading a whole database.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "storage/storage.hpp"

namespace syncline::adapters {

/// Gets all keys of a store with their heads, and returns those to read. A damaged head is empty.
/// No function selects all.
using KeySelection =
    std::function<std::vector<storage::ListEntry>(std::vector<storage::ListEntry>)>;
/// Returns the content of a key. Error: {kInternal, "damaged"}, also for a missing one.
using KeyReader = std::function<Result<storage::Stored>(const std::string& key)>;

struct DamagedObject {
  std::string url;
  std::string problem;
  /// The file holds the object exactly as it was written: a repair or backup marked it as damaged,
  /// or its checksums are right and its content is invalid.
  bool as_written = false;
};

struct Findings {
  /// Including damaged and deleted ones.
  std::size_t objects = 0;
  std::vector<DamagedObject> damaged;
  /// Damage to the structure of the file, and losses that cannot be attributed to an object.
  std::vector<std::string> problems;
  /// Some objects are missing from `objects` and `damaged`, because their URLs are unreadable.
  bool urls_lost = false;

  bool clean() const { return damaged.empty() && problems.empty(); }
};

}  // namespace syncline::adapters

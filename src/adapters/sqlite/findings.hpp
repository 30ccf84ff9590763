// The result of reading a whole database.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace syncline::adapters {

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

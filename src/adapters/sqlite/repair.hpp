// Rebuilds a database whose pages are damaged. SQLite can neither update nor delete the rows on a
// damaged page, so the readable objects are copied to a new file and that is copied back.
#pragma once

#include <cstdint>
#include <string>

#include "adapters/sqlite/database.hpp"
#include "adapters/sqlite/findings.hpp"

namespace syncline::adapters {

enum class RepairMode : std::uint8_t {
  /// Refuses if objects would vanish unnamed, or if the write-ahead log is another file's.
  kAutomatic,
  /// The operator asked for it: keeps whatever is readable.
  kForced,
};

struct Repaired {
  Findings findings;
  /// A copy of the database as it was before.
  std::string original;
};

/// Replaces the content of `database` in one transaction, so other connections stay valid and a
/// failure changes nothing. Row ids change. Needs up to three times the file's size in free space.
/// REQUIRES: the caller holds the FileLock; no transaction is open.
Result<Repaired> repair(Database& database, RepairMode mode);

/// Writes the outcome of a repair to the log, with one line per damaged object.
void log_repair(const std::string& path, const Repaired& repaired);

}  // namespace syncline::adapters

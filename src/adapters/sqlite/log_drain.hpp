// Empties a write-ahead log on a disk that has no space for its checkpoint.
//
// SQLite frees a log only after it has copied all of it, so such a database takes no write, not
// even a deletion. A drain copies the pages from the end of the log, and truncates the log as it
// goes. SQLite must not read a shortened log, so the log is first renamed to `DATABASE-drain`. Each
// step can be repeated after a crash.
#pragma once

#include <string>

#include "base/result.hpp"

namespace syncline::adapters {

/// Drains the log, unless SQLite can checkpoint it or another process reads the database.
/// REQUIRES: the caller has the database's FileLock and no connection; the log belongs to it.
Result<void> drain_log(const std::string& database);

/// Finishes a drain that was interrupted, if there is one. REQUIRES: as drain_log().
Result<void> finish_drain(const std::string& database);

/// Fails while a drain is unfinished, because the database then lacks pages.
Result<void> check_no_drain(const std::string& database);

}  // namespace syncline::adapters

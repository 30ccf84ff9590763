// One process at a time per database: exclusive locks on a file beside it that names its holder,
// and on the database.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "adapters/os/file.hpp"
#include "base/result.hpp"

namespace syncline::adapters {

/// Held until destroyed, which removes the file, or the process ends, however it ends. What a
/// killed process leaves keeps nobody out: it is the lock on the file that counts.
class FileLock {
 public:
  /// Errors: {kConflict, "in_use"} naming the holder's process id; {kInternal, "not_writable"}.
  static Result<FileLock> acquire(const std::string& path);

  /// On Linux, locks the database too: it stays locked if a user removes the lock file.
  /// SQLite's own locks are of another kind, so its tools may still read. REQUIRES: the database
  /// exists, and this process closes it before the lock ends. Errors: {kConflict, "in_use"}.
  Result<void> extend_to(const std::string& database);

  FileLock(FileLock&& other) noexcept = default;
  ~FileLock();

 private:
  FileLock(std::string path, os::File file) : path_(std::move(path)), file_(std::move(file)) {}

  std::string path_;
  os::File file_;
  std::optional<os::File> database_;
};

}  // namespace syncline::adapters

#include "adapters/sqlite/file_lock.hpp"

#include <array>
#include <cstring>

#include "adapters/os/system.hpp"
#include "adapters/sqlite/files.hpp"

namespace syncline::adapters {

Result<FileLock> FileLock::acquire(const std::string& path) {
  for (;;) {
    std::error_code failed;
    std::optional<os::File> file = os::File::open(path, os::File::Mode::kLockFile, failed);
    if (!file) return not_writable(path, failed.message());
    if (!file->try_lock()) {
      std::array<char, 32> holder{};
      if (file->read(std::span(holder).first(holder.size() - 1), failed) == 0) holder[0] = '?';
      const std::string pid(holder.data(), std::strcspn(holder.data(), "\n"));
      return Error(Code::kConflict, "in_use",
                   "storage: the data is in use by PID " + pid + " (lock file " + path +
                       "); stop that process, or choose another path");
    }
    // Its holder may have removed it since it was opened here: then it keeps nobody else out.
    if (!file->is_at(path)) continue;
    FileLock lock(path, std::move(*file));
    failed = lock.file_.write(std::to_string(os::process_id()) + "\n");
    // The lock holds without the PID, and a hub must start on a full disk.
    if (failed && failed != std::errc::no_space_on_device)
      return not_writable(path, failed.message());
    return lock;
  }
}

Result<void> FileLock::extend_to(const std::string& database) {
  if (!os::can_lock_databases()) return {};
  std::error_code failed;
  std::optional<os::File> file = os::File::open(database, os::File::Mode::kRead, failed);
  if (!file) return not_writable(database, failed.message());
  if (database_.emplace(std::move(*file)).try_lock()) return {};
  return Error(Code::kConflict, "in_use",
               "storage: " + database + " is in use by another process, although the lock file " +
                   path_ + " was removed; stop that process, or choose another path");
}

FileLock::~FileLock() {
  database_.reset();
  file_.close_and_remove(path_);
}

}  // namespace syncline::adapters

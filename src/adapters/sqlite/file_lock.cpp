#include "adapters/sqlite/file_lock.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "adapters/sqlite/files.hpp"

namespace syncline::adapters {

namespace {

/// Whether the open file is still the one at that path.
bool stands_at(int descriptor, const std::string& path) {
  struct stat held{};
  struct stat named{};
  return ::fstat(descriptor, &held) == 0 && ::stat(path.c_str(), &named) == 0 &&
         held.st_dev == named.st_dev && held.st_ino == named.st_ino;
}

}  // namespace

Result<FileLock> FileLock::acquire(const std::string& path) {
  for (;;) {
    const int descriptor = ::open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0644);
    if (descriptor < 0) return not_writable(path, std::strerror(errno));
    if (::flock(descriptor, LOCK_EX | LOCK_NB) != 0) {
      std::array<char, 32> holder{};
      if (::pread(descriptor, holder.data(), holder.size() - 1, 0) <= 0) holder[0] = '?';
      ::close(descriptor);
      const std::string pid(holder.data(), std::strcspn(holder.data(), "\n"));
      return Error(Code::kConflict, "in_use",
                   "storage: the data is in use by PID " + pid + " (lock file " + path +
                       "); stop that process, or choose another path");
    }
    // Its holder may have removed it since it was opened here: then it keeps nobody else out.
    if (!stands_at(descriptor, path)) {
      ::close(descriptor);
      continue;
    }
    FileLock lock(path, descriptor);
    const std::string pid = std::to_string(::getpid()) + "\n";
    if (::ftruncate(descriptor, 0) != 0 || ::pwrite(descriptor, pid.data(), pid.size(), 0) < 0)
      return not_writable(path, std::strerror(errno));
    return lock;
  }
}

Result<void> FileLock::extend_to(const std::string& database) {
  database_ = ::open(database.c_str(), O_RDONLY | O_CLOEXEC);
  if (database_ < 0) return not_writable(database, std::strerror(errno));
  if (::flock(database_, LOCK_EX | LOCK_NB) == 0) return {};
  return Error(Code::kConflict, "in_use",
               "storage: " + database + " is in use by another process, although the lock file " +
                   path_ + " was removed; stop that process, or choose another path");
}

FileLock::~FileLock() {
  if (database_ >= 0) ::close(database_);
  if (descriptor_ < 0) return;
  ::unlink(path_.c_str());
  ::close(descriptor_);
}

}  // namespace syncline::adapters

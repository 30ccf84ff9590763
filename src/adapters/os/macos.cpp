// Where macOS differs from Linux.
#include <fcntl.h>
#include <pthread.h>
#include <sys/random.h>
#include <unistd.h>

#include <array>
#include <cstdlib>

#include "adapters/os/file.hpp"
#include "adapters/os/file_allocator.hpp"
#include "adapters/os/mapped_file.hpp"
#include "adapters/os/posix.hpp"
#include "adapters/os/system.hpp"

namespace syncline::adapters::os {

int flush_to_drive(int descriptor) {
  // fsync() leaves the data in the drive's cache here, but some file systems offer nothing more.
  return ::fcntl(descriptor, F_FULLFSYNC) == 0 ? 0 : ::fsync(descriptor);
}

// A lock of flock() blocks those of fcntl() here, which SQLite uses.
bool can_lock_databases() { return false; }

bool open_event(int& readable, int& writable) {
  std::array<int, 2> ends{};
  if (::pipe(ends.data()) != 0) return false;
  for (const int end : ends) {
    ::fcntl(end, F_SETFD, FD_CLOEXEC);
    ::fcntl(end, F_SETFL, O_NONBLOCK);
  }
  readable = ends[0];
  writable = ends[1];
  return true;
}

int reopen_error_terminal() {
  const char* const name = ::ttyname(STDERR_FILENO);
  return name == nullptr ? -1 : ::open(name, O_WRONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
}

bool fill_random(std::span<std::byte> bytes) {
  return ::getentropy(bytes.data(), bytes.size()) == 0;
}

void name_thread(const char* name) { ::pthread_setname_np(name); }

std::optional<std::string> trusted_environment(const char* name) {
  const char* const value = ::issetugid() == 0 ? std::getenv(name) : nullptr;
  if (value == nullptr) return std::nullopt;
  return value;
}

void prepare_mapped_file(const std::string& /*path*/) {}

void FileAllocator::extend(const std::string& /*path*/, std::int64_t /*bytes*/) {}

}  // namespace syncline::adapters::os

// Where Linux differs from macOS.
#include <fcntl.h>
#include <linux/fs.h>
#include <linux/magic.h>
#include <pthread.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/random.h>
#include <sys/statfs.h>
#include <unistd.h>

#include <cstdint>
#include <cstdlib>

#include "adapters/os/file.hpp"
#include "adapters/os/file_allocator.hpp"
#include "adapters/os/mapped_file.hpp"
#include "adapters/os/posix.hpp"
#include "adapters/os/system.hpp"

namespace syncline::adapters::os {

int flush_to_drive(int descriptor) { return ::fsync(descriptor); }

// SQLite uses fcntl(), whose locks are independent of those of flock() here.
bool can_lock_databases() { return true; }

void prepare_mapped_file(const std::string& path) {
  const std::string folder = path.substr(0, path.rfind('/') + 1) + ".";
  struct statfs volume{};
  if (::statfs(folder.c_str(), &volume) != 0 ||
      static_cast<std::uint32_t>(volume.f_type) != BTRFS_SUPER_MAGIC)
    return;
  const int descriptor = ::open(path.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (descriptor < 0) return;
  // The first call clears an inherited flag for compression, which excludes the second one.
  for (int flags : {0, FS_NOCOW_FL}) ::ioctl(descriptor, FS_IOC_SETFLAGS, &flags);
  ::close(descriptor);
}

bool open_event(int& readable, int& writable) {
  readable = writable = ::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
  return readable >= 0;
}

int reopen_error_terminal() {
  return ::open("/proc/self/fd/2", O_WRONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
}

bool fill_random(std::span<std::byte> bytes) {
  // Up to 256 bytes are never cut short once the kernel's generator is ready.
  ssize_t size = 0;
  do {
    size = ::getrandom(bytes.data(), bytes.size(), 0);
  } while (size < 0 && errno == EINTR);
  return size == std::ssize(bytes);
}

void name_thread(const char* name) { ::pthread_setname_np(::pthread_self(), name); }

std::optional<std::string> trusted_environment(const char* name) {
  const char* const value = ::secure_getenv(name);
  if (value == nullptr) return std::nullopt;
  return value;
}

void FileAllocator::extend(const std::string& path, std::int64_t bytes) {
  if (!file_) file_.reset(std::fopen(path.c_str(), "r+e"));
  if (!file_) return;
  const int descriptor = ::fileno(file_.get());
  const off_t size = ::lseek(descriptor, 0, SEEK_END);
  // Written zeros would not do: btrfs needs new space to overwrite them.
  if (size >= 0 && size < bytes) ::fallocate(descriptor, 0, size, bytes - size);
}

}  // namespace syncline::adapters::os

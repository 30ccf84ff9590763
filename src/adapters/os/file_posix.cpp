#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "adapters/os/file.hpp"
#include "adapters/os/path.hpp"
#include "adapters/os/posix.hpp"

namespace syncline::adapters::os {
namespace {

int open_descriptor(const char* path, File::Mode mode) {
  constexpr int kCreateNew = O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC;
  switch (mode) {
    case File::Mode::kRead:
      break;
    case File::Mode::kLockFile:
      return ::open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0644);
    case File::Mode::kCreatePrivate:
      return ::open(path, kCreateNew, 0600);
    case File::Mode::kCreateSecret:
      return ::open(path, kCreateNew, 0400);
  }
  return ::open(path, O_RDONLY | O_CLOEXEC);
}

}  // namespace

std::filesystem::path to_path(std::string_view text) { return text; }

std::string to_text(const std::filesystem::path& path) { return path.native(); }

std::optional<File> File::open(const std::string& path, Mode mode, std::error_code& error) {
  const int descriptor = open_descriptor(path.c_str(), mode);
  error = descriptor < 0 ? last_error() : std::error_code();
  if (error) return std::nullopt;
  return File(descriptor);
}

File::~File() {
  if (open_) ::close(handle_);
}

std::size_t File::read(std::span<char> buffer, std::error_code& error) const {
  const ssize_t size = ::pread(handle_, buffer.data(), buffer.size(), 0);
  error = size < 0 ? last_error() : std::error_code();
  return error ? 0 : static_cast<std::size_t>(size);
}

std::error_code File::write(std::string_view content) {
  if (::ftruncate(handle_, 0) != 0) return last_error();
  const ssize_t size = ::pwrite(handle_, content.data(), content.size(), 0);
  if (size < 0) return last_error();
  if (size < std::ssize(content)) return std::make_error_code(std::errc::no_space_on_device);
  return {};
}

std::error_code File::flush() {
  return flush_to_drive(handle_) == 0 ? std::error_code() : last_error();
}

bool File::try_lock() { return ::flock(handle_, LOCK_EX | LOCK_NB) == 0; }

bool File::is_at(const std::string& path) const {
  struct stat held{};
  struct stat named{};
  return ::fstat(handle_, &held) == 0 && ::stat(path.c_str(), &named) == 0 &&
         held.st_dev == named.st_dev && held.st_ino == named.st_ino;
}

void File::close_and_remove(const std::string& path) {
  if (!std::exchange(open_, false)) return;
  // A process that has opened it meanwhile finds out with is_at().
  ::unlink(path.c_str());
  ::close(handle_);
}

std::error_code flush_directory(const std::string& directory) {
  std::error_code error;
  std::optional<File> opened = File::open(directory, File::Mode::kRead, error);
  if (opened) error = opened->flush();
  return error == std::errc::invalid_argument ? std::error_code() : error;
}

std::error_code make_directory_private(const std::string& directory) {
  return ::chmod(directory.c_str(), 0700) == 0 ? std::error_code() : last_error();
}

bool is_world_readable(const std::string& path) {
  struct stat found{};
  return ::stat(path.c_str(), &found) == 0 && S_ISREG(found.st_mode) &&
         (found.st_mode & S_IROTH) != 0;
}

void inherit_owner(const std::string& path, const std::string& model) {
  struct stat found{};
  if (::geteuid() != 0 || ::stat(model.c_str(), &found) != 0) return;
  [[maybe_unused]] const int status = ::chown(path.c_str(), found.st_uid, found.st_gid);
}

}  // namespace syncline::adapters::os

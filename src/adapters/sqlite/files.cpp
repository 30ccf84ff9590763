#include "adapters/sqlite/files.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <system_error>
#include <utility>

namespace syncline::adapters {
namespace {

void remove_database(const std::string& path) {
  for (const char* suffix : {"", "-wal", "-shm", "-journal"}) ::unlink((path + suffix).c_str());
}

}  // namespace

Error not_writable(const std::string& path, const std::string& why) {
  return {Code::kInternal, "not_writable",
          "storage: cannot write " + path + ": " + why +
              "; choose another path, or give this user write permission"};
}

std::filesystem::path folder_of(const std::filesystem::path& path) {
  return path.has_parent_path() ? path.parent_path() : std::filesystem::path(".");
}

std::filesystem::path followed(std::filesystem::path file) {
  constexpr int kLinksMax = 40;  // as many as Linux follows
  std::error_code failed;
  for (int links = 0; links < kLinksMax && std::filesystem::is_symlink(file, failed); ++links)
    file = folder_of(file) / std::filesystem::read_symlink(file, failed);
  return file;
}

void sync_directory(const std::filesystem::path& directory) {
  const int descriptor = ::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (descriptor < 0) return;
  ::fsync(descriptor);  // File systems that do not support this do not need it.
  ::close(descriptor);
}

Result<void> make_data_directory(const std::string& directory) {
  const std::filesystem::path path(directory);
  std::error_code failed;
  const bool made = std::filesystem::create_directories(path, failed);
  if (made) std::filesystem::permissions(path, std::filesystem::perms::owner_all, failed);
  if (failed) return not_writable("the data directory " + directory, failed.message());
  sync_directory(folder_of(path));
  return {};
}

void make_private(const std::string& path) {
  const int made = ::open(path.c_str(), O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (made >= 0) ::close(made);
}

std::string unused_name(const std::string& path) {
  const auto used = [](const std::string& name) {
    return ::access(name.c_str(), F_OK) == 0 || ::access((name + "-wal").c_str(), F_OK) == 0;
  };
  std::string name = path;
  for (int number = 2; used(name); ++number) name = path + "-" + std::to_string(number);
  return name;
}

ScratchFile::ScratchFile(std::string path) : path_(std::move(path)) { remove_database(path_); }

ScratchFile::~ScratchFile() {
  if (!keep_) remove_database(path_);
}

Result<void> ScratchFile::move_to(const std::string& target) {
  std::error_code failed;
  std::filesystem::rename(path_, target, failed);
  if (failed) return not_writable(target, failed.message());
  sync_directory(folder_of(target));
  return {};
}

}  // namespace syncline::adapters

#include "adapters/sqlite/files.hpp"

#include <system_error>
#include <utility>

#include "adapters/os/file.hpp"

namespace syncline::adapters {
namespace {

void remove_database(const std::string& path) {
  std::error_code ignored;
  for (const char* suffix : {"", "-wal", "-shm", "-journal"})
    if (!std::filesystem::is_directory(path + suffix, ignored))
      std::filesystem::remove(path + suffix, ignored);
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
  os::flush_directory(directory.string());
}

Result<void> make_data_directory(const std::string& directory) {
  const std::filesystem::path path(directory);
  std::error_code failed;
  const bool made = std::filesystem::create_directories(path, failed);
  if (made) failed = os::make_directory_private(directory);
  if (failed) return not_writable("the data directory " + directory, failed.message());
  sync_directory(folder_of(path));
  return {};
}

void make_private(const std::string& path) {
  std::error_code ignored;
  os::File::open(path, os::File::Mode::kCreatePrivate, ignored);
}

std::string unused_name(const std::string& path) {
  const auto used = [](const std::string& name) {
    std::error_code ignored;
    return std::filesystem::exists(name, ignored) ||
           std::filesystem::exists(name + "-wal", ignored);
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

#include "adapters/sqlite/files.hpp"

#include <system_error>
#include <utility>

#include "adapters/os/file.hpp"
#include "adapters/os/path.hpp"

namespace syncline::adapters {
namespace {

void remove_database(const std::string& path) {
  std::error_code ignored;
  for (const char* suffix : {"", "-wal", "-shm", "-journal"})
    if (const auto file = os::to_path(path + suffix); !std::filesystem::is_directory(file, ignored))
      std::filesystem::remove(file, ignored);
}

}  // namespace

Error not_writable(const std::string& path, const std::string& why) {
  return {Code::kInternal, "not_writable",
          "storage: cannot write " + path + ": " + why +
              "; choose another path, or give this user write permission"};
}

std::string database_in(const std::string& directory) {
  return os::to_text(os::to_path(directory) / kDatabaseName);
}

std::string folder_of(const std::string& path) {
  const std::filesystem::path parent = os::to_path(path).parent_path();
  return parent.empty() ? "." : os::to_text(parent);
}

std::string absolute_path(const std::string& path) {
  std::error_code failed;
  const std::filesystem::path absolute = std::filesystem::absolute(os::to_path(path), failed);
  return failed ? path : os::to_text(absolute);
}

bool file_exists(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::exists(os::to_path(path), ignored);
}

std::int64_t size_of_file(const std::string& path) {
  std::error_code failed;
  const std::uintmax_t bytes = std::filesystem::file_size(os::to_path(path), failed);
  return failed ? 0 : static_cast<std::int64_t>(bytes);
}

std::string followed(std::string file) {
  constexpr int kLinksMax = 40;  // as many as Linux follows
  std::error_code failed;
  for (int links = 0; links < kLinksMax; ++links) {
    const std::filesystem::path link = os::to_path(file);
    if (!std::filesystem::is_symlink(link, failed)) break;
    file = os::to_text(os::to_path(folder_of(file)) / std::filesystem::read_symlink(link, failed));
  }
  return file;
}

void sync_directory(const std::string& directory) {
  [[maybe_unused]] const std::error_code ignored = os::flush_directory(directory);
}

Result<void> make_data_directory(const std::string& directory) {
  std::error_code failed;
  const bool made = std::filesystem::create_directories(os::to_path(directory), failed);
  if (made) failed = os::make_directory_private(directory);
  if (failed) return not_writable("the data directory " + directory, failed.message());
  sync_directory(folder_of(directory));
  return {};
}

void make_private(const std::string& path) {
  std::error_code ignored;
  os::File::open(path, os::File::Mode::kCreatePrivate, ignored);
}

std::string unused_name(const std::string& path) {
  const auto used = [](const std::string& name) {
    return file_exists(name) || file_exists(name + "-wal") || file_exists(name + "-drain");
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
  std::filesystem::rename(os::to_path(path_), os::to_path(target), failed);
  if (failed) return not_writable(target, failed.message());
  sync_directory(folder_of(target));
  return {};
}

}  // namespace syncline::adapters

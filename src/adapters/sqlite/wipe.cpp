#include "adapters/sqlite/wipe.hpp"

#include <filesystem>
#include <string_view>
#include <system_error>
#include <vector>

#include "adapters/os/path.hpp"
#include "adapters/sqlite/file_lock.hpp"
#include "adapters/sqlite/files.hpp"

namespace syncline::adapters {
namespace {

/// Whether a database's name followed by `suffix` names one of its side files.
bool is_side_suffix(std::string_view suffix) {
  for (const std::string_view log : {"-wal", "-shm", "-journal", "-drain"})
    if (suffix.ends_with(log)) {
      suffix.remove_suffix(log.size());
      if (suffix.empty()) return true;
    }
  // unused_name() may have added a number to the name of a repair's copy.
  return suffix == ".tmp" ||
         suffix.substr(0, suffix.find_last_not_of("-0123456789") + 1) == ".damaged";
}

Result<std::vector<std::filesystem::path>> side_files_of(const std::string& file) {
  const std::string name = os::to_text(os::to_path(file).filename());
  std::vector<std::filesystem::path> found;
  std::error_code failed;
  for (std::filesystem::directory_iterator entry(os::to_path(folder_of(file)), failed), end;
       !failed && entry != end; entry.increment(failed)) {
    const std::string other = os::to_text(entry->path().filename());
    if (other.starts_with(name) && is_side_suffix(std::string_view(other).substr(name.size())))
      found.push_back(entry->path());
  }
  if (failed) return not_writable(folder_of(file), failed.message());
  return found;
}

}  // namespace

Result<void> wipe_database(const std::string& path) {
  const std::string file = followed(path);
  const Result<FileLock> lock = FileLock::acquire(file + ".lock");
  if (!lock.ok()) return lock.error();
  SYNCLINE_TRY_ASSIGN(files, side_files_of(file));
  files.push_back(os::to_path(file));
  for (const std::filesystem::path& each : files) {
    std::error_code failed;
    std::filesystem::remove(each, failed);
    if (failed) return not_writable(os::to_text(each), failed.message());
  }
  sync_directory(folder_of(file));
  return {};
}

}  // namespace syncline::adapters

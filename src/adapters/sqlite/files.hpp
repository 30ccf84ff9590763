// File system operations on a database and the files that SQLite keeps beside it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace syncline::adapters {

/// The name of the database in a hub's data directory.
inline constexpr std::string_view kDatabaseName = "syncline.db";

/// The write-ahead log's format: https://www.sqlite.org/fileformat2.html, section 4.
inline constexpr std::int64_t kLogHeaderBytes = 32;
inline constexpr std::int64_t kFrameHeaderBytes = 24;

/// The error {kInternal, "not_writable"}.
Error not_writable(const std::string& path, const std::string& why);

/// The path of the database in a hub's data directory.
std::string database_in(const std::string& directory);

std::string folder_of(const std::string& path);

/// `path`, made independent of the current directory.
std::string absolute_path(const std::string& path);

bool file_exists(const std::string& path);

/// In bytes; 0 if it does not exist.
std::int64_t size_of_file(const std::string& path);

/// Resolves symbolic links, also those to a file that does not exist yet.
std::string followed(std::string file);

/// Makes the names in a directory survive power loss.
void sync_directory(const std::string& directory);

/// Creates a data directory that only this user can read, unless it exists.
Result<void> make_data_directory(const std::string& directory);

/// Creates an empty file that only this user can read, unless it exists. SQLite gives its other
/// files the same permissions, except on Windows, where they get those of the directory.
void make_private(const std::string& path);

/// `path` if no database has that name, otherwise the first free one of `path-2`, `path-3`, ...
std::string unused_name(const std::string& path);

/// The name of a database under construction. Removes any database of that name on construction
/// and, unless keep() was called, on destruction.
class ScratchFile {
 public:
  explicit ScratchFile(std::string path);
  ~ScratchFile();
  ScratchFile(const ScratchFile&) = delete;
  ScratchFile& operator=(const ScratchFile&) = delete;

  const std::string& path() const { return path_; }
  void keep() { keep_ = true; }
  /// Atomically renames the file to `target`, replacing any file there.
  Result<void> move_to(const std::string& target);

 private:
  std::string path_;
  bool keep_ = false;
};

}  // namespace syncline::adapters

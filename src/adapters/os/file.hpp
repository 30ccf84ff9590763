// File operations that the standard library lacks: locks, flushing and private files.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "syncline/handle.hpp"

namespace syncline::adapters::os {

/// An open file that child processes do not inherit.
class File {
 public:
  enum class Mode {
    kRead,
    /// For reading and writing. Creates the file if it is missing.
    kLockFile,
    /// Creates a file that only this user can access. Fails if it exists.
    kCreatePrivate,
    /// The same, and where the system has such permissions, not even this user can write it later.
    kCreateSecret,
  };

  /// Returns nullopt and sets `error` if it fails.
  static std::optional<File> open(const std::string& path, Mode mode, std::error_code& error);

  File(File&& other) noexcept : handle_(other.handle_), open_(std::exchange(other.open_, false)) {}
  File& operator=(File&&) = delete;
  ~File();

  /// Fills `buffer` from the start of the file, and returns how many bytes there were.
  std::size_t read(std::span<char> buffer, std::error_code& error) const;
  /// Replaces the file's content.
  std::error_code write(std::string_view content);
  /// Returns when the content would survive power loss.
  std::error_code flush();

  /// Takes an exclusive lock without waiting. It ends when the file is closed or the process ends,
  /// and does not keep others from reading.
  bool try_lock();
  /// Whether `path` still names this file.
  bool is_at(const std::string& path) const;
  /// Closes a kLockFile and removes it, in the order that lets only one process take the next lock.
  void close_and_remove(const std::string& path);

 private:
  explicit File(NativeHandle handle) : handle_(handle) {}

  NativeHandle handle_;
  bool open_ = true;
};

/// Whether File::try_lock() on a database leaves SQLite's own locks alone.
bool can_lock_databases();

/// Makes the names in a directory survive power loss. A file system that cannot do so is no error.
std::error_code flush_directory(const std::string& directory);

/// Lets only this user access a new directory.
std::error_code make_directory_private(const std::string& directory);

/// Whether `path` is a regular file whose mode lets all users read it. Always false on Windows.
bool is_world_readable(const std::string& path);

/// In a process of root, gives `path` the owner of `model`. Otherwise it does nothing.
void inherit_owner(const std::string& path, const std::string& model);

}  // namespace syncline::adapters::os

// A directory for what a command needs only while it runs.
#pragma once

#include <filesystem>
#include <functional>
#include <string>

namespace syncline::command {

/// Goes away with its owner, and everything in it.
class TemporaryDirectory {
 public:
  /// Makes it in `parent`; if that is empty, in the system's place for such files. Throws Error.
  explicit TemporaryDirectory(std::filesystem::path parent = {});
  ~TemporaryDirectory();
  TemporaryDirectory(const TemporaryDirectory&) = delete;
  TemporaryDirectory& operator=(const TemporaryDirectory&) = delete;
  std::string path() const;

  /// What to do with a signal that ends the program: the directory goes, too.
  std::function<void(int signal)> end_with_signal() const;

 private:
  std::filesystem::path path_;
};

}  // namespace syncline::command

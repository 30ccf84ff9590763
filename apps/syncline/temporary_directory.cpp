#include "temporary_directory.hpp"

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>

#include "syncline/error.hpp"

namespace syncline::command {

TemporaryDirectory::TemporaryDirectory(std::filesystem::path parent) {
  std::error_code error;
  if (parent.empty()) parent = std::filesystem::temp_directory_path(error);
  if (error) parent = "/tmp";
  std::string made = (parent / "syncline-XXXXXX").string();
  if (mkdtemp(made.data()) == nullptr) {
    throw Error(Code::kInternal,
                "cannot create a directory in " + parent.string() + ": " + std::strerror(errno));
  }
  path_ = made;
}

TemporaryDirectory::~TemporaryDirectory() {
  std::error_code error;
  std::filesystem::remove_all(path_, error);
}

std::function<void(int)> TemporaryDirectory::end_with_signal() const {
  return [path = path_](int signal) {
    std::error_code error;
    std::filesystem::remove_all(path, error);
    std::signal(signal, SIG_DFL);
    std::raise(signal);
  };
}

}  // namespace syncline::command

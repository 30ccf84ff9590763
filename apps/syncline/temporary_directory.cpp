#include "temporary_directory.hpp"

#include <csignal>

#include "adapters/asio/system.hpp"
#include "adapters/os/file.hpp"
#include "adapters/os/path.hpp"
#include "syncline/error.hpp"

namespace syncline::command {

TemporaryDirectory::TemporaryDirectory(std::filesystem::path parent) {
  std::error_code error;
  if (parent.empty()) parent = std::filesystem::temp_directory_path(error);
  if (error) parent = "/tmp";
  path_ = parent / ("syncline-" + std::to_string(adapters::SystemRandom().next()));
  if (std::filesystem::create_directory(path_, error))
    error = adapters::os::make_directory_private(path());
  else if (!error)
    error = std::make_error_code(std::errc::file_exists);
  if (error) {
    throw Error(Code::kInternal, "cannot create a directory in " + adapters::os::to_text(parent) +
                                     ": " + error.message());
  }
}

TemporaryDirectory::~TemporaryDirectory() {
  std::error_code error;
  std::filesystem::remove_all(path_, error);
}

std::string TemporaryDirectory::path() const { return adapters::os::to_text(path_); }

std::function<void(int)> TemporaryDirectory::end_with_signal() const {
  return [path = path_](int signal) {
    std::error_code error;
    std::filesystem::remove_all(path, error);
    std::signal(signal, SIG_DFL);
    std::raise(signal);
  };
}

}  // namespace syncline::command

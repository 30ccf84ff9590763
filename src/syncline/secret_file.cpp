#include "syncline/secret_file.hpp"

#include <filesystem>
#include <system_error>

#include "adapters/os/file.hpp"
#include "adapters/os/path.hpp"
#include "base/log.hpp"
#include "host/tuning.hpp"
#include "syncline/error.hpp"

namespace syncline {
namespace {

using adapters::os::File;

Error secret_file_error(const std::string& action, const std::string& path, std::error_code cause) {
  return {Code::kInternal, "cannot " + action + " " + path + ": " + cause.message()};
}

}  // namespace

std::optional<Bytes> read_secret_file(const std::string& path, std::size_t size_max) {
  std::error_code failed;
  const std::optional<File> file = File::open(path, File::Mode::kRead, failed);
  if (failed == std::errc::no_such_file_or_directory) return std::nullopt;
  Bytes content(size_max);
  if (file) content.resize(file->read({reinterpret_cast<char*>(content.data()), size_max}, failed));
  if (failed) throw secret_file_error("read", path, failed);
  return content;
}

void write_secret_file(const std::string& path, std::string_view content) {
  namespace os = adapters::os;
  const std::string draft = path + ".new";
  std::error_code failed;
  std::filesystem::remove(os::to_path(draft), failed);
  if (std::optional<File> file = File::open(draft, File::Mode::kCreateSecret, failed)) {
    failed = file->write(content);
    if (!failed) failed = file->flush();
  }
  if (!failed) std::filesystem::rename(os::to_path(draft), os::to_path(path), failed);
  if (!failed) failed = os::flush_directory(os::to_text(os::to_path(path).parent_path()));
  if (failed) throw secret_file_error("write", path, failed);
}

Bytes link_secret_at(const std::string& path, Random& random) {
  Bytes fresh = random.bytes(host::tuning::kLinkSecretBytes);
  if (path.empty()) return fresh;
  try {
    if (const auto kept = read_secret_file(path, fresh.size());
        kept && kept->size() == fresh.size())
      return *kept;
    write_secret_file(path, text_of(fresh));
  } catch (const Error& error) {
    log::warning("hub", "links to files will end at the next restart: " + error.message());
  }
  return fresh;
}

}  // namespace syncline

#include "syncline/local_files.hpp"

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <memory>
#include <system_error>
#include <utility>

#include "adapters/os/path.hpp"

namespace syncline {
namespace {

std::string last_system_error() { return std::generic_category().message(errno); }

Error cannot_write(const std::string& path, const std::string& why) {
  return {Code::kInternal, "storage", "cannot write " + path + ": " + why};
}

}  // namespace

Result<void> read_from_path(const std::string& path, sync::Transfer& upload) {
  const std::filesystem::path source = adapters::os::to_path(path);
  std::error_code failed;
  if (std::filesystem::is_directory(source, failed))
    return Error(Code::kNotFound, "cannot read " + path + ": it is a directory");
  const auto file = std::make_shared<std::ifstream>(source, std::ios::binary);
  if (!*file) return Error(Code::kNotFound, "cannot read " + path + ": " + last_system_error());
  // A pipe has no size.
  if (const auto size = std::filesystem::file_size(source, failed); !failed) upload.size = size;
  upload.read = [file, path](std::size_t count) -> Result<Bytes> {
    Bytes bytes(count);
    file->read(reinterpret_cast<char*>(bytes.data()), static_cast<std::streamsize>(count));
    if (file->bad())
      return Error(Code::kInternal, "storage", "cannot read " + path + ": " + last_system_error());
    bytes.resize(static_cast<std::size_t>(file->gcount()));
    return bytes;
  };
  return {};
}

Result<void> write_to_path(const std::string& path, Random& random, sync::Transfer& download) {
  const std::filesystem::path target = adapters::os::to_path(path);
  std::error_code unknown;
  // Renaming would replace a device or a pipe.
  const bool is_special = std::filesystem::is_other(target, unknown);
  const std::filesystem::path written =
      is_special ? target
                 : adapters::os::to_path(path + "." +
                                         std::to_string(random.next() % 1'000'000'000) + ".part");
  const auto file = std::make_shared<std::ofstream>(written, std::ios::binary);
  if (!*file) return cannot_write(path, last_system_error());
  download.write = [file, path](ByteView bytes) -> Result<void> {
    if (file->write(text_of(bytes).data(), static_cast<std::streamsize>(bytes.size()))) return {};
    return cannot_write(path, last_system_error());
  };
  download.done = [file, path, target, written,
                   done = std::move(download.done)](Result<Value> result) {
    file->close();
    if (result.ok() && !*file) result = cannot_write(path, last_system_error());
    std::error_code failed;
    if (result.ok() && written != target) std::filesystem::rename(written, target, failed);
    if (failed) result = cannot_write(path, failed.message());
    if (!result.ok() && written != target) std::filesystem::remove(written, failed);
    done(std::move(result));
  };
  return {};
}

}  // namespace syncline

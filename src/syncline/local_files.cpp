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
  return {Code::kInternal, "local_file", "cannot write " + path + ": " + why};
}

Error cannot_read(Code code, const std::string& path, const std::string& why) {
  return {code, "local_file", "cannot read " + path + ": " + why};
}

Result<std::filesystem::path> local_path(const std::string& path) {
  if (path.empty() || path.find('\0') != std::string::npos)
    return Error(Code::kMalformed, "local_file",
                 "invalid path: it is empty, or has a NUL character");
  return adapters::os::to_path(path);
}

// Both open their file only when it is used, because many transfers may wait for their turn.

class LocalSource {
 public:
  /// `size`: what the file must have; 0 for any.
  LocalSource(std::filesystem::path path, std::uint64_t size)
      : path_(std::move(path)), size_(size) {}

  Result<Bytes> read(std::size_t count) {
    if (!file_.is_open()) file_.open(path_, std::ios::binary);
    Bytes bytes(count);
    if (file_)
      file_.read(reinterpret_cast<char*>(bytes.data()), static_cast<std::streamsize>(count));
    if (!file_.is_open() || file_.bad()) return failure(Code::kInternal, last_system_error());
    bytes.resize(static_cast<std::size_t>(file_.gcount()));
    read_ += bytes.size();
    if (size_ != 0 && (read_ > size_ || (bytes.size() < count && read_ < size_)))
      return failure(Code::kConflict, "its size has changed during the upload");
    return bytes;
  }

 private:
  Error failure(Code code, const std::string& why) const {
    return cannot_read(code, adapters::os::to_text(path_), why);
  }

  const std::filesystem::path path_;
  const std::uint64_t size_;
  std::ifstream file_;
  std::uint64_t read_ = 0;
};

class LocalTarget {
 public:
  LocalTarget(const std::filesystem::path& path, std::uint64_t number)
      : name_(adapters::os::to_text(path)) {
    std::error_code unknown;
    // Renaming would replace a link, a device or a pipe.
    const bool is_special = std::filesystem::is_other(path, unknown);
    target_ = is_special ? std::filesystem::path() : std::filesystem::canonical(path, unknown);
    if (target_.empty()) target_ = path;
    written_ = is_special
                   ? target_
                   : target_.parent_path() /
                         adapters::os::to_path(".syncline-" + std::to_string(number) + ".part");
  }

  Result<void> write(ByteView bytes) {
    if (!file_.is_open()) {
      file_.open(written_, std::ios::binary);
      if (!file_.is_open()) return cannot_write(name_, last_system_error());
      std::error_code unknown;
      if (const auto old = std::filesystem::status(target_, unknown);
          std::filesystem::is_regular_file(old))
        std::filesystem::permissions(written_, old.permissions(), unknown);
    }
    if (file_.write(text_of(bytes).data(), static_cast<std::streamsize>(bytes.size()))) return {};
    return cannot_write(name_, last_system_error());
  }

  Result<void> finish() {
    SYNCLINE_TRY(write({}));
    file_.close();
    if (!file_) return cannot_write(name_, last_system_error());
    std::error_code failed;
    if (written_ != target_) std::filesystem::rename(written_, target_, failed);
    return failed ? cannot_write(name_, failed.message()) : Result<void>();
  }

  void discard() {
    file_.close();
    std::error_code ignored;
    if (written_ != target_) std::filesystem::remove(written_, ignored);
  }

 private:
  const std::string name_;
  std::filesystem::path target_;
  std::filesystem::path written_;
  std::ofstream file_;
};

}  // namespace

Result<void> read_from_path(const std::string& path, sync::Transfer& upload) {
  SYNCLINE_TRY_ASSIGN(source, local_path(path));
  std::error_code failed;
  const std::filesystem::file_status status = std::filesystem::status(source, failed);
  if (failed) return cannot_read(Code::kNotFound, path, failed.message());
  if (std::filesystem::is_directory(status))
    return cannot_read(Code::kMalformed, path, "it is a directory");
  // A pipe has no size.
  if (const auto size = std::filesystem::file_size(source, failed); !failed) upload.size = size;
  upload.read = [file = std::make_shared<LocalSource>(std::move(source), upload.size)](
                    std::size_t count) { return file->read(count); };
  return {};
}

Result<void> write_to_path(const std::string& path, Random& random, sync::Transfer& download) {
  SYNCLINE_TRY_ASSIGN(target, local_path(path));
  const auto file = std::make_shared<LocalTarget>(target, random.next());
  download.write = [file](ByteView bytes) { return file->write(bytes); };
  download.done = [file, done = std::move(download.done)](Result<Value> result) {
    if (result.ok())
      if (const Result<void> finished = file->finish(); !finished.ok()) result = finished.error();
    if (!result.ok()) file->discard();
    done(std::move(result));
  };
  return {};
}

}  // namespace syncline

#include "server/files.hpp"

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>

#include "adapters/os/file.hpp"
#include "adapters/os/path.hpp"

namespace syncline::server {

Error file_error(const std::string& verb, const std::string& path) {
  return {Code::kNotFound, "cannot " + verb + " " + path + ": " + std::strerror(errno)};
}

std::string read_all(std::istream& in) { return {std::istreambuf_iterator<char>(in), {}}; }

Bytes read_file(const std::string& path) {
  std::string content;
  if (path == kStandardStream) {
    content = read_all(std::cin);
  } else {
    std::error_code error;
    if (std::filesystem::is_directory(adapters::os::to_path(path), error))
      throw Error(Code::kNotFound, "cannot read " + path + ": it is a directory");
    std::ifstream in(adapters::os::to_path(path), std::ios::binary);
    if (!in) throw file_error("read", path);
    content = read_all(in);
    if (in.bad()) throw file_error("read", path);
  }
  const ByteView bytes = view_of(content);
  return {bytes.begin(), bytes.end()};
}

std::optional<std::string> exposure_warning(const std::string& path) {
  if (!adapters::os::is_world_readable(path)) return std::nullopt;
  return "all users can read the secret in this file: restrict it with `chmod 640`";
}

}  // namespace syncline::server

// Reads the files that a user names. Errors name the file.
#pragma once

#include <iosfwd>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "encoding/text_input.hpp"

namespace syncline::server {

/// The path of standard input or standard output.
inline constexpr std::string_view kStandardStream = "-";

/// The kNotFound error for a failed `verb`, such as "read", with the cause in errno.
Error file_error(const std::string& verb, const std::string& path);
std::string read_all(std::istream& in);
/// Throws Error kNotFound.
Bytes read_file(const std::string& path);
/// Returns a warning, without the path, if all users may read this file of secrets.
std::optional<std::string> exposure_warning(const std::string& path);

/// Parses the JSON file at `path` and returns what `interpret` makes of its value. Stores the
/// file's repeated keys in `warnings`. Throws Error kNotFound, or kMalformed for any other error.
template <typename Interpret>
auto read_json_file(const std::string& path, std::vector<std::string>& warnings,
                    const Interpret& interpret) {
  const Bytes content = read_file(path);
  warnings = encoding::repeated_key_warnings(text_of(content));
  try {
    return interpret(encoding::parse_json_input(text_of(content)).take_or_throw());
  } catch (const Error& error) {
    throw Error(Code::kMalformed, path + ": " + error.message());
  }
}

}  // namespace syncline::server

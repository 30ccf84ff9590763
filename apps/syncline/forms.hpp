// What people write on a command line, read into what the hub is asked: objects, pointers, roots,
// JSON, access rules, files. What cannot be meant throws Usage.
#pragma once

#include <string>
#include <string_view>

#include "access/policy.hpp"
#include "access/warnings.hpp"
#include "adapters/openssl/key_set.hpp"
#include "base/bytes.hpp"
#include "commands.hpp"
#include "encoding/text_input.hpp"
#include "server/files.hpp"
#include "sync/syncer.hpp"
#include "syncline/value.hpp"

namespace syncline::command {

/// Runs `read`; a kMalformed of it becomes Usage: an argument cannot be meant.
template <typename Read>
auto must_mean(const Read& read) {
  try {
    return read();
  } catch (const Error& error) {
    if (error.code() != Code::kMalformed) throw;
    throw Usage{error.message()};
  }
}

/// The canonical URL of an object, given as one or as the name of a Yjs room.
std::string object_url(const std::string& text);
/// The same of a glob.
std::string object_glob(const std::string& text);

/// Root, kind and pointer.
bus::Place place_of(const Location& location);

/// The value to write there: text with a textual `--as`, else JSON. "-" reads standard input.
Value content_of(const std::string& text, const Location& location);
/// The same, from the file at `path`.
Value content_in(const std::string& path, const Location& location);
/// A value from there, for standard output. `one_line` always gives JSON.
std::string content_text(const Value& value, const Location& location, bool one_line = false);

/// With `base64`, these two convert between bytes and their tagged form.
Value tagged(Value value, bool base64);
Value untagged(Value value, bool base64);

/// A JSON value; "-" reads standard input.
Value json_of(std::string_view what, const std::string& text);

using access::Warnings;
/// Prints each warning about `source`, a file or an object, to standard error.
void warn(const std::string& source, const Warnings& warnings);

/// A preset's name, or the rules in a file. Warns of rules that cannot match; with a
/// `policy`, also of groups and roles that it does not define.
Value access_of(const std::string& text, const access::Policy* policy = nullptr);

/// The same for an object that will have them. Says on standard error where they would let nobody
/// change them again, not even the owner.
Value access_to_have(const std::string& text);

/// A duration such as "90s", "15m", "8h" or "30d", given as `option`.
std::int64_t seconds_of(std::string_view option, const std::string& text);

/// The keys in a file.
adapters::KeySet keys_of(const std::string& path);

/// The key of a data file, from a file with 32 bytes or with 64 hexadecimal digits.
Bytes data_key_of(const std::string& path);

/// The JSON Schema in a file; null for no file.
Value schema_of(const std::string& path);

/// The value of --min-app-version.
std::uint64_t min_app_version_of(const std::string& text);

/// The identities of --invite.
std::vector<std::string> identities_of(const std::vector<std::string>& texts);

/// GLOB=ROLE, as a token has them. A glob without a scheme is one of room names.
access::Grant grant_of(const std::string& text);

using server::read_file;

/// As server::read_json_file(), but invalid content throws Usage.
template <typename Interpret>
auto read_json_file(const std::string& path, Warnings& warnings, const Interpret& interpret) {
  return must_mean([&] { return server::read_json_file(path, warnings, interpret); });
}

/// Writes a file that is either the old one or complete: beside it, then renamed. What is no
/// regular file, such as a pipe or a device, is written to. Throws Error.
void write_file(const std::string& path, std::string_view content);

}  // namespace syncline::command

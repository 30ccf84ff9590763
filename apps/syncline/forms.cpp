#include "forms.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <iterator>

#include "access/decide.hpp"
#include "access/rules.hpp"
#include "access/warnings.hpp"
#include "adapters/os/path.hpp"
#include "adapters/os/system.hpp"
#include "base/duration_text.hpp"
#include "base/hex.hpp"
#include "bus/address.hpp"
#include "bus/app_version.hpp"
#include "editors/document.hpp"
#include "editors/format.hpp"
#include "encoding/tagged_bytes.hpp"
#include "encoding/text_input.hpp"
#include "schema/schema.hpp"
#include "server/auth_section.hpp"
#include "terminal.hpp"

namespace syncline::command {

using server::file_error;
using server::kStandardStream;
using server::read_all;

std::string object_glob(const std::string& text) {
  return must_mean([&] { return bus::named_glob(text).take_or_throw(); });
}

std::string object_url(const std::string& text) {
  return must_mean([&] { return bus::named_object(text).take_or_throw(); });
}

namespace {

/// A preset or a description as it is, and the description in a file.
std::string editor_of(const std::string& text) {
  if (text.starts_with('{') || text.find_first_of("./") == std::string::npos) return text;
  Warnings repeated;
  return read_json_file(text, repeated, [](const Value& source) { return source.to_json(); });
}

}  // namespace

bus::Place place_of(const Location& location) {
  bus::Place place =
      must_mean([&] { return bus::read_place(location.root, location.pointer).take_or_throw(); });
  if (location.as.empty()) return place;
  const std::optional<editors::Format> format = editors::format_named(location.as);
  if (!format)
    throw Usage{"invalid --as \"" + location.as + "\": expected " + editors::kFormatList};
  if (location.root.empty()) place.root.clear();
  const std::string editor = editor_of(location.editor);
  must_mean([&] { editors::check_editor(format, editor).or_throw(); });
  place.kind = editors::kind_of(*format, editor);
  return place;
}

Value tagged(Value value, bool base64) {
  if (base64) encoding::tag_bytes(value);
  return value;
}

Value untagged(Value value, bool base64) {
  if (base64) must_mean([&] { encoding::untag_bytes(value).or_throw(); });
  return value;
}

Value content_of(const std::string& text, const Location& location) {
  const std::optional<editors::Format> format = editors::format_named(location.as);
  if (!editors::is_textual(format)) return untagged(json_of("the value", text), location.base64);
  const std::string input = text == kStandardStream ? read_all(std::cin) : text;
  // A failed command in a pipeline must not empty the document.
  if (input.empty() && text == kStandardStream)
    throw Usage{
        "standard input is empty; to empty the document, pass '' as both pointer and value"};
  return must_mean([&] { return editors::text_of_input(input, *format).take_or_throw(); });
}

Value content_in(const std::string& path, const Location& location) {
  const Bytes bytes = read_file(path);
  const std::optional<editors::Format> format = editors::format_named(location.as);
  if (editors::is_textual(format))
    return must_mean(
        [&] { return editors::text_of_input(text_of(bytes), *format).take_or_throw(); });
  auto value = encoding::parse_json_input(text_of(bytes), encoding::LargeNumbers::kExact);
  if (!value) throw Usage{path + " is not valid JSON: " + value.error().message()};
  return untagged(std::move(value).value(), location.base64);
}

std::string content_text(const Value& value, const Location& location, bool one_line) {
  const std::optional<editors::Format> format = editors::format_named(location.as);
  if (!editors::is_textual(format) && location.base64)
    return json_text(tagged(value, true), one_line);
  if (!editors::is_textual(format) || one_line) return json_text(value, one_line);
  const bool ends_line = format == editors::Format::kMarkdown && !value.string().empty();
  return ends_line ? value.string() : value.string() + "\n";
}

Value json_of(std::string_view what, const std::string& text) {
  auto value = encoding::parse_json_input(text == kStandardStream ? read_all(std::cin) : text,
                                          encoding::LargeNumbers::kExact);
  if (value) return std::move(value).value();
  std::string hint;
  if (text != kStandardStream && !text.empty() &&
      text.find_first_of("\"{}[]:'") == std::string::npos)
    hint = R"( (a string is written '")" + text + R"("'))";
  throw Usage{std::string(what) + " is not valid JSON: " + value.error().message() + hint};
}

void warn(const std::string& source, const Warnings& warnings) {
  for (const std::string& warning : warnings) note("warning: " + source + ": " + warning);
}

Value access_of(const std::string& text, const access::Policy* policy) {
  if (text == "owner" || text == "open" || text == "private") return text;
  // A rules file could have this name before the preset had it.
  if (std::error_code ignored;
      text == "members" && !std::filesystem::is_regular_file(text, ignored))
    return text;
  // What can only be a file is looked for as every other.
  std::error_code unreadable;
  if (text.find_first_of("./") == std::string::npos &&
      !std::filesystem::is_regular_file(adapters::os::to_path(text), unreadable))
    throw Usage{"invalid access \"" + text +
                "\": expected owner, open, private, members or a rules file"};
  Warnings repeated;
  return read_json_file(text, repeated, [&](Value source) {
    const access::Rules rules = access::Rules::parse(source).take_or_throw();
    access::refuse(repeated).or_throw();
    access::refuse(access::faults_of(rules)).or_throw();
    warn(text, access::warnings_of(rules, policy));
    return source;
  });
}

Value access_to_have(const std::string& text) {
  Value access = access_of(text);
  const access::Subject owner{.identity = "hyperty://local/owner", .owner = true};
  const bool changeable = access::decide(access::Rules::parse(access).take_or_throw(), owner,
                                         access::Action::kAdminister)
                              .allow;
  if (!changeable) {
    tell(
        "note: these rules lock out all further rule changes, even the owner's; to allow the "
        "owner, add:");
    tell(R"(      {"effect": "allow", "actions": ["administer"], "who": ["owner"]})");
  }
  return access;
}

std::int64_t seconds_of(std::string_view option, const std::string& text) {
  const std::optional<std::int64_t> seconds = parse_duration_seconds(text);
  if (!seconds)
    throw Usage{"invalid " + std::string(option) + " \"" + text +
                "\": expected a duration such as 90s, 15m, 8h or 30d"};
  return *seconds;
}

adapters::KeySet keys_of(const std::string& path) {
  Warnings warnings;
  adapters::KeySet keys = must_mean([&] { return server::read_key_file(path, warnings); });
  for (const std::string& warning : warnings) note("warning: " + warning);
  return keys;
}

Bytes data_key_of(const std::string& path) {
  constexpr std::size_t kKeyBytes = 32;
  Bytes key = read_file(path);
  if (const auto warning = server::exposure_warning(path)) warn(path, {*warning});
  if (key.size() == kKeyBytes) return key;
  const Result<std::string> text = encoding::decode_text(text_of(key));
  std::string digits = text.ok() ? *text : "";
  std::erase_if(digits, [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; });
  const std::optional<Bytes> decoded = decode_hex(digits, kKeyBytes);
  if (!decoded)
    throw Usage{path +
                ": invalid data key: expected 32 bytes, or 64 hexadecimal digits as from `openssl "
                "rand -hex 32`"};
  return *decoded;
}

Value schema_of(const std::string& path) {
  if (path.empty()) return {};
  Warnings repeated;
  return read_json_file(path, repeated, [&](Value source) {
    const schema::Schema compiled = schema::Schema::compile(source).take_or_throw();
    warn(path, repeated);
    warn(path, compiled.warnings());
    return source;
  });
}

std::uint64_t min_app_version_of(const std::string& text) {
  const std::uint64_t minimum = bus::parse_app_version(text);
  if (std::to_string(minimum) == text) return minimum;
  throw Usage{"invalid --min-app-version " + Value(text).to_json() +
              ": expected an integer, such as 2"};
}

std::vector<std::string> identities_of(const std::vector<std::string>& texts) {
  std::vector<std::string> identities;
  identities.reserve(texts.size());
  for (const std::string& text : texts)
    identities.push_back(must_mean([&] { return bus::identity_url(text).take_or_throw(); }));
  return identities;
}

void write_file(const std::string& path, std::string_view content) {
  namespace fs = std::filesystem;
  if (path == kStandardStream || path == "/dev/stdout") return print(content);
  std::error_code error;
  const fs::path named = adapters::os::to_path(path);
  const fs::file_status there = fs::status(named, error);
  const bool file = !fs::exists(there) || fs::is_regular_file(there);
  // A link stays, and leads to the new file as it did to the old one.
  const fs::path target = file && fs::exists(there) ? fs::canonical(named, error) : named;
  fs::path written = target;
  if (file) written += ".part-" + std::to_string(adapters::os::process_id());
  std::ofstream out(written, std::ios::binary | std::ios::trunc);
  if (!out) throw file_error("write", path);
  out.write(content.data(), static_cast<std::streamsize>(content.size()));
  out.close();
  error.clear();
  if (out && file) {
    if (fs::exists(there)) fs::permissions(written, there.permissions(), error);
    fs::rename(written, target, error);
  }
  if (!out || error) {
    const std::string why = error ? error.message() : std::strerror(errno);
    if (file) fs::remove(written, error);
    throw Error(Code::kInternal, "cannot write " + path + ": " + why);
  }
}

access::Grant grant_of(const std::string& text) {
  const std::size_t equals = text.rfind('=');
  const auto role =
      equals == std::string::npos ? std::nullopt : access::role_from(text.substr(equals + 1));
  if (!role || equals == 0)
    throw Usage{"invalid --grant \"" + text +
                "\": expected GLOB=ROLE, where ROLE is reader, writer, owner or admin"};
  return {object_glob(text.substr(0, equals)), *role};
}

}  // namespace syncline::command

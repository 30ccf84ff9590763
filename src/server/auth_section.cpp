#include "server/auth_section.hpp"

#include <algorithm>
#include <filesystem>

#include "base/ascii.hpp"
#include "encoding/fields.hpp"
#include "encoding/text_input.hpp"
#include "hub/front_door.hpp"
#include "server/files.hpp"

namespace syncline::server {
namespace {

std::string read_jwks_url(const Value& value) {
  const auto invalid = [](const std::string& why) {
    return Error(Code::kMalformed, "auth.jwks_url: " + why);
  };
  const std::string url = value.is_string() ? value.string() : "";
  const std::string lower = to_lower(url);
  const bool secure = lower.starts_with("https://");
  if (!secure && !lower.starts_with("http://"))
    throw invalid("expected a URL that starts with https://");
  const std::string rest = lower.substr(lower.find("://") + 3);
  const std::string authority = rest.substr(0, rest.find_first_of("/?#"));
  if (authority.empty() || authority.find_first_of("@\\") != authority.npos ||
      std::ranges::any_of(url, [](unsigned char c) { return c <= ' '; }))
    throw invalid("expected https://HOST/PATH, without spaces or a user name");
  if (!secure && !hub::is_loopback_host(authority))
    throw invalid("http:// is allowed only for localhost, 127.0.0.1 and [::1]: use https://");
  return url;
}

void add_key_files(const Value& value, const std::string& config_path, adapters::KeySet& keys,
                   access::Warnings& warnings) {
  const std::filesystem::path folder = std::filesystem::path(config_path).parent_path();
  for (const std::string& name : encoding::read_strings(value, "auth.key_files").take_or_throw()) {
    if (name.find("-----BEGIN") != name.npos)
      throw Error(Code::kMalformed, "auth.key_files: expected the path of a file, not its content");
    try {
      const adapters::KeySet read = read_key_file((folder / name).string(), warnings);
      for (const adapters::Key& key : read.keys()) keys.add(key);
    } catch (const Error& error) {
      throw Error(Code::kMalformed, "auth.key_files: " + error.message());
    }
  }
}

adapters::Key read_secret(const Value& value) {
  Result<adapters::Key> key = adapters::Key::from_secret(value.is_string() ? value.string() : "");
  if (!key.ok()) throw Error(Code::kMalformed, "auth.secret: " + key.error().message());
  return *std::move(key);
}

}  // namespace

adapters::KeySet read_key_file(const std::string& path, access::Warnings& warnings) {
  const Bytes content = read_file(path);
  Result<adapters::KeySet> keys = adapters::KeySet::parse_file(text_of(content));
  if (!keys.ok()) throw Error(Code::kMalformed, path + ": " + keys.error().message());
  for (const std::string& line : encoding::repeated_key_warnings(text_of(content)))
    warnings.push_back(path + ": " + line);
  for (const std::string& line : keys->skipped()) warnings.push_back(path + ": " + line);
  return *std::move(keys);
}

adapters::IdentityProvider read_auth_section(const Value& section, const std::string& config_path,
                                             access::Warnings& warnings) {
  if (!section.is_object()) throw Error(Code::kMalformed, "auth: expected a JSON object");
  adapters::IdentityProvider provider;
  Value claims = Value::object();
  for (const auto& [field, value] : section.members()) {
    if (field == "jwks_url")
      provider.jwks_url = read_jwks_url(value);
    else if (field == "key_files")
      add_key_files(value, config_path, provider.keys, warnings);
    else if (field == "secret")
      provider.keys.add(read_secret(value));
    else
      claims.set(field, value);
  }
  provider.login = access::Login::parse(claims, "jwks_url, key_files, secret, ").take_or_throw();
  for (std::string& warning : provider.login.warnings()) warnings.push_back(std::move(warning));
  return provider;
}

}  // namespace syncline::server

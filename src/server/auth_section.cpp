#include "server/auth_section.hpp"

#include <algorithm>
#include <filesystem>

#include "adapters/os/path.hpp"
#include "base/ascii.hpp"
#include "base/duration_text.hpp"
#include "encoding/fields.hpp"
#include "encoding/json.hpp"
#include "encoding/text_input.hpp"
#include "hub/front_door.hpp"
#include "server/files.hpp"

namespace syncline::server {
namespace {

/// Reads a URL whose answers decide who gets in.
std::string read_trusted_url(const Value& value, const std::string& field) {
  const auto invalid = [&field](const std::string& why) {
    return Error(Code::kMalformed, "auth." + field + ": " + why);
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
  const std::filesystem::path folder = adapters::os::to_path(config_path).parent_path();
  for (const std::string& name : encoding::read_strings(value, "auth.key_files").take_or_throw()) {
    if (name.find("-----BEGIN") != name.npos)
      throw Error(Code::kMalformed, "auth.key_files: expected the path of a file, not its content");
    try {
      const adapters::KeySet read =
          read_key_file(adapters::os::to_text(folder / adapters::os::to_path(name)), warnings);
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

std::int64_t read_seconds(const Value& value, const std::string& field) {
  const std::string text = value.is_string() ? value.string() : encoding::write_json(value) + "s";
  if (const std::optional<std::int64_t> seconds = parse_duration_seconds(text)) return *seconds;
  throw encoding::invalid_field("auth." + field, value,
                                R"(seconds above 0, or a duration such as "90s", "15m" or "8h")");
}

/// Reads the fields that begin with "authorize_".
std::optional<host::AuthorizationSettings> read_authorization(const Value& section) {
  const Value* const url = section.find("authorize_url");
  const Value* const secret = section.find("authorize_secret");
  const Value* const cache = section.find("authorize_cache");
  const Value* const concurrency = section.find("authorize_concurrency");
  if (url == nullptr && secret == nullptr && cache == nullptr && concurrency == nullptr)
    return std::nullopt;
  if (url == nullptr) throw Error(Code::kMalformed, "auth: missing field \"authorize_url\"");
  if (secret == nullptr)
    throw Error(Code::kMalformed,
                "auth: missing field \"authorize_secret\"; make one with: echo whsec_$(openssl "
                "rand -base64 32)");
  Result<std::vector<Bytes>> secrets = webhook::parse_secrets(*secret);
  if (!secrets.ok())
    throw Error(Code::kMalformed, "auth.authorize_secret: " + secrets.error().message());
  host::AuthorizationSettings settings{read_trusted_url(*url, "authorize_url"),
                                       *std::move(secrets)};
  if (cache != nullptr)
    settings.cache = std::chrono::seconds(read_seconds(*cache, "authorize_cache"));
  if (concurrency != nullptr)
    settings.concurrency =
        encoding::read_whole_number(*concurrency, "auth.authorize_concurrency", 1, 10'000)
            .take_or_throw();
  return settings;
}

/// The fields that apply to the hub's own tokens too.
bool is_general(std::string_view field) {
  return field == "max_token_age" || field == "authorize_url" || field == "authorize_secret" ||
         field == "authorize_cache" || field == "authorize_concurrency";
}

}  // namespace

adapters::KeySet read_key_file(const std::string& path, access::Warnings& warnings) {
  const Bytes content = read_file(path);
  Result<adapters::KeySet> keys = adapters::KeySet::parse_file(text_of(content));
  if (!keys.ok()) throw Error(Code::kMalformed, path + ": " + keys.error().message());
  for (const std::string& line : encoding::repeated_key_warnings(text_of(content)))
    warnings.push_back(path + ": " + line);
  for (const std::string& line : keys->skipped()) warnings.push_back(path + ": " + line);
  if (std::ranges::any_of(keys->keys(), &adapters::Key::is_private))
    if (const auto warning = exposure_warning(path)) warnings.push_back(path + ": " + *warning);
  return *std::move(keys);
}

void read_auth_section(const Value& section, const std::string& config_path,
                       access::Warnings& warnings, Settings& out) {
  if (!section.is_object()) throw Error(Code::kMalformed, "auth: expected a JSON object");
  if (const Value* const age = section.find("max_token_age"))
    out.max_token_age_ms = read_seconds(*age, "max_token_age") * 1000;
  out.authorization = read_authorization(section);
  if (!section.members().empty() &&
      std::ranges::all_of(section.members(), is_general, &Value::Member::first))
    return;

  adapters::IdentityProvider& provider = out.provider.emplace();
  Value claims = Value::object();
  for (const auto& [field, value] : section.members()) {
    if (field == "jwks_url")
      provider.jwks_url = read_trusted_url(value, field);
    else if (field == "key_files")
      add_key_files(value, config_path, provider.keys, warnings);
    else if (field == "secret")
      provider.keys.add(read_secret(value));
    else if (!is_general(field))
      claims.set(field, value);
  }
  provider.login = access::Login::parse(claims,
                                        "jwks_url, key_files, secret, max_token_age, "
                                        "authorize_url, authorize_secret, authorize_cache, "
                                        "authorize_concurrency, ")
                       .take_or_throw();
  if (!provider.jwks_url.empty() && !provider.login.has_issuer())
    throw Error(
        Code::kMalformed,
        "auth: jwks_url needs the field \"issuer\", since a provider may sign the tokens of "
        "all its customers with the same keys");
  if (out.authorization)
    out.authorization->domain = provider.login.domain();
  else if (!provider.login.has_grants())
    warnings.emplace_back(
        "auth has no grants: a token opens only the objects in its own \"syncline\" claim");
}

}  // namespace syncline::server

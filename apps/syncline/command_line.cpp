#include "command_line.hpp"

#include <cstdlib>

#include "access/claims.hpp"
#include "adapters/os/system.hpp"
#include "base/ascii.hpp"
#include "base/url_text.hpp"
#include "bus/address.hpp"
#include "forms.hpp"
#include "syncline/edition.hpp"

namespace syncline::command {
namespace {

constexpr const char* kDefaultHub = "ws://127.0.0.1:4455";

std::string user_identity() {
  std::string user = environment("USER", "");
  if (user.empty()) user = adapters::os::user_name();
  if (user.empty()) user = "user";
  return "hyperty://local/" + percent_encode(user);
}

/// `SYNCLINE_TOKEN=$(cat FILE)` keeps the file's BOM and carriage return; the shell drops the zero
/// bytes of UTF-16. None of these bytes can start or end a token.
std::string token_from_environment() {
  constexpr std::string_view kPadding = " \t\r\n\xef\xbb\xbf\xfe\xff";
  return std::string(trim(environment("SYNCLINE_TOKEN", ""), kPadding));
}

}  // namespace

std::string environment(const char* name, std::string fallback) {
  const char* value = std::getenv(name);
  return value != nullptr && *value != '\0' ? value : std::move(fallback);
}

void add_caller(CLI::App& app, Caller& caller) {
  const std::string token = token_from_environment();
  const std::string bearer = access::bearer_of(token);
  caller = {environment("SYNCLINE_HUB", kDefaultHub), bearer.empty() ? user_identity() : bearer,
            token, environment("SYNCLINE_DATA", "")};
  // The hub knows the identity for a provider's token.
  if (access::has_foreign_subject(token)) caller.identity.clear();
  const std::string usual = caller.identity.empty() ? "the token's" : caller.identity;
  app.add_option("--hub", caller.hub,
                 "Hub to connect to [$SYNCLINE_HUB, else " + std::string(kDefaultHub) + "]")
      ->type_name("URL");
  app.add_option("--identity", caller.identity,
                 "Identity to act as, hyperty://DOMAIN/NAME [" + usual + "]")
      ->each([&caller](const std::string&) { caller.identity_given = true; })
      ->type_name("ID");
  caller.proxy = environment("SYNCLINE_PROXY", "");
  app.add_option("--proxy", caller.proxy,
                 "HTTP proxy, or env for $https_proxy [$SYNCLINE_PROXY, else none]")
      ->type_name("URL");
  app.add_option("--header", caller.headers, "HTTP header for the hub's gateway; repeatable")
      ->type_name("NAME:VALUE")
      ->allow_extra_args(false);
  app.add_option("--edition", "Takes only 1, and has no effect")
      ->each([](const std::string& text) {
        if (text != "1") must_mean([&] { check_edition(text); });
      })
      ->type_name("N");
}

void add_data(CLI::App& app, Caller& caller) {
  app.add_option("--data", caller.data,
                 "Local data file, which also works offline [$SYNCLINE_DATA, else none]")
      ->type_name("FILE");
  add_data_key(app, caller);
}

void add_data_key(CLI::App& app, Caller& caller) {
  app.add_option_function<std::string>(
         "--data-key-file", [&caller](const std::string& path) { caller.data_key_file = path; },
         "Key that encrypts the data file: 32 bytes, or 64 hex digits")
      ->type_name("FILE");
}

void add_object(CLI::App& app, std::string& object) {
  app.add_option("URL", object, "Object URL, or Yjs room name")->type_name("")->required();
}

void add_root(CLI::App& app, std::string& root) {
  app.add_option("--root", root, "Root of the Yjs document; KIND is map, array, text or xml [data]")
      ->type_name("NAME[:KIND]");
}

CLI::Option* add_pointer(CLI::App& app, std::string& pointer, const char* what) {
  return app.add_option("POINTER", pointer, what)->type_name("/JSON/POINTER");
}

void add_json(CLI::App& app, bool& json) {
  app.add_flag("--json", json, "Print JSON on one line, even on a terminal");
}

void add_config(CLI::App& app, std::string& config) {
  app.add_option("--config", config, "Hub configuration, as JSON: login, rules, limits and more")
      ->type_name("FILE");
}

CLI::Option* add_auth(CLI::App& app, std::string& auth) {
  return app.add_option("--auth", auth, "Keys that sign tokens, as a JWK, a JWK set or PEM")
      ->type_name("FILE");
}

}  // namespace syncline::command

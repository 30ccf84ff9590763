#include "server/reload.hpp"

#include <utility>

#include "base/log.hpp"
#include "server/auth_section.hpp"
#include "server/configuration.hpp"
#include "server/files.hpp"

namespace syncline::server {
namespace {

Bytes read_option_file(const std::string& option, const std::string& path) {
  try {
    return read_file(path);
  } catch (const Error& error) {
    throw Error(error.code(), option + ": " + error.message());
  }
}

adapters::TlsCertificate load_certificate(const SettingsFiles& files) {
  const Bytes certificates = read_option_file("--tls-cert", *files.tls_cert);
  const Bytes key = read_option_file("--tls-key", *files.tls_key);
  const adapters::TlsCertificate::Files pem{
      .certificates = {"--tls-cert " + *files.tls_cert, text_of(certificates)},
      .key = {"--tls-key " + *files.tls_key, text_of(key)}};
  adapters::TlsCertificate certificate = adapters::TlsCertificate::parse(pem).take_or_throw();
  if (const auto warning = exposure_warning(*files.tls_key))
    log::warning("hub", pem.key.name + ": " + *warning);
  if (certificate.expired())
    log::warning("hub", pem.certificates.name + ": the certificate expired on " +
                            certificate.expiry_date() + ", so clients will reject it");
  return certificate;
}

}  // namespace

Settings load_settings(const SettingsFiles& files) {
  access::Warnings of_config;
  Settings settings;
  {
    // Also before an error, which a warning may explain.
    const Handle logs_warnings([&] {
      for (const std::string& warning : of_config)
        log::warning("hub", files.config + ": " + warning);
    });
    settings = read_configuration(files.config, of_config);
  }
  if (!files.auth.empty()) {
    access::Warnings warnings;
    settings.keys = read_key_file(files.auth, warnings);
    for (const std::string& warning : warnings) log::warning("hub", warning);
  }
  if (auto& provider = settings.provider) {
    if (!settings.keys) settings.keys.emplace();
    if (provider->keys.empty() && provider->jwks_url.empty()) {
      if (settings.keys->empty())
        throw Error(Code::kMalformed,
                    files.config + ": auth: no keys: set jwks_url, key_files or secret");
      provider->keys = std::exchange(*settings.keys, {});
    }
  }
  if (!settings.keys && (settings.max_token_age_ms || settings.authorization))
    throw Error(
        Code::kMalformed,
        files.config + ": auth: no keys: set jwks_url, key_files or secret, or pass --auth");
  if (files.tls_cert) settings.certificate = load_certificate(files);
  return settings;
}

void log_certificate(const Settings& settings) {
  if (settings.certificate)
    log::info("hub",
              "TLS is on; the certificate expires on " + settings.certificate->expiry_date());
}

void reload(const SettingsFiles& files, const Settings& first, HubProcess& hub) {
  const auto keep_old = [](const std::string& why) {
    log::error("hub", "reload failed, keeping the old configuration: " + why);
  };
  Settings settings;
  try {
    settings = load_settings(files);
  } catch (const Error& error) {
    return keep_old(error.message());
  }
  if (settings.keys.has_value() != first.keys.has_value())
    return keep_old(files.config + ": auth: turning authentication on or off needs a restart");

  if (settings.limits != first.limits)
    log::warning("hub", files.config + ": limits: the change takes effect at the next start");

  hub.apply(settings);
  log_certificate(settings);
  log::info("hub", "configuration reloaded");
}

}  // namespace syncline::server

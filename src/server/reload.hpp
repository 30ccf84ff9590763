// Reads and validates all files of a hub, at its start and again at SIGHUP.
#pragma once

#include <optional>
#include <string>

#include "server/hub_process.hpp"

namespace syncline::server {

/// The values of the options of the same names.
struct SettingsFiles {
  std::string config;
  std::string auth;
  /// REQUIRES: both or neither.
  std::optional<std::string> tls_cert;
  std::optional<std::string> tls_key;
};

/// Logs warnings, and has no other effect. Throws Error kNotFound or kMalformed, which names the
/// file, the key and the cause.
Settings load_settings(const SettingsFiles& files);

/// Applies all files, or logs why one is invalid and applies none. `first`: what `hub` started
/// with.
void reload(const SettingsFiles& files, const Settings& first, HubProcess& hub);

/// Logs when the certificate expires, if there is one.
void log_certificate(const Settings& settings);

}  // namespace syncline::server

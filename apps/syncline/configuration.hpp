// Reads a hub's configuration file (`--config`).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "access/policy.hpp"
#include "access/warnings.hpp"
#include "adapters/openssl/token_verifier.hpp"
#include "host/quota_settings.hpp"
#include "hub/limits.hpp"
#include "room/history/settings.hpp"
#include "webhook/receiver.hpp"

namespace syncline::command {

struct Configuration {
  /// Groups, roles and access.
  access::Policy policy;
  room::HistorySettings history;
  hub::Limits limits;
  host::QuotaSettings quotas;
  std::vector<webhook::Receiver> webhooks;
  /// The section "auth".
  std::optional<adapters::IdentityProvider> provider;
  /// Repeated keys, and rules or members that cannot match.
  access::Warnings warnings;
};

/// Returns the defaults if `path` is empty. Throws Usage, which names the file, the key and the
/// cause, or Error kNotFound.
Configuration configuration_of(const std::string& path);

}  // namespace syncline::command

// Settings: everything that a hub reads from files.
#pragma once

#include <optional>
#include <vector>

#include "access/policy.hpp"
#include "adapters/openssl/tls_server.hpp"
#include "adapters/openssl/token_verifier.hpp"
#include "host/authorization_backend.hpp"
#include "host/quota_settings.hpp"
#include "hub/limits.hpp"
#include "stored/history/settings.hpp"
#include "stored/tenants/settings.hpp"
#include "webhook/receiver.hpp"

namespace syncline::server {

/// Complete and valid, so applying it cannot fail halfway.
struct Settings {
  /// Groups, roles and access.
  access::Policy policy = {};
  stored::HistorySettings history = {};
  /// Read only at the start.
  hub::Limits limits = {};
  host::QuotaSettings quotas = {};
  stored::TenantSettings tenants = {};
  std::vector<webhook::Receiver> webhooks = {};
  /// The keys of the hub's own tokens; empty if only a provider's count. Without this, clients are
  /// who they claim to be.
  std::optional<adapters::KeySet> keys = std::nullopt;
  /// The section "auth". REQUIRES: `keys`.
  std::optional<adapters::IdentityProvider> provider = std::nullopt;
  /// Also from that section, but for all tokens. Both REQUIRE `keys`.
  std::optional<std::int64_t> max_token_age_ms = std::nullopt;
  std::optional<host::AuthorizationSettings> authorization = std::nullopt;
  /// Makes a hub's port speak TLS. A peer offers it on its gossip port.
  std::optional<adapters::TlsCertificate> certificate = std::nullopt;
  /// Signs the links to files. Without it, a single hub uses a random one.
  std::optional<Bytes> link_secret = std::nullopt;
};

}  // namespace syncline::server

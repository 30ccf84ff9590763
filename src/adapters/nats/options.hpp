// How to reach the NATS servers of a cluster.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace syncline::adapters {

struct NatsServer {
  /// HOST:PORT. Only this part may be logged.
  std::string address;
  bool tls = false;
  /// A token, if there is no password.
  std::string user = {};
  std::string password = {};
};

struct NatsOptions {
  std::vector<NatsServer> servers;
  /// Separates clusters that share NATS servers.
  std::string cluster_name;
  /// Paths; empty if not used. Each of the last three turns TLS on.
  std::string credentials_file = {};
  std::string ca_file = {};
  std::string certificate_file = {};
  std::string key_file = {};
  /// How long a server may take to accept a connection, to read, or to answer one request. A
  /// request that reaches a dying leader is never answered, so a hub soon tries again.
  std::chrono::milliseconds timeout = std::chrono::seconds(2);
};

/// Parses `nats://[USER:PASSWORD@|TOKEN@]HOST[:PORT]` or `tls://…`, separated by commas. A server
/// without credentials gets those of the one before it. The error, kMalformed, quotes no secret.
Result<std::vector<NatsServer>> parse_nats_servers(std::string_view list);

/// kMalformed unless `name` can be part of stream names and subjects.
Result<void> check_cluster_name(std::string_view name);

}  // namespace syncline::adapters

#include "adapters/nats/options.hpp"

#include <algorithm>
#include <cctype>
#include <cstdint>
#include <optional>

#include "base/url_text.hpp"
#include "bus/address.hpp"

namespace syncline::adapters {
namespace {

bool consists_of(std::string_view text, std::string_view punctuation) {
  return !text.empty() && std::ranges::all_of(text, [&](unsigned char c) {
    return std::isalnum(c) != 0 || punctuation.find(static_cast<char>(c)) != std::string_view::npos;
  });
}

/// Returns HOST:PORT.
std::optional<std::string> parse_address(std::string_view text) {
  const HostPort parts(text);
  if (!consists_of(parts.host, parts.has_brackets() ? "[]:." : "-._")) return std::nullopt;
  if (!parts.port) return std::string(text) + ":4222";
  if (parts.port_number().value_or(0) == 0) return std::nullopt;
  return std::string(text);
}

std::optional<NatsServer> parse_server(std::string_view url) {
  NatsServer server;
  server.tls = url.starts_with("tls://");
  if (!server.tls && !url.starts_with("nats://")) return std::nullopt;
  url.remove_prefix(url.find("://") + 3);
  if (const std::size_t at = url.rfind('@'); at != std::string_view::npos) {
    const std::string_view secret = url.substr(0, at);
    const std::size_t colon = std::min(secret.find(':'), secret.size());
    const Result<std::string> user = bus::percent_decode(secret.substr(0, colon));
    const Result<std::string> password =
        bus::percent_decode(secret.substr(std::min(colon + 1, secret.size())));
    if (!user.ok() || !password.ok()) return std::nullopt;
    server.user = *user;
    server.password = *password;
    url.remove_prefix(at + 1);
  }
  const std::optional<std::string> address = parse_address(url);
  if (!address) return std::nullopt;
  server.address = *address;
  return server;
}

}  // namespace

Result<std::vector<NatsServer>> parse_nats_servers(std::string_view list) {
  std::vector<NatsServer> servers;
  for (std::size_t start = 0; start <= list.size();) {
    const std::size_t end = std::min(list.find(',', start), list.size());
    std::optional<NatsServer> server = parse_server(list.substr(start, end - start));
    if (!server)
      return Error(Code::kMalformed,
                   "invalid NATS URL at position " + std::to_string(servers.size() + 1) +
                       " of --cluster: expected nats://[USER:PASSWORD@]HOST[:PORT] or tls://..., "
                       "with special characters of a password percent-encoded");
    if (server->user.empty() && !servers.empty()) {
      server->user = servers.back().user;
      server->password = servers.back().password;
    }
    servers.push_back(*std::move(server));
    start = end + 1;
  }
  return servers;
}

Result<void> check_cluster_name(std::string_view name) {
  constexpr std::size_t kMost = 32;
  if (name.size() <= kMost && consists_of(name, "-")) return {};
  return Error(Code::kMalformed, "invalid --cluster-name \"" + std::string(name) +
                                     "\": expected up to 32 letters, digits and hyphens");
}

}  // namespace syncline::adapters

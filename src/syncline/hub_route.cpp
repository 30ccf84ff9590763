#include "syncline/hub_route.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

#include "adapters/os/system.hpp"
#include "base/ascii.hpp"
#include "encoding/base64.hpp"

namespace syncline {
namespace {

constexpr std::string_view kProxyScheme = "http://";

/// `source` names the option or variable that `url` came from.
transport::Proxy parse_proxy(std::string_view url, const std::string& source) {
  const auto invalid = [&](const std::string& part) {
    return Error(Code::kMalformed,
                 source + " has an invalid " + part +
                     ": expected http://HOST:PORT, or http://USER:PASSWORD@HOST:PORT with a "
                     "percent-encoded login");
  };
  if (!to_lower(url).starts_with(kProxyScheme)) throw invalid("scheme");
  url.remove_prefix(kProxyScheme.size());
  transport::Proxy proxy;
  if (const std::size_t at = url.rfind('@'); at != std::string_view::npos) {
    Result<std::string> login = transport::percent_decode(url.substr(0, at));
    if (!login.ok()) throw invalid("login");
    if (login->find(':') == std::string::npos) *login += ':';
    proxy.authorization = "Basic " + encoding::to_base64(view_of(*login));
    url.remove_prefix(at + 1);
  }
  const auto server = transport::parse_websocket_url("ws://" + std::string(url));
  if (!server.ok() || server->target != "/") throw invalid("host or port");
  proxy.address = server->address;
  return proxy;
}

std::string proxy_variable(const char* name) {
  return adapters::os::trusted_environment(name).value_or("");
}

bool bypasses_proxy(const transport::WebSocketUrl& hub) {
  std::string list = proxy_variable("no_proxy");
  if (list.empty()) list = proxy_variable("NO_PROXY");
  const transport::Headers entries{{"no_proxy", to_lower(list)}};
  return std::ranges::any_of(entries.tokens("no_proxy"), [&](std::string_view entry) {
    if (entry == "*") return true;
    entry.remove_prefix(std::min(entry.find_first_not_of("*."), entry.size()));
    const std::string suffix = "." + std::string(entry);
    return to_lower("." + hub.host).ends_with(suffix) ||
           to_lower("." + hub.address).ends_with(suffix);
  });
}

std::optional<transport::Proxy> proxy_from_environment(const transport::WebSocketUrl& hub) {
  // HTTP_PROXY is not read, because a request can set it in a CGI program.
  const char* name = hub.secure ? "https_proxy" : "http_proxy";
  if (hub.secure && proxy_variable(name).empty()) name = "HTTPS_PROXY";
  std::string url = proxy_variable(name);
  if (url.empty() || bypasses_proxy(hub)) return std::nullopt;
  if (url.find("://") == std::string::npos) url.insert(0, kProxyScheme);
  return parse_proxy(url, name);
}

void check_header(const std::string& name, const std::string& value) {
  constexpr std::string_view kNameCharacters =
      "abcdefghijklmnopqrstuvwxyz0123456789!#$%&'*+-.^_`|~";
  constexpr std::array<std::string_view, 6> kReserved = {
      "host",           "upgrade",           "connection",
      "content-length", "transfer-encoding", "proxy-authorization"};
  const std::string lower = to_lower(name);
  // What follows the first invalid character may be a misplaced value.
  if (const std::size_t end = lower.find_first_not_of(kNameCharacters);
      name.empty() || end != std::string::npos)
    throw Error(Code::kMalformed, "invalid header name after \"" + name.substr(0, end) +
                                      "\": expected a name such as X-Api-Key");
  if (lower.starts_with("sec-websocket-") || std::ranges::count(kReserved, lower) > 0)
    throw Error(Code::kMalformed, "the header " + name + " belongs to the handshake: remove it");
  if (std::ranges::any_of(value,
                          [](unsigned char c) { return (c < ' ' && c != '\t') || c == 0x7F; }))
    throw Error(Code::kMalformed,
                "the header " + name + " has a line break or another control character");
}

}  // namespace

transport::ConnectorOptions connector_options(const std::string& hub, const HubRoute& route) {
  transport::ConnectorOptions options;
  for (const auto& [name, value] : route.headers) {
    check_header(name, value);
    options.headers.add(name, value);
  }
  if (route.proxy == "env") {
    options.proxy = proxy_from_environment(transport::parse_websocket_url(hub).take_or_throw());
  } else if (!route.proxy.empty()) {
    options.proxy = parse_proxy(route.proxy, "the proxy URL");
  }
  return options;
}

}  // namespace syncline

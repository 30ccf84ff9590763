#include "hub/front_door.hpp"

#include <algorithm>
#include <charconv>

#include "base/ascii.hpp"
#include "base/log.hpp"
#include "base/url_text.hpp"
#include "bus/address.hpp"
#include "hub/responses.hpp"

namespace syncline::hub {
namespace {

bool is_loopback_ipv4(std::string_view host) {
  const char* at = host.data();
  const char* const end = at + host.size();
  for (int part = 0; part < 4; ++part) {
    if (part > 0) {
      if (at == end || *at != '.') return false;
      ++at;
    }
    unsigned number = 256;
    const auto [stop, error] = std::from_chars(at, end, number);
    if (error != std::errc() || number > 255 || (part == 0 && number != 127)) return false;
    at = stop;
  }
  return at == end;
}

/// HOST[:PORT] of an origin; empty where it has none ("null").
std::string_view authority_of(std::string_view origin) {
  const std::size_t scheme = origin.find("://");
  return scheme == std::string_view::npos ? std::string_view() : origin.substr(scheme + 3);
}

struct OriginParts {
  std::string_view scheme;
  std::string_view host;
  std::string_view port;  ///< empty for the default
};

OriginParts split_origin(std::string_view origin) {
  const HostPort parts(authority_of(origin));
  return {.scheme = origin.substr(0, origin.find("://")),
          .host = parts.host,
          .port = parts.port.value_or("")};
}

/// Extensions and web views get a random host for each installation.
bool is_any_app_host(const OriginParts& pattern) {
  return pattern.host == "*" && pattern.scheme != "http" && pattern.scheme != "https";
}

/// Both are in lower case.
bool origin_matches(std::string_view pattern, std::string_view origin) {
  if (origin.find("://") == origin.npos) return pattern == origin;
  const OriginParts allowed = split_origin(pattern);
  const OriginParts sent = split_origin(origin);
  if (allowed.scheme != sent.scheme || (allowed.port != "*" && allowed.port != sent.port))
    return false;
  if (!allowed.host.starts_with("*.")) return is_any_app_host(allowed) || allowed.host == sent.host;
  return sent.host.size() >= allowed.host.size() && sent.host.ends_with(allowed.host.substr(1));
}

std::optional<std::string> unless_listed(std::string_view origin,
                                         std::span<const std::string> origins) {
  const std::string lower = to_lower(origin);
  for (const std::string& pattern : origins)
    if (origin_matches(pattern, lower)) return std::nullopt;
  const std::string rejected = "origin " + quote(origin) + " is not allowed: ";
  if (origin == "null")
    return rejected +
           "browsers send it for local files and sandboxed frames; serve the page over HTTP";
  return rejected + "start the hub with --origin " + printable(origin, 100);
}

}  // namespace

bool is_loopback_host(std::string_view host) {
  const std::string_view name = HostPort(host).bare_host();
  return transport::equal_nocase(name, "localhost") || name == "::1" || is_loopback_ipv4(name);
}

Result<std::string> read_origin(std::string_view text) {
  std::string origin = to_lower(text);
  if (origin.ends_with('/') && !origin.ends_with("://")) origin.pop_back();
  const OriginParts parts = split_origin(origin);
  // Pages that an application loads from disk have no host: "file://".
  const bool needs_host = parts.scheme == "http" || parts.scheme == "https";
  if (parts.scheme.empty() || parts.scheme == origin || (needs_host && parts.host.empty()) ||
      authority_of(origin).find_first_of("/?#@ ") != std::string_view::npos)
    return Error(Code::kMalformed, "invalid origin " + quote(text) +
                                       ": expected SCHEME://HOST[:PORT] without a path, such as "
                                       "https://example.org, https://*.example.org or file://");
  for (const std::string_view port : {":80", ":443"})
    if (origin.ends_with(port) && origin.starts_with(port == ":80" ? "http://" : "https://"))
      origin.resize(origin.size() - port.size());
  return origin;
}

bool has_misplaced_wildcard(std::string_view pattern) {
  const OriginParts parts = split_origin(pattern);
  const std::string_view host = parts.host.substr(parts.host.starts_with("*.") ? 2 : 0);
  const auto has_star = [](std::string_view part) { return part.find('*') != part.npos; };
  return has_star(parts.scheme) || (has_star(host) && !is_any_app_host(parts)) ||
         (has_star(parts.port) && parts.port != "*");
}

void warn_of_misplaced_wildcards(std::span<const std::string> origins) {
  for (const std::string& origin : origins)
    if (has_misplaced_wildcard(origin))
      log::warning("hub", "--origin " + origin +
                              " matches no page: a wildcard must have the form "
                              "https://*.example.org, http://localhost:* or app://*");
}

std::optional<std::string> turned_away(const transport::Headers& headers,
                                       std::span<const std::string> origins) {
  const auto host = headers.find("Host");
  if (!host || !is_loopback_host(*host)) {
    return "host " + quote(host.value_or("")) +
           " is not allowed: a hub without authentication accepts only 127.0.0.1, localhost and "
           "[::1]; start it with --auth";
  }
  const auto origin = headers.find("Origin");
  if (!origin || is_loopback_host(authority_of(*origin))) return std::nullopt;
  return unless_listed(*origin, origins);
}

std::optional<std::string> foreign_page(const transport::Headers& headers,
                                        std::span<const std::string> origins) {
  const auto origin = headers.find("Origin");
  const auto host = headers.find("Host");
  if (!origin || (host && !host->empty() && transport::equal_nocase(authority_of(*origin), *host)))
    return std::nullopt;
  return unless_listed(*origin, origins);
}

std::optional<std::string> proxied(const transport::Request& request) {
  // Unless it is told otherwise, nginx adds no header, but speaks HTTP/1.0.
  std::string sign = request.minor_version == 0 ? "HTTP/1.0" : "";
  for (const char* const name : {"Forwarded", "Via", "X-Forwarded-For", "X-Forwarded-Host",
                                 "X-Forwarded-Prefix", "X-Forwarded-Proto", "X-Real-IP"})
    if (request.headers.find(name)) sign = name;
  if (sign.empty()) return std::nullopt;
  return "the request has come through a proxy (" + sign +
         "), and this hub has no authentication: start it with --auth, or with --allow-proxy if "
         "the proxy's users may all do everything";
}

Result<RoomName> parse_room(std::string_view encoded) {
  const std::string name = bus::decode_room_name(encoded);
  SYNCLINE_TRY_ASSIGN(url, bus::room_url(name));
  const bool plain = url == "yjs://local/" + percent_encode(name);
  return RoomName{.url = std::move(url), .plain = plain};
}

}  // namespace syncline::hub

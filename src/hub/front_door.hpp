// Whom a hub lets in at all, before anybody says who they are. Without authentication: only this
// machine, and only pages of this machine. With tokens: pages of the hub's own address.
//
// Any web page may open a WebSocket to 127.0.0.1, and a DNS name that an attacker owns may resolve
// to it. The browser tells: Origin has the page's address, Host the name it thought it spoke to.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "transport/http.hpp"

namespace syncline::hub {

/// Whether HOST[:PORT] means this machine: localhost, 127.0.0.0/8, [::1].
bool is_loopback_host(std::string_view host);

/// A page's origin as browsers send it: `https://example.org:8443`, in lower case, without the port
/// that its scheme has anyway. kMalformed where no page can have it. Wildcards: subdomains
/// (`https://*.example.org`), ports (`http://localhost:*`), and the hosts of a scheme other than
/// http and https (`moz-extension://*`).
Result<std::string> read_origin(std::string_view text);
/// Whether a result of read_origin has any other "*", and so matches nothing.
bool has_misplaced_wildcard(std::string_view pattern);
/// Logs each such origin.
void warn_of_misplaced_wildcards(std::span<const std::string> origins);

/// Why a hub without authentication turns a request away; nullopt where it may come in. `origins`:
/// further pages that may, `https://example.org`.
std::optional<std::string> turned_away(const transport::Headers& headers,
                                       std::span<const std::string> origins);
/// The same for a hub that asks for tokens.
std::optional<std::string> foreign_page(const transport::Headers& headers,
                                        std::span<const std::string> origins);

/// Why a hub without authentication takes a request for one that a proxy has passed on; nullopt if
/// nothing shows that.
std::optional<std::string> proxied(const transport::Request& request);

/// What a `/y/ROOM` path asks for.
struct RoomName {
  /// The object in canonical form.
  std::string url;
  /// A plain name, not a URL: its object is made when it does not exist.
  bool plain = false;
};
/// `encoded`: the rest of the path after `/y/`. Error: kMalformed.
Result<RoomName> parse_room(std::string_view encoded);

}  // namespace syncline::hub

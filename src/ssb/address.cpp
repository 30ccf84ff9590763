#include "ssb/address.hpp"

#include "base/ascii.hpp"
#include "base/url_text.hpp"
#include "encoding/json.hpp"
#include "ssb/keys.hpp"

namespace syncline::ssb {
namespace {

constexpr std::string_view kNetPrefix = "net:";
constexpr std::string_view kKeySeparator = "~shs:";
constexpr std::size_t kHostBytesMax = 255;
/// What may surround a pasted address.
constexpr std::string_view kAddressPadding = " \t\r\n\"";

bool is_host_character(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
         std::string_view(".-_:%").find(c) != std::string_view::npos;
}

/// Reads HOST:PORT. Multiserver writes IPv6 addresses without brackets; both forms are accepted.
std::optional<Address> with_endpoint(std::string_view text, const std::optional<PublicKey>& key) {
  const HostPort parts(text);
  const std::string_view host = parts.bare_host();
  const std::uint16_t port = parts.port_number().value_or(0);
  if (!key || port == 0 || host.empty() || host.size() > kHostBytesMax ||
      !std::ranges::all_of(host, is_host_character))
    return std::nullopt;
  return Address{std::string(host), port, *key};
}

std::optional<Address> parse_alternative(std::string_view text) {
  const std::size_t separator = text.find(kKeySeparator);
  if (!text.starts_with(kNetPrefix) || separator == std::string_view::npos) return std::nullopt;
  return with_endpoint(text.substr(kNetPrefix.size(), separator - kNetPrefix.size()),
                       parse_base64<32>(text.substr(separator + kKeySeparator.size())));
}

/// Reads HOST:PORT:@KEY.ed25519.
std::optional<Address> parse_legacy_address(std::string_view text) {
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) return std::nullopt;
  return with_endpoint(text.substr(0, colon),
                       parse_base64<32>(text.substr(colon + 1), "@", ".ed25519"));
}

}  // namespace

std::string Address::to_string() const {
  return std::string(kNetPrefix) + host + ":" + std::to_string(port) + std::string(kKeySeparator) +
         encoding::to_base64(key);
}

std::string Address::endpoint() const {
  const bool ipv6 = host.find(':') != std::string::npos;
  return (ipv6 ? "[" + host + "]" : host) + ":" + std::to_string(port);
}

Result<Address> parse_address(std::string_view text) {
  for (std::string_view rest = text; !rest.empty();) {
    const std::size_t end = std::min(rest.find(';'), rest.size());
    if (auto address = parse_alternative(trim(rest.substr(0, end), kAddressPadding)))
      return std::move(*address);
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  // An invite given in place of an address has its secret after the `~`.
  std::string shown(text.substr(0, text.find('~')));
  if (shown.size() < text.size()) shown += "~...";
  return Error(Code::kMalformed, "invalid peer address " + encoding::write_json_short(shown) +
                                     ": expected net:HOST:PORT~shs:BASE64KEY");
}

Result<Invite> parse_invite(std::string_view text) {
  text = trim(text, kAddressPadding);
  const std::size_t separator = text.find_last_of(":~");
  if (separator != std::string_view::npos) {
    const std::string_view front = text.substr(0, separator);
    const auto pub =
        text[separator] == '~' ? parse_legacy_address(front) : parse_alternative(front);
    const auto seed = parse_base64<32>(text.substr(separator + 1));
    if (pub && seed) return Invite{*pub, *seed};
  }
  return Error(Code::kMalformed, "invalid pub invite: expected HOST:PORT:@KEY.ed25519~SEED");
}

}  // namespace syncline::ssb

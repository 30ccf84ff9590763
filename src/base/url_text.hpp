// The parts of URLs (RFC 3986) that several layers read: percent-encoding, and HOST:PORT.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace syncline {

constexpr bool is_unreserved(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
         c == '.' || c == '_' || c == '~';
}

/// Encodes every byte that is neither unreserved nor in `keep`.
std::string percent_encode(std::string_view text, std::string_view keep = "/");

struct PercentDecoded {
  std::string text;
  /// The offset of the first "%" without two hexadecimal digits. Each such one stays as it is.
  std::optional<std::size_t> invalid_at;
};
PercentDecoded decode_percents(std::string_view text);

/// HOST[:PORT], split at the last colon that follows any brackets. It checks neither part.
struct HostPort {
  explicit HostPort(std::string_view text);

  bool has_brackets() const { return host.starts_with('[') && host.ends_with(']'); }
  std::string_view bare_host() const {
    return has_brackets() ? host.substr(1, host.size() - 2) : host;
  }
  /// Returns nullopt unless the port is a number from 0 to 65535.
  std::optional<std::uint16_t> port_number() const;

  std::string_view host;
  std::optional<std::string_view> port;
};

}  // namespace syncline

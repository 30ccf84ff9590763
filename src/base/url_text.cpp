#include "base/url_text.hpp"

#include <charconv>

#include "base/hex.hpp"

namespace syncline {

std::string percent_encode(std::string_view text, std::string_view keep) {
  std::string encoded;
  encoded.reserve(text.size());
  for (const char c : text) {
    if (is_unreserved(c) || keep.find(c) != std::string_view::npos) {
      encoded += c;
    } else {
      encoded += '%' + hex_of_number(static_cast<unsigned char>(c), 2, kHexUpper);
    }
  }
  return encoded;
}

PercentDecoded decode_percents(std::string_view text) {
  PercentDecoded decoded;
  decoded.text.reserve(text.size());
  for (std::size_t at = 0; at < text.size(); ++at) {
    const auto byte = text[at] == '%' ? leading_hex_byte(text.substr(at + 1)) : std::nullopt;
    if (text[at] == '%' && !byte && !decoded.invalid_at) decoded.invalid_at = at;
    decoded.text += byte ? static_cast<char>(*byte) : text[at];
    if (byte) at += 2;
  }
  return decoded;
}

HostPort::HostPort(std::string_view text) {
  const std::size_t colon = text.ends_with(']') ? std::string_view::npos : text.rfind(':');
  host = text.substr(0, colon);
  if (colon != std::string_view::npos) port = text.substr(colon + 1);
}

std::optional<std::uint16_t> HostPort::port_number() const {
  const std::string_view digits = port.value_or("");
  const char* const end = digits.data() + digits.size();
  std::uint16_t number = 0;
  const auto [rest, error] = std::from_chars(digits.data(), end, number);
  return error == std::errc() && rest == end ? std::optional(number) : std::nullopt;
}

}  // namespace syncline

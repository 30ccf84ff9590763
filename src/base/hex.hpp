// Hexadecimal digits. Both cases are read.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/bytes.hpp"

namespace syncline {

inline constexpr std::string_view kHexLower = "0123456789abcdef";
inline constexpr std::string_view kHexUpper = "0123456789ABCDEF";

constexpr std::optional<unsigned> hex_digit_value(char32_t c) {
  if (c >= '0' && c <= '9') return c - '0';
  const char32_t lower = c | 0x20U;
  return lower >= 'a' && lower <= 'f' ? std::optional<unsigned>(lower - 'a' + 10) : std::nullopt;
}

inline std::string hex_of_number(std::uint64_t number, std::size_t digits_min,
                                 std::string_view digits = kHexLower) {
  std::string text;
  for (; number != 0 || text.size() < digits_min; number /= 16)
    text.insert(text.begin(), digits[number % 16]);
  return text;
}

inline std::string encode_hex(ByteView bytes) {
  std::string text;
  for (const std::size_t byte : bytes) text += {kHexLower[byte / 16], kHexLower[byte % 16]};
  return text;
}

/// Returns the byte whose two digits begin `text`, if they do.
constexpr std::optional<std::uint8_t> leading_hex_byte(std::string_view text) {
  if (text.size() < 2) return std::nullopt;
  const auto high = hex_digit_value(static_cast<unsigned char>(text[0]));
  const auto low = hex_digit_value(static_cast<unsigned char>(text[1]));
  if (!high || !low) return std::nullopt;
  return static_cast<std::uint8_t>((*high * 16) + *low);
}

/// Returns nullopt unless `text` is the digits of `size` bytes.
inline std::optional<Bytes> decode_hex(std::string_view text, std::size_t size) {
  Bytes bytes;
  for (; const auto byte = leading_hex_byte(text); text.remove_prefix(2)) bytes.push_back(*byte);
  return text.empty() && bytes.size() == size ? std::optional(bytes) : std::nullopt;
}

}  // namespace syncline

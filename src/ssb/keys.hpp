// Keys and hashes as Scuttlebutt writes them, and the `secret` file.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "encoding/base64.hpp"
#include "ssb/crypto.hpp"

namespace syncline::ssb {

/// The key of the public Scuttlebutt network. Only peers with equal network keys can connect.
inline constexpr Key kMainNetwork = {
    0xd4, 0xa1, 0xcb, 0x88, 0xa6, 0x6f, 0x02, 0xf8, 0xdb, 0x63, 0x5c, 0xe2, 0x64, 0x41, 0xcc, 0x5d,
    0xac, 0x1b, 0x08, 0x42, 0x0c, 0xea, 0xac, 0x23, 0x08, 0x39, 0xb7, 0x55, 0x84, 0x5a, 0x9f, 0xfb};

/// Copies the first N bytes. REQUIRES: there are that many.
template <std::size_t N>
std::array<std::uint8_t, N> to_array(ByteView bytes) {
  SYNCLINE_CHECK(bytes.size() >= N, "too few bytes for a key or hash");
  std::array<std::uint8_t, N> array;
  std::copy_n(bytes.begin(), N, array.begin());
  return array;
}

/// Decodes `prefix`, canonical base64 of exactly N bytes, and `suffix`.
template <std::size_t N>
std::optional<std::array<std::uint8_t, N>> parse_base64(std::string_view text,
                                                        std::string_view prefix = "",
                                                        std::string_view suffix = "") {
  constexpr std::size_t kLength = (N + 2) / 3 * 4;
  if (text.size() != prefix.size() + kLength + suffix.size()) return std::nullopt;
  if (!text.starts_with(prefix) || !text.ends_with(suffix)) return std::nullopt;
  const Result<Bytes> bytes = encoding::from_base64(text.substr(prefix.size(), kLength));
  if (!bytes.ok() || bytes->size() != N) return std::nullopt;
  return to_array<N>(*bytes);
}

// The parsers fail with kMalformed.

/// `@BASE64.ed25519`
std::string feed_id(const PublicKey& key);
Result<PublicKey> parse_feed_id(std::string_view text);

/// `&BASE64.sha256`
std::string blob_id(const Hash& hash);
Result<Hash> parse_blob_id(std::string_view text);

/// Reads `ssb`, which names kMainNetwork, or 32 bytes in base64. The error does not quote `text`.
Result<Key> parse_network_key(std::string_view text);

/// Returns the text of a `secret` file. Store it with mode 0400.
std::string write_secret(const KeyPair& keys);
/// Reads a `secret` file: JSON between `#` comments, with any byte order mark and line ends. The
/// error never quotes the file.
Result<KeyPair> parse_secret(const Crypto& crypto, std::string_view text);

}  // namespace syncline::ssb

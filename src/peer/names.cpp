#include "peer/names.hpp"

#include <optional>

#include "bus/address.hpp"
#include "encoding/json.hpp"
#include "ssb/keys.hpp"

namespace syncline::peer {
namespace {

constexpr std::string_view kBase32 = "abcdefghijklmnopqrstuvwxyz234567";
constexpr std::string_view kIdentityPrefix = "hyperty://peer/";

std::optional<PublicKey> key_from_base32(std::string_view text) {
  const std::optional<Bytes> bytes = from_base32(text);
  if (!bytes || bytes->size() != sizeof(PublicKey)) return std::nullopt;
  return ssb::to_array<sizeof(PublicKey)>(*bytes);
}

}  // namespace

std::optional<Bytes> from_base32(std::string_view text) {
  Bytes bytes;
  unsigned buffer = 0;
  unsigned bits = 0;
  for (const char letter : text) {
    const std::size_t digit = kBase32.find(letter);
    if (digit == std::string_view::npos) return std::nullopt;
    buffer = buffer << 5 | static_cast<unsigned>(digit);
    bits += 5;
    if (bits < 8) continue;
    bits -= 8;
    bytes.push_back(static_cast<std::uint8_t>(buffer >> bits));
    buffer &= (1U << bits) - 1;
  }
  // Stray bits or letters at the end would give one key several names.
  return buffer == 0 && bits < 5 ? std::optional(bytes) : std::nullopt;
}

std::string to_base32(ByteView bytes) {
  std::string text;
  unsigned buffer = 0;
  unsigned bits = 0;
  for (const std::uint8_t byte : bytes) {
    buffer = buffer << 8 | byte;
    for (bits += 8; bits >= 5; bits -= 5) text += kBase32[(buffer >> (bits - 5)) & 31];
  }
  if (bits > 0) text += kBase32[(buffer << (5 - bits)) & 31];
  return text;
}

std::string identity_of(const PublicKey& key) {
  return std::string(kIdentityPrefix) + to_base32(key);
}

Result<PublicKey> parse_identity(std::string_view identity) {
  if (identity.starts_with(kIdentityPrefix))
    if (const auto key = key_from_base32(identity.substr(kIdentityPrefix.size()))) return *key;
  return Error(Code::kMalformed,
               "invalid peer identity " + encoding::write_json_short(identity) +
                   ": expected hyperty://peer/KEY, as `syncline peers` prints it");
}

Result<PublicKey> owner_of(std::string_view url) {
  SYNCLINE_TRY_ASSIGN(canonical, bus::object_url(url));
  if (canonical == url && url.starts_with(kScheme)) {
    const std::string_view rest = url.substr(kScheme.size());
    if (const auto key = key_from_base32(rest.substr(0, rest.find('/')))) return *key;
  }
  return Error(Code::kMalformed, "invalid peer URL " + canonical +
                                     ": expected peer://self/PATH, or peer://KEY/PATH with the 52 "
                                     "characters of the owner's key");
}

std::string resolve_self(std::string url, const PublicKey& key) {
  if (url.starts_with(kSelf))
    url.replace(kScheme.size(), kSelf.size() - kScheme.size() - 1, to_base32(key));
  return url;
}

ObjectId object_id(const ssb::Crypto& crypto, std::string_view url) {
  return ssb::to_array<sizeof(ObjectId)>(crypto.blake2b(view_of(url)));
}

ssb::Key default_network(const ssb::Crypto& crypto) {
  return crypto.sha256(view_of("Syncline peers, version 1"));
}

}  // namespace syncline::peer

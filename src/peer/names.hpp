// The identities of peers and the URLs of their objects.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "ssb/crypto.hpp"

namespace syncline::peer {

using ssb::Hash;
using ssb::PublicKey;

inline constexpr std::string_view kScheme = "peer://";
/// Stands for the local peer's key.
inline constexpr std::string_view kSelf = "peer://self/";
/// The address at which a peer executes its own commands (commands.hpp).
inline constexpr std::string_view kCommandUrl = "peer://local/commands";

/// Lower-case base32 without padding.
std::string to_base32(ByteView bytes);
std::optional<Bytes> from_base32(std::string_view text);

/// `hyperty://peer/KEY`
std::string identity_of(const PublicKey& key);
/// Error: kMalformed.
Result<PublicKey> parse_identity(std::string_view identity);

/// Returns the key in `peer://KEY/PATH`. Error: kMalformed, also if the URL is not canonical.
Result<PublicKey> owner_of(std::string_view url);
/// Replaces `self` in a URL or glob by `key`.
std::string resolve_self(std::string url, const PublicKey& key);

/// Whether `url` continues `parent` with at least one more segment.
inline bool is_under(std::string_view url, std::string_view parent) {
  return url.size() > parent.size() && url.starts_with(parent) && url[parent.size()] == '/';
}

/// Names an object without revealing its URL.
using ObjectId = std::array<std::uint8_t, 16>;
ObjectId object_id(const ssb::Crypto& crypto, std::string_view url);

/// The key of the network that peers join by default.
ssb::Key default_network(const ssb::Crypto& crypto);

}  // namespace syncline::peer

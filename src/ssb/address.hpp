// Multiserver addresses and pub invites.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "ssb/crypto.hpp"

namespace syncline::ssb {

/// Where a peer listens, and the key that it must prove.
struct Address {
  std::string host;  ///< a name or an IP address, without brackets
  std::uint16_t port = 0;
  PublicKey key{};

  /// `net:HOST:PORT~shs:BASE64KEY`
  std::string to_string() const;
  /// `HOST:PORT`, as transport::Network takes it.
  std::string endpoint() const;

  friend auto operator<=>(const Address&, const Address&) = default;
};

/// Reads `net:HOST:PORT~shs:BASE64KEY`. Of several alternatives joined by `;` it returns the first
/// of that form. Error: kMalformed, which never quotes more than the part before `~`.
Result<Address> parse_address(std::string_view text);

/// An invitation to be followed by a pub.
struct Invite {
  Address pub;
  Key seed{};  ///< the secret
};

/// Reads `HOST:PORT:@KEY.ed25519~SEED` or `net:HOST:PORT~shs:KEY:SEED`. Error: kMalformed, which
/// does not quote `text`.
Result<Invite> parse_invite(std::string_view text);

}  // namespace syncline::ssb

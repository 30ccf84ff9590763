// Tickets: one-time invitations that work without knowing the invitee's key.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "peer/names.hpp"
#include "ssb/address.hpp"

namespace syncline::peer {

inline constexpr std::string_view kTicketPrefix = "syncline:";
inline constexpr const char* kJoinMethod = "syncline.join";

struct Ticket {
  std::string url;
  /// The secret: the seed of the ticket's key.
  ssb::Key seed{};
  /// The owner that has issued it, and its addresses.
  PublicKey issuer{};
  std::vector<ssb::Address> addresses = {};
  /// The relays that the issuer stays connected to.
  std::vector<ssb::Address> relays = {};
};

/// The name under which a ticket is listed and cancelled. It does not reveal the secret.
std::string ticket_id(const PublicKey& key);
/// What the ticket's key signs to admit `member`.
Bytes join_statement(const PublicKey& issuer, const PublicKey& member);

/// Leaves out the addresses that do not fit.
std::string encode_ticket(const Ticket& ticket);
/// Removes what mail and chat programs add to a pasted ticket: all but visible ASCII characters.
std::string clean_pasted(std::string text);
/// Error: kMalformed, which does not quote `text`.
Result<Ticket> decode_ticket(std::string_view text);

}  // namespace syncline::peer

// Tickets: one-time invitations that work without knowing the invitee's key.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "ssb/address.hpp"

namespace syncline::peer {

inline constexpr std::string_view kTicketPrefix = "syncline:";

struct Ticket {
  std::string url;
  /// The secret: the seed of the key with which the holder connects to the owner.
  ssb::Key seed{};
  /// The owner's.
  std::vector<ssb::Address> addresses;
};

std::string encode_ticket(const Ticket& ticket);
/// Error: kMalformed, which does not quote `text`.
Result<Ticket> decode_ticket(std::string_view text);

}  // namespace syncline::peer

#include "peer/ticket.hpp"

#include <algorithm>

#include "encoding/base64.hpp"
#include "peer/names.hpp"
#include "peer/tuning.hpp"
#include "peer/wire.hpp"

namespace syncline::peer {
namespace {

constexpr std::uint8_t kTicketVersion = 1;

}  // namespace

std::string encode_ticket(const Ticket& ticket) {
  encoding::Writer out;
  out.u8(kTicketVersion);
  out.var_string(ticket.url);
  out.raw(ticket.seed);
  out.var_uint(ticket.addresses.size());
  for (const ssb::Address& address : ticket.addresses) {
    out.var_string(address.host);
    out.var_uint(address.port);
  }
  return std::string(kTicketPrefix) + encoding::to_base64url(out.bytes());
}

Result<Ticket> decode_ticket(std::string_view text) {
  const Error invalid(Code::kMalformed,
                      "invalid ticket: copy all that `syncline invite --ticket` printed");
  if (!text.starts_with(kTicketPrefix) || text.size() > tuning::kTicketBytesMax) return invalid;
  const Result<Bytes> bytes = encoding::from_base64url(text.substr(kTicketPrefix.size()));
  if (!bytes.ok()) return invalid;
  encoding::Reader in(*bytes);
  if (in.u8() != kTicketVersion) return invalid;
  Ticket ticket{std::string(in.var_string()), read_array<ssb::Key>(in), {}};
  const Result<PublicKey> owner = owner_of(ticket.url);
  if (!owner.ok()) return invalid;
  ticket.addresses = read_list(in, tuning::kTicketAddressesMax, [&](encoding::Reader& item) {
    const std::string host(item.var_string());
    const std::uint64_t port = item.var_uint();
    const ssb::Address address{host, static_cast<std::uint16_t>(port), *owner};
    // The address is stored and logged as text.
    const Result<ssb::Address> parsed = ssb::parse_address(address.to_string());
    if (port != address.port || !parsed.ok() || *parsed != address) item.fail("invalid address");
    return address;
  });
  if (in.failed() || !in.at_end() || ticket.addresses.empty()) return invalid;
  return ticket;
}

}  // namespace syncline::peer

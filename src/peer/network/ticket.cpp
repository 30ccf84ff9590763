#include "peer/network/ticket.hpp"

#include <algorithm>

#include "encoding/base64.hpp"
#include "peer/tuning.hpp"
#include "peer/wire.hpp"

namespace syncline::peer {
namespace {

constexpr std::uint8_t kTicketVersion = 1;
constexpr std::size_t kTicketIdLength = 10;
// A host of the form KEY.SUFFIX gives the key of the following addresses. Peers of version 0.2 take
// it for one more address that fails, so they can still redeem the ticket.
constexpr std::string_view kIssuerSuffix = ".issuer.invalid";
constexpr std::string_view kRelaySuffix = ".relay.invalid";

ssb::Address marker(const PublicKey& key, std::string_view suffix) {
  return {to_base32(key).append(suffix), 1};
}

std::optional<PublicKey> marked_key(const std::string& host, std::string_view suffix) {
  if (!host.ends_with(suffix)) return std::nullopt;
  const Result<PublicKey> key =
      parse_identity("hyperty://peer/" + host.substr(0, host.size() - suffix.size()));
  return key.ok() ? std::optional(*key) : std::nullopt;
}

std::vector<ssb::Address> items_of(const Ticket& ticket) {
  constexpr std::size_t kRelaysMax = 4;
  std::vector<ssb::Address> items;
  if (ticket.issuer != owner_of(ticket.url).value() || ticket.addresses.empty())
    items.push_back(marker(ticket.issuer, kIssuerSuffix));
  const std::size_t relays = std::min(ticket.relays.size(), kRelaysMax);
  for (const ssb::Address& address : ticket.addresses)
    if (items.size() + 2 * relays < tuning::kTicketAddressesMax) items.push_back(address);
  for (const ssb::Address& relay : std::span(ticket.relays).first(relays))
    items.insert(items.end(), {marker(relay.key, kRelaySuffix), relay});
  return items;
}

}  // namespace

std::string ticket_id(const PublicKey& key) { return to_base32(key).substr(0, kTicketIdLength); }

Bytes join_statement(const PublicKey& issuer, const PublicKey& member) {
  encoding::Writer out;
  out.raw(view_of("syncline join\n"));
  out.raw(issuer);
  out.raw(member);
  return out.take();
}

std::string encode_ticket(const Ticket& ticket) {
  encoding::Writer out;
  out.u8(kTicketVersion);
  out.var_string(ticket.url);
  out.raw(ticket.seed);
  const std::vector<ssb::Address> items = items_of(ticket);
  out.var_uint(items.size());
  for (const ssb::Address& address : items) {
    out.var_string(address.host);
    out.var_uint(address.port);
  }
  return std::string(kTicketPrefix) + encoding::to_base64url(out.bytes());
}

std::string clean_pasted(std::string text) {
  std::erase_if(text, [](unsigned char c) { return c <= ' ' || c > '~'; });
  return text;
}

Result<Ticket> decode_ticket(std::string_view text) {
  Error invalid(Code::kMalformed,
                "invalid ticket: copy all that `syncline invite --ticket` printed");
  if (!text.starts_with(kTicketPrefix) || text.size() > tuning::kTicketBytesMax) return invalid;
  const Result<Bytes> bytes = encoding::from_base64url(text.substr(kTicketPrefix.size()));
  if (!bytes.ok()) return invalid;
  encoding::Reader in(*bytes);
  if (in.u8() != kTicketVersion) return invalid;
  Ticket ticket{std::string(in.var_string()), read_array<ssb::Key>(in)};
  const Result<PublicKey> owner = owner_of(ticket.url);
  if (!owner.ok()) return invalid;
  const auto items = read_list(in, tuning::kTicketAddressesMax, [&](encoding::Reader& item) {
    const std::string host(item.var_string());
    const std::uint64_t port = item.var_uint();
    const ssb::Address address{host, static_cast<std::uint16_t>(port), *owner};
    // The address is stored and logged as text.
    const Result<ssb::Address> parsed = ssb::parse_address(address.to_string());
    if (port != address.port || !parsed.ok() || *parsed != address) item.fail("invalid address");
    return address;
  });
  if (in.failed() || !in.at_end() || items.empty()) return invalid;
  ticket.issuer = marked_key(items.front().host, kIssuerSuffix).value_or(*owner);
  std::optional<PublicKey> relay;
  for (const ssb::Address& item : items) {
    if (const auto key = marked_key(item.host, kRelaySuffix)) {
      relay = key;
    } else if (!marked_key(item.host, kIssuerSuffix)) {
      (relay ? ticket.relays : ticket.addresses)
          .push_back({item.host, item.port, relay.value_or(ticket.issuer)});
    }
  }
  return ticket;
}

}  // namespace syncline::peer

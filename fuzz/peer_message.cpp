// Fuzzes the decoders of control messages, tickets and feed messages. Each input that one of them
// accepts must encode to something that it accepts again.
#include <cstddef>
#include <cstdint>

#include "base/check.hpp"
#include "encoding/base64.hpp"
#include "encoding/json.hpp"
#include "peer/gossip/feed_carrier.hpp"
#include "peer/network/messages.hpp"
#include "peer/network/ticket.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace syncline;
  const ByteView input(data, size);
  if (const auto message = peer::decode_message(input); message.ok())
    SYNCLINE_CHECK(peer::decode_message(peer::encode_message(*message)).ok(), "a message");
  if (const auto entry = peer::decode_file_entry(input); entry.ok())
    SYNCLINE_CHECK(peer::decode_file_entry(peer::encode_file_entry(*entry)).ok(), "a file entry");
  const std::string text = std::string(peer::kTicketPrefix) + encoding::to_base64url(input);
  if (const auto ticket = peer::decode_ticket(text); ticket.ok())
    SYNCLINE_CHECK(peer::decode_ticket(peer::encode_ticket(*ticket)).ok(), "a ticket");
  const std::string pasted = peer::clean_pasted(std::string(text_of(input)));
  SYNCLINE_CHECK(peer::clean_pasted(" " + pasted + "\r\n") == pasted, "a pasted ticket");
  if (const auto key = peer::parse_identity(text_of(input)); key.ok())
    SYNCLINE_CHECK(peer::identity_of(*key) == text_of(input), "an identity has two spellings");
  if (const auto content = encoding::parse_json(text_of(input)); content.ok())
    if (const auto parcel = peer::decode_parcel(*content); parcel.ok())
      SYNCLINE_CHECK(peer::decode_parcel(peer::encode_parcel(*parcel)).ok(), "a parcel");
  return 0;
}

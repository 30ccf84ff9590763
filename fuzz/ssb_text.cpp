// Fuzzes Scuttlebutt's texts: secret files, addresses, invites, LAN announcements and classic
// messages. The input is each of them, and also the content of a message to sign.
#include "adapters/sodium/sodium_crypto.hpp"
#include "encoding/json.hpp"
#include "ssb/keys.hpp"
#include "ssb/lan.hpp"
#include "ssb/message.hpp"

using namespace syncline;
using namespace syncline::ssb;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const auto crypto = adapters::make_sodium_crypto();
  static const KeyPair keys = crypto->key_pair({1});
  const ByteView input(data, size);
  const std::string_view text = text_of(input);

  (void)parse_secret(*crypto, text);
  (void)parse_invite(text);
  (void)parse_feed_id(text);
  (void)parse_blob_id(text);
  if (const Result<Address> address = parse_address(text); address.ok())
    SYNCLINE_CHECK(*parse_address(address->to_string()) == *address, "an address changed");

  Bytes announcement = crypto->secretbox(input, {}, {});
  announcement.resize(announcement.size() + sizeof(Signature));
  SYNCLINE_CHECK(!decode_announcement(*crypto, {}, announcement).ok(), "accepted no signature");
  (void)decode_announcement(*crypto, {}, input);

  const Result<Value> value = Body{BodyType::kJson, input}.to_value();
  if (!value.ok()) return 0;
  (void)verify_message(*crypto, *value, {});
  const Result<Message> message = sign_message(*crypto, keys, {}, 0, *value);
  if (!message.ok()) return 0;
  const std::string json = encoding::write_json(message->value);
  SYNCLINE_CHECK(verify_message(*crypto, *encoding::parse_json(json), {})->id == message->id &&
                     restore_message(*crypto, json)->id == message->id,
                 "a signed message changed in transit");
  return 0;
}

// Fuzzes both roles of the secret handshake. The input is XORed over the 320 bytes of an honest
// exchange, which must succeed exactly if none of them changed.
#include <algorithm>

#include "adapters/sodium/sodium_crypto.hpp"
#include "ssb/handshake.hpp"
#include "ssb/keys.hpp"

using namespace syncline;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const auto crypto = adapters::make_sodium_crypto();
  static const ssb::KeyPair client_keys = crypto->key_pair({1});
  static const ssb::KeyPair server_keys = crypto->key_pair({2});
  const ssb::HandshakeOptions server_options{.keys = server_keys, .one_time_secret = {0, 4}};
  ssb::Handshake server(*crypto, server_options);
  ssb::Handshake client(
      *crypto, {.keys = client_keys, .one_time_secret = {0, 3}, .server = server_keys.public_key});

  Bytes message = client.opening();
  std::size_t used = 0;
  for (ssb::Handshake* receiver : {&server, &client, &server, &client}) {
    const Bytes honest = message;
    for (std::size_t i = 0; i < message.size() && used < size; ++i) message[i] ^= data[used++];
    Result<Bytes> answer = receiver->receive(message);
    SYNCLINE_CHECK(answer.ok() == (message == honest), "wrong verdict on a handshake message");
    if (!answer.ok()) break;
    message = std::move(*answer);
  }

  // Anyone who has the network key can authenticate a hello with any point.
  if (size < sizeof(ssb::Key)) return 0;
  const ByteView point(data, sizeof(ssb::Key));
  Bytes hello(64);
  std::ranges::copy(point, std::ranges::copy(crypto->hmac(point, {}), hello.begin()).out);
  (void)ssb::Handshake(*crypto, server_options).receive(hello);
  return 0;
}

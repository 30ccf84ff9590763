// One side of the secret handshake on standard input and output, as shs1-test runs it.
//
//   ssb_handshake NETWORK SERVER_PUBLIC                 the client
//   ssb_handshake NETWORK SERVER_SECRET SERVER_PUBLIC   the server
#include <cstdio>
#include <string>

#include "adapters/sodium/sodium_crypto.hpp"
#include "ssb/handshake.hpp"

namespace {

using namespace syncline;

/// Reads the first 32 bytes.
ssb::Key key_from_hex(const std::string& hex) {
  ssb::Key key;
  for (std::size_t i = 0; i < key.size(); ++i)
    key[i] = static_cast<std::uint8_t>(std::stoi(hex.substr(2 * i, 2), nullptr, 16));
  return key;
}

void send(const Bytes& bytes) {
  if (!bytes.empty()) std::fwrite(bytes.data(), 1, bytes.size(), stdout);
  std::fflush(stdout);
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 3 && argc != 4) return 2;
  const bool client = argc == 3;
  const auto crypto = adapters::make_sodium_crypto();
  ssb::Handshake handshake(
      *crypto,
      {.network_key = key_from_hex(argv[1]),
       .keys = crypto->key_pair(client ? crypto->random<ssb::Key>() : key_from_hex(argv[2])),
       .one_time_secret = crypto->random<ssb::Key>(),
       .server = client ? std::optional(key_from_hex(argv[2])) : std::nullopt});

  Bytes output = handshake.opening();
  while (handshake.expected_bytes() > 0) {
    send(output);
    Bytes message(handshake.expected_bytes());
    if (std::fread(message.data(), 1, message.size(), stdin) != message.size()) return 1;
    Result<Bytes> answer = handshake.receive(message);
    if (!answer.ok()) return 1;
    output = std::move(*answer);
  }
  for (const ssb::StreamKeys& keys : {handshake.outcome().send, handshake.outcome().receive}) {
    output.insert(output.end(), keys.key.begin(), keys.key.end());
    output.insert(output.end(), keys.nonce.begin(), keys.nonce.end());
  }
  send(output);
  return 0;
}

// Fuzzes the box stream, muxrpc and both EBT formats. The input is ciphertext, and also the
// plaintext of a connection, which arrives in pieces of a size that its length decides.
#include <algorithm>

#include "adapters/sodium/sodium_crypto.hpp"
#include "ssb/box_stream.hpp"
#include "ssb/ebt_format.hpp"
#include "ssb/rpc_message.hpp"

namespace {

using namespace syncline;
using namespace syncline::ssb;

void decode_body(const Body& body) {
  (void)decode_request(body);
  (void)decode_end(body);
  for (const EbtFormat* format : {&binary_ebt_format(), &classic_ebt_format()}) {
    const Result<EbtMessage> message = format->decode(body);
    if (!message.ok()) continue;
    const Bytes encoded = format->encode(*message);
    const Result<EbtMessage> again = format->decode({body.type, encoded});
    SYNCLINE_CHECK(again.ok() && format->encode(*again) == encoded, "an EBT frame changed");
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const auto crypto = adapters::make_sodium_crypto();
  const ByteView input(data, size);
  Bytes plain;
  (void)BoxReader(*crypto, {}).read(input, plain);

  Bytes wire;
  BoxWriter(*crypto, {}).write(input, wire);
  BoxReader reader(*crypto, {});
  plain.clear();
  const std::size_t piece = 1 + size % 61;
  for (std::size_t at = 0; at < wire.size(); at += piece)
    reader.read(ByteView(wire).subspan(at, std::min(piece, wire.size() - at)), plain).or_throw();
  SYNCLINE_CHECK(std::ranges::equal(plain, input), "the box stream changed its content");

  RpcDecoder decoder(1 << 16);
  for (std::size_t at = 0; at < size; at += piece) {
    decoder.feed(input.subspan(at, std::min(piece, size - at)));
    for (;;) {
      const Result<std::optional<RpcFrame>> frame = decoder.next();
      if (!frame.ok()) return 0;
      if (!*frame) break;
      decode_body((*frame)->body);
    }
  }
  return 0;
}

// Box stream, muxrpc frames and the EBT formats, apart from any connection.
#include "ssb/box_stream.hpp"
#include "ssb/ebt_format.hpp"
#include "ssb/rpc_message.hpp"
#include "unit/ssb/support.hpp"

namespace syncline::ssb::test {
namespace {

TEST(BoxStream, SurvivesAnySplitOfItsInput) {
  const StreamKeys keys{sodium().random<Key>(), sodium().random<Nonce>()};
  Bytes plain(2 * kBoxBytesMax + 1);
  sodium().randomize(plain);
  BoxWriter writer(sodium(), keys);
  Bytes wire;
  writer.write(plain, wire);
  writer.finish(wire);
  EXPECT_EQ(wire.size(), plain.size() + 4 * 34);

  for (const std::size_t step : {1U, 33U, 4097U, 100'000U}) {
    BoxReader reader(sodium(), keys);
    Bytes read;
    for (std::size_t at = 0; at < wire.size(); at += step) {
      EXPECT_FALSE(reader.finished());
      ASSERT_TRUE(reader.read(ByteView(wire).subspan(at, std::min(step, wire.size() - at)), read));
    }
    EXPECT_TRUE(reader.finished());
    EXPECT_EQ(read, plain);
  }
}

TEST(BoxStream, CarriesItsNonceAsABigEndianNumber) {
  StreamKeys keys;
  keys.nonce[22] = keys.nonce[23] = 0xff;
  Bytes wire;
  BoxWriter(sodium(), keys).write(view_of("x"), wire);
  Nonce body_nonce{};
  body_nonce[21] = 1;
  EXPECT_EQ(wire.back(), sodium().secretbox(view_of("x"), body_nonce, keys.key).back());
}

TEST(BoxStream, RejectsAlteredAndReplayedChunks) {
  Bytes wire;
  BoxWriter(sodium(), {}).write(view_of("hello"), wire);
  Bytes read;
  for (std::size_t at = 0; at < wire.size(); ++at) {
    Bytes altered = wire;
    altered[at] ^= 1;
    EXPECT_FALSE(BoxReader(sodium(), {}).read(altered, read).ok());
  }
  EXPECT_TRUE(read.empty());
  BoxReader reader(sodium(), {});
  EXPECT_TRUE(reader.read(wire, read).ok());
  EXPECT_FALSE(reader.read(wire, read).ok());
}

TEST(RpcFrames, HaveTheDocumentedHeader) {
  const auto header = encode_rpc_header({-2, true, true, json_body("true")});
  EXPECT_EQ(header, to_array<9>(from_hex("0e00000004fffffffe")));
  RpcDecoder decoder(100);
  decoder.feed(header);
  EXPECT_FALSE(*decoder.next());
  decoder.feed(view_of("true"));
  const RpcFrame frame = decoder.next()->value();
  EXPECT_EQ(frame.request, -2);
  EXPECT_TRUE(frame.stream && frame.end && decode_end(frame.body).ok());
}

TEST(RpcFrames, AreRejectedByTheirHeaderAlone) {
  for (const char* header :
       {"000000006500000001", "020040000100000001", "030000000100000001", "000000000180000000"}) {
    RpcDecoder decoder(100);
    decoder.feed(from_hex(header));
    EXPECT_FALSE(decoder.next().ok()) << header;
  }
}

TEST(RpcErrors, AreSafeToLog) {
  const Error error =
      decode_end(json_body(R"({"message":"a\nb\u001b)" + std::string(999, 'x') + "\"}")).error();
  EXPECT_TRUE(error.message().starts_with("a b x"));
  EXPECT_EQ(error.message().size(), tuning::kErrorBytesMax);
}

TEST(EbtFormats, ClassicNotesFollowVersion3) {
  const std::string a = feed_id(keys_of("a").public_key);
  const std::string b = feed_id(keys_of("b").public_key);
  const std::string c = feed_id(keys_of("c").public_key);
  const Notes notes = {{a, 3, true}, {b, 3, false}, {c, std::nullopt, false}};
  const std::string text = "{\"" + a + "\":6,\"" + b + "\":7,\"" + c + "\":-1}";
  EXPECT_EQ(classic_ebt_format().encode(notes), bytes_of(text));
  EXPECT_EQ(std::get<Notes>(*classic_ebt_format().decode(json_body(text))), notes);
  for (const std::string& bad : {std::string("[]"), "{\"" + a + "\":1.5}", "{\"" + a + "\":-2}",
                                 "{\"author\":\"" + a + "\",\"sequence\":0}"})
    EXPECT_FALSE(classic_ebt_format().decode(json_body(bad)).ok()) << bad;
}

TEST(EbtFormats, BinaryFramesAreBounded) {
  const auto accepts = [](const EbtMessage& message) {
    return binary_ebt_format().decode({.bytes = binary_ebt_format().encode(message)}).ok();
  };
  EXPECT_TRUE(accepts(Notes(tuning::kItemsPerFrameMax, {"log", 1})));
  EXPECT_FALSE(accepts(Notes(tuning::kItemsPerFrameMax + 1, {"log", 1})));
  EXPECT_FALSE(accepts(Notes(1, {std::string(tuning::kLogIdBytesMax + 1, 'x'), 1})));
  EXPECT_FALSE(accepts(EntryBatch{"log", 0, {view_of("entry")}}));
  EXPECT_FALSE(accepts(EntryBatch{"log", 1, {}}));
  EXPECT_FALSE(accepts(Summary{tuning::kSummaryDepthMax + 1, {}}));
  EXPECT_FALSE(accepts(Summary{1, {{16, std::nullopt}}}));
  EXPECT_FALSE(accepts(Summary{1, {{3, std::nullopt}, {3, std::nullopt}}}));
}

}  // namespace
}  // namespace syncline::ssb::test

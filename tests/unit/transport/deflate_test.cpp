// permessage-deflate: the codec, the handshake, the cache, and connections that use them.
#include "transport/deflate.hpp"

#include <gtest/gtest.h>

#include "transport/deflate_handshake.hpp"
#include "transport/websocket_connection.hpp"
#include "unit/transport/fakes.hpp"

namespace syncline::transport {
namespace {

std::string rows(std::size_t bytes) {
  std::string text;
  for (int row = 0; text.size() < bytes; ++row) text += "row " + std::to_string(row) + ";";
  return text.substr(0, bytes);
}

std::string noise(Random& random, std::size_t bytes) {
  std::string text(bytes, '\0');
  for (char& c : text) c = static_cast<char>(random.next() >> 56);
  return text;
}

SharedBytes shared_text(std::string_view text) { return share(Bytes(text.begin(), text.end())); }

Bytes deflated(std::string_view text) {
  Bytes blocks = Deflater().compress(view_of(text));
  blocks.resize(blocks.size() - kDeflateTailBytes);
  return blocks;
}

std::string inflated(const Bytes& message, std::size_t bytes_max = 1000) {
  const Result<Bytes> content = Inflater().inflate(message, bytes_max);
  return content.ok() ? std::string(text_of(*content)) : content.error().message();
}

TEST(Deflate, InflatesEveryKindOfBlock) {
  const Bytes stored = stored_blocks(view_of("one "));
  EXPECT_EQ(inflated(joined(stored, deflated("two"))), "one two");
  Bytes final_block = stored;
  final_block[0] = 1;
  EXPECT_EQ(inflated(final_block), "one ");
  EXPECT_EQ(inflated(joined(final_block, Bytes{0})), "one ");
  EXPECT_EQ(inflated(joined(final_block, deflated("two"))), "one two");
  EXPECT_EQ(inflated(deflated("")), "");
  EXPECT_EQ(inflated({}), "");
  const std::string long_prefix = rows(200'000);
  EXPECT_EQ(inflated(joined(stored_blocks(view_of(long_prefix)), Bytes{0}), 200'000), long_prefix);
}

TEST(Deflate, TheLimitIsExact) {
  for (const std::size_t size : {1U, 255U, 256U, 257U, 512U, 100'000U}) {
    const std::string text(size, 'a');
    EXPECT_EQ(inflated(deflated(text), size), text);
    EXPECT_EQ(inflated(deflated(text), size - 1), "the message exceeds the size limit");
  }
}

TEST(Deflate, AMessageThatIsCutShortIsInvalid) {
  const Bytes whole = deflated(rows(900));
  for (std::size_t size = 1; size + 2 < whole.size(); ++size) {
    const ByteView begun = ByteView(whole).first(size);
    EXPECT_FALSE(Inflater().inflate(begun, 100'000).ok()) << size;
  }
}

TEST(Deflate, AFailureLeavesNothingBehind) {
  Inflater inflater;
  EXPECT_EQ(inflater.inflate(Bytes{0x07}, 100).error().code(), Code::kMalformed);
  EXPECT_EQ(inflater.inflate(deflated(rows(900)), 100).error().code(), Code::kTooLarge);
  EXPECT_EQ(text_of(*inflater.inflate(deflated("next"), 100)), "next");
}

Headers extensions(const std::string& value) { return {{std::string(kExtensionsHeader), value}}; }

TEST(DeflateHandshake, AServerAcceptsTheFirstOfferThatItCan) {
  for (const char* offer :
       {"permessage-deflate", "permessage-deflate; client_max_window_bits",
        "permessage-deflate ;client_max_window_bits = \"9\"", "x-other, permessage-deflate",
        "permessage-deflate; server_max_window_bits=10, permessage-deflate"})
    EXPECT_EQ(accept_deflate(extensions(offer)), kDeflateOffer) << offer;
  EXPECT_EQ(accept_deflate(extensions("permessage-deflate; server_max_window_bits=15")),
            std::string(kDeflateOffer) + "; server_max_window_bits=15");
  for (const char* offer :
       {"", "x-webkit-deflate-frame", "permessage-deflate; server_max_window_bits=10",
        "permessage-deflate; server_max_window_bits", "permessage-deflate; level=9",
        "permessage-deflate; client_max_window_bits=16",
        "permessage-deflate; server_no_context_takeover=1",
        "permessage-deflate; client_no_context_takeover; client_no_context_takeover"})
    EXPECT_EQ(accept_deflate(extensions(offer)), "") << offer;
}

TEST(DeflateHandshake, Safari15IsDeclined) {
  const auto answer = [](const char* user_agent) {
    Headers request = extensions("permessage-deflate");
    request.add("User-Agent", user_agent);
    return accept_deflate(request);
  };
  EXPECT_EQ(answer("Mozilla/5.0 (Macintosh) Version/15.1 Safari/605.1.15"), "");
  EXPECT_EQ(answer("Mozilla/5.0 (iPhone; CPU iPhone OS 15_2 like Mac OS X) CriOS/96.0"), "");
  EXPECT_EQ(answer("Mozilla/5.0 (Macintosh) Version/17.4 Safari/605.1.15"), kDeflateOffer);
}

TEST(DeflateHandshake, AClientNeedsAServerWithoutContext) {
  EXPECT_TRUE(accepts_deflate_offer(extensions(std::string(kDeflateOffer))));
  const std::string least = "permessage-deflate; server_no_context_takeover";
  EXPECT_TRUE(accepts_deflate_offer(extensions(least + "; server_max_window_bits=9")));
  EXPECT_FALSE(accepts_deflate_offer({}));
  EXPECT_FALSE(accepts_deflate_offer(extensions("permessage-deflate")));
  EXPECT_FALSE(accepts_deflate_offer(extensions(least + "; client_max_window_bits=9")));
  EXPECT_FALSE(accepts_deflate_offer(extensions(least + ", x-other")));
}

TEST(DeflateCache, AnEntryLastsAsLongAsItsBuffer) {
  FakeExecutor executor;
  CompressedParts parts;
  DeflateCache cache(executor, parts);
  Slice state(shared_text(rows(10'000)));
  EXPECT_EQ(cache.find(state), nullptr);
  const SharedBytes blocks = cache.compress(state);
  executor.advance(3 * tuning::kDeflateSweep);
  EXPECT_EQ(cache.find(state), blocks);
  EXPECT_EQ(DeflateCache(executor, parts).find(state), blocks) << "for another thread";
  EXPECT_EQ(cache.find({shared_text("another owner"), state.bytes}), nullptr);
  state = {};
  executor.advance(tuning::kDeflateSweep);
  EXPECT_EQ(parts.bytes(), 0U);
  EXPECT_EQ(executor.timer_count(), 0U);
}

TEST(DeflateCache, BuffersThatComeAndGoDoNotPileUp) {
  FakeExecutor executor;
  FakeRandom random;
  CompressedParts parts;
  DeflateCache cache(executor, parts);
  for (std::size_t i = 0; i < 100; ++i) {
    cache.compress(Slice(shared_text(noise(random, 50'000 + i))));
    ASSERT_LT(parts.bytes(), 2 * tuning::kDeflateSweepBytes);
  }
}

class CompressedConnectionTest : public testing::Test {
 protected:
  static constexpr std::size_t kLimit = std::size_t{3} << 20;

  std::unique_ptr<Connection> make(std::unique_ptr<Stream> stream, Role role, bool deflate = true) {
    return make_websocket(
        executor_, group_, std::move(stream),
        {.role = role, .message_bytes_max = kLimit, .random = &random_, .deflate = deflate}, {});
  }
  void connect(std::size_t chunk = 0) {
    StreamPair pair = make_stream_pair(executor_);
    pair.a->out().chunk = pair.b->out().chunk = chunk;
    client_.take(make(std::move(pair.a), Role::kClient));
    server_.take(make(std::move(pair.b), Role::kServer));
    server_.connection->let_in();
  }
  std::unique_ptr<RawPeer> connect_raw(Recorder& server, bool deflate = true) {
    StreamPair pair = make_stream_pair(executor_);
    server.take(make(std::move(pair.b), Role::kServer, deflate));
    return std::make_unique<RawPeer>(std::move(pair.a));
  }
  /// Sends one frame with the compressed bit. Returns the code with which the server closed, or 0.
  std::uint16_t answer_to(Opcode opcode, ByteView payload, bool let_in, bool deflate = true) {
    Recorder server;
    const auto raw = connect_raw(server, deflate);
    if (let_in) server.connection->let_in();
    FrameHeader header(opcode, payload.size());
    header.mark_compressed();
    raw->stream->write(encode_client_frame(header, payload, {1, 2, 3, 4}));
    executor_.run();
    EXPECT_EQ(server.messages.size() + server.closes.size(), 1U);
    return server.closes.empty() ? 0 : server.closes[0].code;
  }
  int run_turns() {
    int turns = 0;
    while (executor_.run_one()) ++turns;
    return turns;
  }

  FakeExecutor executor_;
  FakeRandom random_;
  std::shared_ptr<WebSocketGroup> group_ = std::make_shared<WebSocketGroup>(
      executor_, WebSocketGroup::Timing{.ping_interval = std::chrono::seconds(30),
                                        .close_timeout = std::chrono::seconds(5)});
  Recorder client_;
  Recorder server_;
};

TEST_F(CompressedConnectionTest, AnyMixOfMessagesArrivesWholeAndInOrder) {
  connect(50'000);
  const auto pick = [this](std::size_t count) { return (random_.next() >> 33) % count; };
  constexpr std::array kSizes{std::size_t{0},
                              std::size_t{40},
                              tuning::kCompressedBytesMin - 1,
                              tuning::kCompressedBytesMin,
                              tuning::kDeflatePartBytes,
                              tuning::kDeflatePartBytes + 1,
                              3 * tuning::kDeflatePartBytes};
  std::vector<std::string> to_client;
  std::vector<std::string> to_server;
  for (int step = 0; step < 150; ++step) {
    const std::size_t size = kSizes.at(pick(kSizes.size()));
    const std::string body = pick(4) == 0 ? noise(random_, size) : rows(size);
    const std::string prefix = pick(2) == 0 ? "" : "step " + std::to_string(step);
    const std::size_t way = pick(3);
    (way == 0 ? to_server : to_client).push_back(prefix + body);
    Connection& sender = *(way == 0 ? client_ : server_).connection;
    if (way == 2) {
      sender.send_fragment(Slice(shared_text(prefix)), false);
      sender.when_received([] {});
      sender.send_fragment(Slice(shared_text(body)), true);
    } else {
      sender.send_joined(view_of(prefix), Slice(shared_text(body)));
    }
    for (std::size_t turns = pick(6); turns > 0; --turns) executor_.run_one();
  }
  executor_.run();
  EXPECT_TRUE(client_.messages == to_client);
  EXPECT_TRUE(server_.messages == to_server);
  EXPECT_EQ(server_.connection->queued_bytes(), 0U);
}

TEST_F(CompressedConnectionTest, OnlyLargeMessagesThatShrinkAreCompressed) {
  const auto raw = connect_raw(server_);
  const auto is_compressed = [&](const std::string& message) {
    raw->received.clear();
    server_.send(message);
    executor_.run();
    EXPECT_LE(raw->received.size(), message.size() + 4);
    return (raw->received.at(0) & 0x40) != 0;
  };
  EXPECT_FALSE(is_compressed(rows(tuning::kCompressedBytesMin - 1)));
  EXPECT_TRUE(is_compressed(rows(tuning::kCompressedBytesMin)));
  EXPECT_FALSE(is_compressed(noise(random_, 10'000)));
}

TEST_F(CompressedConnectionTest, AStateTakesManyTurnsForTheFirstJoinerAndNoneForTheNext) {
  const SharedBytes state = shared_text(rows(16 * tuning::kDeflatePartBytes));
  const auto first = connect_raw(server_);
  server_.connection->send(state);
  EXPECT_GE(server_.connection->queued_bytes(), state->size());
  EXPECT_GE(run_turns(), 15);
  EXPECT_EQ(server_.drained, 1);

  Recorder other;
  const auto second = connect_raw(other);
  other.connection->send(state);
  EXPECT_EQ(other.connection->queued_bytes(), first->received.size());
  EXPECT_LT(first->received.size(), state->size() / 3);
}

TEST_F(CompressedConnectionTest, ReceiptsAndTheCloseWaitBehindALargeMessage) {
  connect();
  std::size_t messages_at_receipt = 0;
  server_.send(rows(1 << 20));
  server_.connection->when_received([&] { messages_at_receipt = client_.messages.size(); });
  executor_.run();
  EXPECT_EQ(messages_at_receipt, 1U);

  client_.send(rows(1 << 20));
  client_.connection->close(kCloseNormal, "done");
  client_.connection.reset();
  executor_.run();
  EXPECT_EQ(server_.messages.size(), 1U);
  EXPECT_EQ(server_.closes, std::vector{(Close{kCloseNormal, "done"})});
}

TEST_F(CompressedConnectionTest, AConnectionMayEndWhileItCompresses) {
  connect();
  server_.send(rows(1 << 20));
  server_.connection.reset();
  executor_.run();
  EXPECT_TRUE(client_.messages.empty());
  EXPECT_EQ(client_.closes.at(0).code, kCloseAbnormal);
}

TEST_F(CompressedConnectionTest, LimitsApplyToTheInflatedSize) {
  const auto zeros = [](std::size_t size) { return deflated(std::string(size, '\0')); };
  EXPECT_EQ(answer_to(Opcode::kBinary, zeros(kLimit), true), 0);
  EXPECT_EQ(answer_to(Opcode::kBinary, zeros(kLimit + 1), true), kCloseTooLarge);
  EXPECT_EQ(answer_to(Opcode::kBinary, zeros(tuning::kStrangerBytesMax + 1), false),
            kCloseTooLarge);
}

TEST_F(CompressedConnectionTest, InvalidFramesCloseTheConnection) {
  EXPECT_EQ(answer_to(Opcode::kBinary, Bytes{0x07}, true), kCloseBadText);
  EXPECT_EQ(answer_to(Opcode::kText, deflated("text"), true), kCloseUnsupported);
  EXPECT_EQ(answer_to(Opcode::kPing, {}, true), kCloseProtocol);
  EXPECT_EQ(answer_to(Opcode::kBinary, deflated("not agreed"), true, false), kCloseProtocol);
}

}  // namespace
}  // namespace syncline::transport

#include "transport/tunnel_network.hpp"

#include <gtest/gtest.h>

#include "transport/connector.hpp"
#include "unit/transport/fakes.hpp"

namespace syncline::transport {
namespace {

/// The parameter is the most bytes that arrive at once.
class TunnelNetworkTest : public ::testing::TestWithParam<std::size_t>, public StreamEvents {
 protected:
  static constexpr const char* kAddress = "127.0.0.1:4456";

  void listen(AcceptTls accept_tls = {}) {
    network.chunk = GetParam();
    listener = tunnels.emplace(executor, network, std::move(accept_tls))
                   .listen(kAddress,
                           [this](std::unique_ptr<Stream> stream) {
                             accepted = std::move(stream);
                             accepted->set_events(this);
                           })
                   .take_or_throw();
  }

  RawPeer& send_raw(std::string_view text) {
    const Handle connecting = network.connect(kAddress, [&](Result<std::unique_ptr<Stream>> made) {
      raw.emplace(std::unique_ptr<FakeStream>(static_cast<FakeStream*>(made->release())));
      raw->send(text);
    });
    executor.run();
    return *raw;
  }

  void open_websocket() {
    const Handle connecting = connector.connect(std::string("ws://") + kAddress + "/", "",
                                                [&](Result<std::unique_ptr<Connection>> made) {
                                                  page.take(std::move(made).take_or_throw());
                                                });
    executor.run();
  }

  void on_bytes(ByteView bytes) override { received += text_of(bytes); }
  void on_drained() override { ++drained; }
  void on_closed(const std::string& why) override {
    closed = why;
    accepted.reset();
  }

  FakeExecutor executor;
  FakeRandom random;
  FakeNetwork network{executor};
  WebSocketConnector connector{executor, network, random};
  std::optional<TunnelNetwork> tunnels;
  std::unique_ptr<Listener> listener;
  std::unique_ptr<Stream> accepted;
  std::optional<RawPeer> raw;
  Recorder page;
  std::string received;
  std::string closed;
  int drained = 0;
};

INSTANTIATE_TEST_SUITE_P(Pieces, TunnelNetworkTest, ::testing::Values(0, 3));

TEST_P(TunnelNetworkTest, APlainStreamPassesUnchangedEvenIfItBeginsAlmostLikeAnotherProtocol) {
  listen();
  for (const char* const hello : {"GET a hello", "\x16\x03\x01 hello", "POST / HTTP/1.1\r\n\r\n"}) {
    RawPeer& peer = send_raw(hello);
    EXPECT_EQ(std::exchange(received, ""), hello);
    accepted->write(view_of("answer"));
    accepted->finish();
    executor.run();
    EXPECT_EQ(peer.text(), "answer");
    EXPECT_FALSE(accepted);
  }
}

TEST_P(TunnelNetworkTest, AWebSocketCarriesTheStreamInSmallMessages) {
  listen();
  open_websocket();
  page.send("hel");
  page.send("");
  page.send("lo");
  executor.run();
  EXPECT_EQ(received, "hello");

  const std::string full(tuning::kTunnelMessageBytes, 'x');
  drained = 0;
  accepted->write(view_of(full + "rest"));
  EXPECT_GT(accepted->queued_bytes(), full.size());
  executor.run();
  EXPECT_EQ(page.messages, (std::vector<std::string>{full, "rest"}));
  EXPECT_EQ(drained, 1);

  accepted->pause(true);
  page.send("!");
  executor.run();
  EXPECT_EQ(received, "hello");
  accepted->pause(false);
  executor.run();
  EXPECT_EQ(received, "hello!");

  accepted->finish();
  executor.advance(tuning::kCloseTimeout);
  EXPECT_EQ(page.closes.at(0).code, kCloseNormal);
  EXPECT_FALSE(accepted);
}

TEST_P(TunnelNetworkTest, ALargeMessageEndsTheWebSocket) {
  listen();
  open_websocket();
  page.send(std::string(tuning::kTunnelMessageBytes + 1, 'x'));
  executor.advance(tuning::kCloseTimeout);
  EXPECT_EQ(received, "");
  EXPECT_EQ(page.closes.at(0).code, kCloseTooLarge);
  EXPECT_FALSE(accepted);
}

TEST_P(TunnelNetworkTest, OtherRequestsAreAnsweredAndEnded) {
  listen();
  const std::string start = "GET / HTTP/1.1\r\nHost: a\r\n";
  for (const auto& [rest, status] : std::vector<std::pair<std::string, std::string>>{
           {"\r\n", "400"},
           {"Upgrade: websocket\r\n\r\n", "400"},
           {"Content-Length: 5\r\n\r\n", "413"},
           {"Long: " + std::string(tuning::kHeadWithTokenBytesMax, 'x'), "431"}}) {
    EXPECT_EQ(send_raw(start + rest).text().substr(0, 12), "HTTP/1.1 " + status);
    EXPECT_EQ(received, "");
    EXPECT_FALSE(accepted);
  }
}

TEST_P(TunnelNetworkTest, TlsIsHandedOverWithItsFirstBytesOrDropped) {
  const std::string hello("\x16\x03\x01\x02\x00\x01\x00\x01\xfc", 9);
  listen();
  EXPECT_TRUE(send_raw(hello).closed);
  EXPECT_EQ(closed, "the client began TLS");

  listener.reset();
  std::string handed_over;
  listen([&](std::unique_ptr<Stream> stream, ByteView early) {
    handed_over = text_of(early);
    return stream;
  });
  EXPECT_FALSE(send_raw(hello).closed);
  EXPECT_EQ(handed_over, hello);
}

}  // namespace
}  // namespace syncline::transport

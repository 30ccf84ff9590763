// Fuzzes the code that tells plain streams, WebSockets and TLS apart. The input arrives whole, and
// in pieces of a size that its length decides; the owner must receive the same either way.
#include <algorithm>

#include "base/check.hpp"
#include "base/log.hpp"
#include "support/test_executor.hpp"
#include "transport/tunnel_network.hpp"

namespace {

using namespace syncline;
using namespace syncline::transport;

/// Both ends of one connection to a TunnelNetwork: its socket, and an owner that echoes.
class Port final : public Network, public StreamEvents {
 public:
  /// Returns what the owner has received.
  Bytes feed(ByteView input, std::size_t piece) {
    const auto listener = tunnels_.listen("", [this](std::unique_ptr<Stream> stream) {
      accepted_ = std::move(stream);
      accepted_->set_events(this);
    });
    for (std::size_t at = 0; at < input.size() && reader_ != nullptr; at += piece) {
      reader_->on_bytes(input.subspan(at, std::min(piece, input.size() - at)));
      executor_.run();
    }
    if (reader_ != nullptr) std::exchange(reader_, nullptr)->on_closed("ended");
    executor_.run();
    SYNCLINE_CHECK(!accepted_, "the owner has not heard of the end");
    return received_;
  }

 private:
  struct Socket final : Stream {
    explicit Socket(Port& its_port) : port(its_port) {}
    ~Socket() override { port.reader_ = nullptr; }
    void set_events(StreamEvents* events) override { port.reader_ = events; }
    void write(ByteView /*bytes*/) override {}
    void write(SharedBytes /*bytes*/) override {}
    std::size_t queued_bytes() const override { return 0; }
    void pause(bool /*paused*/) override {}
    void finish() override {}
    std::string peer() const override { return "192.0.2.1:1"; }
    bool peer_is_loopback() const override { return false; }

    Port& port;
  };

  Result<std::unique_ptr<Listener>> listen(
      const std::string& /*address*/,
      std::function<void(std::unique_ptr<Stream>)> on_accept) override {
    on_accept(std::make_unique<Socket>(*this));
    return std::unique_ptr<Listener>();
  }
  Handle connect(const std::string& /*address*/,
                 std::function<void(Result<std::unique_ptr<Stream>>)> /*done*/) override {
    return {};
  }

  void on_bytes(ByteView bytes) override {
    received_.insert(received_.end(), bytes.begin(), bytes.end());
    accepted_->write(bytes);
  }
  void on_drained() override {}
  void on_closed(const std::string& /*why*/) override { accepted_.reset(); }

  test::TestExecutor executor_;
  StreamEvents* reader_ = nullptr;
  TunnelNetwork tunnels_{executor_, *this};
  std::unique_ptr<Stream> accepted_;
  Bytes received_;
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  log::install([](log::Level, std::string_view, std::string_view) {});
  const ByteView input(data, size);
  const Bytes whole = Port().feed(input, size);
  SYNCLINE_CHECK(Port().feed(input, 1 + size % 13) == whole, "the pieces change the stream");
  if (size >= 7 && input[0] != 'G' && input[0] != 22)
    SYNCLINE_CHECK(std::ranges::equal(whole, input), "a plain stream has changed");
  return 0;
}

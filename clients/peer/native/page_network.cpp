#include "page_network.hpp"

#include "transport/tuning.hpp"

namespace syncline::browser {
namespace {

using emscripten::val;

/// A stream on a `Tunnel` (src/tunnel.ts).
class TunnelStream final : public transport::Stream {
 public:
  TunnelStream(EventLoop& loop, val tunnel, std::string address)
      : loop_(loop), tunnel_(std::move(tunnel)), address_(std::move(address)) {}
  ~TunnelStream() override { tunnel_.call<void>("close"); }

  void set_events(transport::StreamEvents* events) override {
    events_ = events;
    read();
  }
  void write(ByteView bytes) override {
    for (ByteView rest = bytes; !rest.empty();) {
      const std::size_t size = std::min(rest.size(), transport::tuning::kTunnelMessageBytes);
      tunnel_.call<void>("write", to_array(rest.first(size)));
      rest = rest.subspan(size);
    }
    if (draining_) return;
    draining_ = loop_.when(tunnel_.call<val>("drained"), [this](const Result<val>& drained) {
      draining_.reset();
      if (drained.ok() && events_ != nullptr) events_->on_drained();
    });
  }
  void write(SharedBytes bytes) override { write(ByteView(*bytes)); }
  std::size_t queued_bytes() const override { return tunnel_.call<std::size_t>("queued"); }
  void pause(bool paused) override {
    is_paused_ = paused;
    read();
  }
  void finish() override { tunnel_.call<void>("close"); }
  std::string peer() const override { return address_; }
  bool peer_is_loopback() const override { return false; }

 private:
  bool wants_input() const { return events_ != nullptr && !is_paused_; }

  void read() {
    if (reading_ || !wants_input()) return;
    reading_ = loop_.when(tunnel_.call<val>("readable"), [this](const Result<val>& readable) {
      reading_.reset();
      if (!wants_input()) return;
      if (!readable.ok())
        return std::exchange(events_, nullptr)->on_closed(readable.error().message());
      const Bytes bytes = from_array(tunnel_.call<val>("take"));
      // The handler may destroy this stream.
      read();
      events_->on_bytes(bytes);
    });
  }

  EventLoop& loop_;
  const val tunnel_;
  const std::string address_;
  transport::StreamEvents* events_ = nullptr;
  bool is_paused_ = false;
  Handle reading_;
  Handle draining_;
};

}  // namespace

Result<std::unique_ptr<transport::Listener>> PageNetwork::listen(
    const std::string& /*address*/,
    std::function<void(std::unique_ptr<transport::Stream>)> /*on_accept*/) {
  return Error(Code::kDenied, "a web page cannot accept connections");
}

Handle PageNetwork::connect(const std::string& address,
                            std::function<void(Result<std::unique_ptr<transport::Stream>>)> done) {
  const val tunnel = platform_.call<val>("dial", address);
  // The callback owns the stream, so that ending the handle closes it.
  const auto stream = std::make_shared<std::unique_ptr<transport::Stream>>(
      std::make_unique<TunnelStream>(loop_, tunnel, address));
  return loop_.when(tunnel["opened"], [stream, done = std::move(done)](const Result<val>& opened) {
    opened.ok() ? done(std::move(*stream)) : done(opened.error());
  });
}

}  // namespace syncline::browser

#include "transport/tunnel_network.hpp"

#include <algorithm>
#include <utility>

#include "transport/handshake.hpp"
#include "transport/http_parser.hpp"
#include "transport/websocket_connection.hpp"

namespace syncline::transport {
namespace {

constexpr std::size_t kSignatureBytes = 7;

/// A handshake record, its version and length, and a ClientHello below 64 KiB (RFC 8446, 5.1).
bool begins_tls(ByteView first) {
  return first[0] == 22 && first[1] == 3 && first[2] <= 3 && first[5] == 1 && first[6] == 0;
}

}  // namespace

class TunnelNetwork::Accepted final : public Stream, StreamEvents, ConnectionEvents {
 public:
  Accepted(TunnelNetwork& network, std::unique_ptr<Stream> stream)
      : network_(network),
        peer_(stream->peer()),
        peer_is_loopback_(stream->peer_is_loopback()),
        stream_(std::move(stream)) {
    stream_->set_events(this);
  }

  void set_events(StreamEvents* events) override {
    events_ = events;
    if (state_ == State::kPlain) stream_->set_events(events);
  }
  void write(ByteView bytes) override {
    websocket_ ? write(share(Bytes(bytes.begin(), bytes.end()))) : stream_->write(bytes);
  }
  void write(SharedBytes bytes) override {
    if (!websocket_) return stream_->write(std::move(bytes));
    Slice piece(bytes);
    for (ByteView rest(*bytes); !rest.empty(); rest = rest.subspan(piece.bytes.size())) {
      piece.bytes = rest.first(std::min(rest.size(), tuning::kTunnelMessageBytes));
      websocket_->send_joined({}, piece);
    }
  }
  std::size_t queued_bytes() const override {
    return websocket_ ? websocket_->queued_bytes() : stream_->queued_bytes();
  }
  void pause(bool paused) override {
    websocket_ ? websocket_->pause(paused) : stream_->pause(paused);
  }
  void finish() override { websocket_ ? websocket_->close(kCloseNormal, "") : stream_->finish(); }
  std::string peer() const override { return peer_; }
  bool peer_is_loopback() const override { return peer_is_loopback_; }

 private:
  enum class State : std::uint8_t { kUnknown, kPlain, kRequest, kAnswered };

  void on_bytes(ByteView bytes) override {
    if (state_ == State::kRequest) return read_request(bytes);
    if (state_ != State::kUnknown) return;
    first_.insert(first_.end(), bytes.begin(), bytes.end());
    if (first_.size() >= kSignatureBytes) choose_protocol(std::exchange(first_, {}));
  }
  void on_message(ByteView message) override {
    if (events_ != nullptr && !message.empty()) events_->on_bytes(message);
  }
  void on_drained() override {
    if (events_ != nullptr && websocket_) events_->on_drained();
  }
  void on_closed(const std::string& why) override {
    if (StreamEvents* const events = std::exchange(events_, nullptr)) events->on_closed(why);
  }
  void on_closed(const Close& close) override {
    on_closed("the WebSocket closed with " + std::to_string(close.code));
  }

  void choose_protocol(const Bytes& first) {
    if (text_of(first).starts_with("GET /")) {
      state_ = State::kRequest;
      read_request(first);
    } else if (!begins_tls(first)) {
      state_ = State::kPlain;
      stream_->set_events(events_);
      events_->on_bytes(first);
    } else if (network_.accept_tls_) {
      state_ = State::kRequest;
      stream_ = network_.accept_tls_(std::move(stream_), first);
      stream_->set_events(this);
    } else {
      network_.warnings_.warning("tls", "rejected a TLS connection from " + peer_ +
                                            ": https pages need --tls-cert and --tls-key");
      state_ = State::kAnswered;
      on_closed("the client began TLS");
    }
  }

  void read_request(ByteView input) {
    const RequestParser::State parsed = parser_.feed(input);
    if (parsed == RequestParser::State::kMore) return;
    state_ = State::kAnswered;
    if (parsed == RequestParser::State::kFailed) return refuse(parser_.failure());
    const Request request = parser_.take();
    if (!wants_websocket(request))
      return refuse(Response::text(400, "this port is for Syncline peers, and serves no pages"));
    if (const std::optional<Response> fault = check_upgrade(request)) return refuse(*fault);
    stream_->write(view_of(upgrade_response(request, "")));
    websocket_ = make_websocket(network_.executor_, network_.websockets_, std::move(stream_),
                                {.message_bytes_max = tuning::kTunnelMessageBytes}, input);
    websocket_->set_events(this);
  }

  /// The stream stays open, so that the response arrives, until the client or the owner ends it.
  void refuse(const Response& response) {
    stream_->write(view_of(response_head(response, response.body->size(), false)));
    stream_->write(response.body);
    stream_->finish();
  }

  TunnelNetwork& network_;
  const std::string peer_;
  const bool peer_is_loopback_;
  /// Exactly one of these two is set.
  std::unique_ptr<Stream> stream_;
  std::unique_ptr<Connection> websocket_;
  StreamEvents* events_ = nullptr;
  State state_ = State::kUnknown;
  Bytes first_;
  RequestParser parser_{0};
};

TunnelNetwork::TunnelNetwork(Executor& executor, Network& network, AcceptTls accept_tls)
    : executor_(executor),
      network_(network),
      accept_tls_(std::move(accept_tls)),
      websockets_(std::make_shared<WebSocketGroup>(
          executor, WebSocketGroup::Timing{.ping_interval = tuning::kPingInterval,
                                           .close_timeout = tuning::kCloseTimeout})),
      warnings_(executor, "gossip") {}

TunnelNetwork::~TunnelNetwork() { websockets_->abandon(); }

Result<std::unique_ptr<Listener>> TunnelNetwork::listen(
    const std::string& address, std::function<void(std::unique_ptr<Stream>)> on_accept) {
  return network_.listen(address, [this, on_accept = std::move(on_accept)](auto stream) {
    on_accept(std::make_unique<Accepted>(*this, std::move(stream)));
  });
}

}  // namespace syncline::transport

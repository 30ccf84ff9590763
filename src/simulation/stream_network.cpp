#include "simulation/stream_network.hpp"

#include <optional>

namespace syncline::simulation {
namespace {

/// Sends the writes of one turn as one message, as the TCP adapter gathers them.
class SimulatedStream final : public transport::Stream, private transport::ConnectionEvents {
 public:
  SimulatedStream(Node& node, std::unique_ptr<transport::Connection> connection)
      : node_(node), connection_(std::move(connection)) {
    connection_->set_events(this);
  }

  void set_events(transport::StreamEvents* events) override { events_ = events; }

  void write(ByteView bytes) override {
    if (finished_ || bytes.empty()) return;
    if (output_.empty()) flush_ = node_.after(Duration(0), [this] { flush(); });
    output_.insert(output_.end(), bytes.begin(), bytes.end());
  }
  void write(SharedBytes bytes) override { write(ByteView(*bytes)); }
  std::size_t queued_bytes() const override { return output_.size() + connection_->queued_bytes(); }

  void pause(bool paused) override {
    if (std::exchange(paused_, paused) && !paused) deliver_later();
  }

  void finish() override {
    if (std::exchange(finished_, true)) return;
    flush();
    connection_->close(transport::kCloseNormal, "connection closed by the remote end");
  }

  std::string peer() const override { return connection_->peer(); }
  bool peer_is_loopback() const override { return false; }

 private:
  void on_message(ByteView message) override {
    input_.insert(input_.end(), message.begin(), message.end());
    deliver();
  }

  void on_drained() override {
    if (events_ != nullptr && output_.empty()) events_->on_drained();
  }

  void on_closed(const transport::Close& close) override {
    end_ = close.reason;
    deliver();
  }

  void flush() {
    if (!output_.empty()) connection_->send(share(std::exchange(output_, {})));
  }

  void deliver_later() {
    delivery_ = node_.after(Duration(0), [this] { deliver(); });
  }

  /// Calls at most one event, as its last step: the receiver may destroy the stream.
  void deliver() {
    if (paused_ || events_ == nullptr) return;
    if (!input_.empty()) {
      if (end_) deliver_later();
      events_->on_bytes(std::exchange(input_, {}));
    } else if (end_) {
      std::exchange(events_, nullptr)->on_closed(std::string(*end_));
    }
  }

  Node& node_;
  const std::unique_ptr<transport::Connection> connection_;
  transport::StreamEvents* events_ = nullptr;
  Bytes input_;
  Bytes output_;
  std::optional<std::string> end_;
  bool paused_ = false;
  bool finished_ = false;
  Handle flush_;
  Handle delivery_;
};

class SimulatedListener final : public transport::Listener {
 public:
  SimulatedListener(std::string address, Handle listening)
      : address_(std::move(address)), listening_(std::move(listening)) {}
  std::string address() const override { return address_; }
  bool loopback_only() const override { return false; }

 private:
  const std::string address_;
  const Handle listening_;
};

}  // namespace

Result<std::unique_ptr<transport::Listener>> StreamNetwork::listen(
    const std::string& address, std::function<void(std::unique_ptr<transport::Stream>)> on_accept) {
  Handle listening = network_.listen(
      node_, address,
      [&node = node_, on_accept = std::move(on_accept)](Arrival arrival) -> Result<void> {
        on_accept(std::make_unique<SimulatedStream>(node, std::move(arrival.connection)));
        return {};
      });
  return std::unique_ptr<transport::Listener>(
      std::make_unique<SimulatedListener>(address, std::move(listening)));
}

Handle StreamNetwork::connect(
    const std::string& address,
    std::function<void(Result<std::unique_ptr<transport::Stream>>)> done) {
  return connector_->connect(
      "ws://" + address, "",
      [&node = node_,
       done = std::move(done)](Result<std::unique_ptr<transport::Connection>> connection) {
        if (!connection.ok()) return done(connection.error());
        done(std::unique_ptr<transport::Stream>(
            std::make_unique<SimulatedStream>(node, std::move(*connection))));
      });
}

}  // namespace syncline::simulation

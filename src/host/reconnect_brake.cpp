#include "host/reconnect_brake.hpp"

#include <utility>

#include "host/tuning.hpp"

namespace syncline::host {

class ReconnectBrake::Braked final : public transport::Connection {
 public:
  Braked(ReconnectBrake& brake, std::unique_ptr<Connection> inner, const std::string& client)
      : brake_(brake),
        inner_(std::move(inner)),
        peer_(inner_->peer()),
        client_(std::hash<std::string>{}(client + peer_.substr(0, peer_.rfind(':')))),
        opened_(brake.clock_.now()) {}

  void set_events(transport::ConnectionEvents* events) override {
    events_ = events;
    if (inner_) inner_->set_events(events);
  }
  void send(SharedBytes message) override {
    if (inner_) inner_->send(std::move(message));
  }
  void send_joined(ByteView prefix, const transport::Slice& body) override {
    if (inner_) inner_->send_joined(prefix, body);
  }
  bool has_fragments() const override { return inner_ && inner_->has_fragments(); }
  void send_fragment(const transport::Slice& part, bool last) override {
    if (inner_) inner_->send_fragment(part, last);
  }
  std::size_t queued_bytes() const override { return inner_ ? inner_->queued_bytes() : 0; }
  void pause(bool paused) override {
    if (inner_) inner_->pause(paused);
  }
  void when_received(std::function<void()> received) override {
    if (inner_) inner_->when_received(std::move(received));
  }
  void let_in() override {
    if (inner_) inner_->let_in();
  }
  std::string peer() const override { return peer_; }

  void close(std::uint16_t code, std::string reason) override {
    if (std::exchange(closing_, true)) return;
    const bool rejected_at_once =
        code != transport::kCloseRestart && brake_.clock_.now() - opened_ < tuning::kBrakeDelay;
    if (!rejected_at_once || !brake_.count(client_)) return inner_->close(code, std::move(reason));
    const transport::Close why{.code = code, .reason = std::move(reason)};
    brake_.close_later(std::move(inner_), why);
    report_ = brake_.executor_.after(Duration{0}, [this, why] {
      if (auto* const events = std::exchange(events_, nullptr)) events->on_closed(why);
    });
  }

 private:
  ReconnectBrake& brake_;
  /// Null once the brake has taken it.
  std::unique_ptr<Connection> inner_;
  const std::string peer_;
  const std::size_t client_;
  const Duration opened_;
  transport::ConnectionEvents* events_ = nullptr;
  bool closing_ = false;
  Handle report_;
};

std::unique_ptr<transport::Connection> ReconnectBrake::wrap(
    std::unique_ptr<transport::Connection> connection, const std::string& client) {
  return std::make_unique<Braked>(*this, std::move(connection), client);
}

bool ReconnectBrake::count(std::size_t client) {
  if (rejections_.empty())
    period_ = executor_.after(tuning::kBrakePeriod, [this] { rejections_ = {}; });
  return ++rejections_[client] > tuning::kBrakeAfter;
}

void ReconnectBrake::close_later(std::unique_ptr<transport::Connection> connection,
                                 transport::Close close) {
  transport::Connection* const held = connection.get();
  held->set_events(nullptr);
  held->pause(true);
  Delayed& delayed = delayed_[held];
  delayed.connection = std::move(connection);
  delayed.timer = executor_.after(tuning::kBrakeDelay, [this, held, close = std::move(close)] {
    held->close(close.code, close.reason);
    delayed_.erase(held);
  });
}

}  // namespace syncline::host

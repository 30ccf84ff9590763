// A Yjs client that a test drives frame by frame, and a fixture with a host for it.
#pragma once

#include <gtest/gtest.h>

#include "crdt/awareness_codec.hpp"
#include "host/y_protocol.hpp"
#include "host/y_session.hpp"
#include "hyperties.hpp"
#include "room/members/presence.hpp"
#include "transport/loopback.hpp"

namespace syncline::sync {

inline constexpr const char* kRoom = "yjs://local/room";

/// What a test sees and controls of the host's end of a connection.
struct LinkControl {
  bool paused = false;
  /// If set, when_received() waits until the test calls confirm_all().
  bool slow = false;
  std::vector<std::function<void()>> receipts;

  /// Confirms up to `most` receipts, also those that are asked for meanwhile. Returns how many.
  std::size_t confirm_all(std::size_t most = 1000) {
    std::size_t count = 0;
    for (; count < most && !receipts.empty(); ++count) {
      const std::function<void()> received = std::move(receipts.front());
      receipts.erase(receipts.begin());
      received();
    }
    return count;
  }
};

class ControlledConnection final : public transport::Connection {
 public:
  ControlledConnection(std::unique_ptr<Connection> inner, std::shared_ptr<LinkControl> control)
      : inner_(std::move(inner)), control_(std::move(control)) {}

  void set_events(transport::ConnectionEvents* events) override { inner_->set_events(events); }
  void send(SharedBytes message) override {
    EXPECT_TRUE(fragments_.empty()) << "a message between two fragments";
    inner_->send(std::move(message));
  }
  bool has_fragments() const override { return true; }
  void send_fragment(const transport::Slice& part, bool last) override {
    fragments_.insert(fragments_.end(), part.bytes.begin(), part.bytes.end());
    if (last) send(share(std::exchange(fragments_, {})));
  }
  std::size_t queued_bytes() const override { return inner_->queued_bytes(); }
  void close(std::uint16_t code, std::string reason) override {
    inner_->close(code, std::move(reason));
  }
  void pause(bool paused) override { control_->paused = paused; }
  void when_received(std::function<void()> received) override {
    if (!control_->slow) return received();
    control_->receipts.push_back(std::move(received));
  }
  std::string peer() const override { return inner_->peer(); }

 private:
  const std::unique_ptr<Connection> inner_;
  const std::shared_ptr<LinkControl> control_;
  Bytes fragments_;
};

/// What y-websocket's client does with its socket.
class YClient final : private transport::ConnectionEvents {
 public:
  YClient(test::TestExecutor& executor, host::Host& host, const host::YRequest& request)
      : executor_(executor) {
    auto [here, there] = transport::make_loopback(executor, executor);
    connection_ = std::move(here);
    connection_->set_events(this);
    auto controlled = std::make_unique<ControlledConnection>(std::move(there), link);
    host.accept_y(std::move(controlled), request);
  }

  void send(Bytes frame) {
    connection_->send(share(std::move(frame)));
    executor_.advance(std::chrono::milliseconds(1));
  }
  void step1(const crdt::StateVector& state = {}) {
    send(host::y::encode_sync(host::y::Sync::kStep1, state.encode()));
  }
  void update(const Bytes& update, host::y::Sync step = host::y::Sync::kUpdate) {
    send(host::y::encode_sync(step, update));
  }

  Bytes take() {
    executor_.run();
    if (heard.empty()) return {};
    Bytes frame = std::move(heard.front());
    heard.erase(heard.begin());
    return frame;
  }
  /// The payload of the next frame, which must be this step.
  Bytes take(host::y::Sync step) {
    const Bytes frame = take();
    const auto decoded = host::y::decode(frame);
    const auto* sync = decoded.ok() ? std::get_if<host::y::SyncFrame>(&*decoded) : nullptr;
    if (sync == nullptr || sync->step != step) {
      ADD_FAILURE() << "not the expected step of the sync protocol";
      return {};
    }
    return {sync->payload.begin(), sync->payload.end()};
  }
  /// Goes through the first exchange; returns what it got.
  Bytes sync(const crdt::StateVector& state = {}) {
    step1(state);
    take(host::y::Sync::kStep1);
    return take(host::y::Sync::kStep2);
  }
  void hang_up() {
    connection_.reset();
    executor_.advance(std::chrono::milliseconds(1));
  }

  /// Sends a frame without letting the host run.
  void queue(Bytes frame) { connection_->send(share(std::move(frame))); }

  std::shared_ptr<LinkControl> link = std::make_shared<LinkControl>();
  std::vector<Bytes> heard;
  std::optional<transport::Close> closed;

 private:
  void on_message(ByteView message) override { heard.emplace_back(message.begin(), message.end()); }
  void on_drained() override {}
  void on_closed(const transport::Close& close) override { closed = close; }

  test::TestExecutor& executor_;
  std::unique_ptr<transport::Connection> connection_;
};

class YSessionTest : public HypertiesTest {
 protected:
  std::unique_ptr<YClient> client(const std::string& identity = {}, const std::string& url = kRoom,
                                  bool create = true) {
    return std::make_unique<YClient>(
        executor_, host_,
        host::YRequest{.url = url, .create = create, .claim = {.identity = identity}});
  }

  /// A document with one entry, as an update.
  static Bytes entry(crdt::ClientId client, const std::string& key, const Value& value = 1) {
    crdt::Doc doc({.client = client});
    crdt::Map(**doc.root("data", crdt::TypeKind::kMap)).set(key, value);
    return doc.encode_state_as_update_v1();
  }
  static Bytes awareness(crdt::ClientId id, std::uint64_t clock, const std::string& json) {
    const crdt::PresenceState state{.client = id, .clock = clock, .json = json};
    return host::y::encode_awareness(crdt::encode_presence({&state, 1}));
  }
  std::uint16_t closed(YClient& client) {
    executor_.advance(std::chrono::milliseconds(1));
    return client.closed ? client.closed->code : std::uint16_t{0};
  }
};

}  // namespace syncline::sync

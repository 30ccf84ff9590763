// WebSockets over streams. The core of a connection outlives its owner while the last bytes are
// under way, so that a close frame arrives even when the session that sent it is gone.
#include "transport/websocket_connection.hpp"
#include "transport/deflating_stream.hpp"

#include <algorithm>
#include <charconv>

namespace syncline::transport {

/// The connection itself. WebSocket, below, is the handle that its owner holds.
///
/// kOpen -> kClosing (we asked) -> kEnded (both close frames are through, or the protocol failed;
/// the stream is ending)
/// -> kGone. The owner hears on_closed when kEnded or kGone begins.
class WebSocketCore final : public StreamEvents,
                            public std::enable_shared_from_this<WebSocketCore> {
 public:
  WebSocketCore(Executor& executor, std::shared_ptr<WebSocketGroup> group,
                std::unique_ptr<Stream> stream, WebSocketOptions options)
      : executor_(executor),
        group_(std::move(group)),
        stream_(std::move(stream)),
        peer_(stream_->peer()),
        role_(options.role),
        random_(options.random),
        clock_(options.clock),
        message_bytes_max_(options.message_bytes_max),
        decoder_(options.role,
                 role_ == Role::kServer ? std::min(message_bytes_max_, tuning::kStrangerBytesMax)
                                        : message_bytes_max_,
                 options.deflate) {
    if (options.deflate) {
      auto deflating =
          std::make_unique<DeflatingStream>(executor, group_->deflate_cache_, std::move(stream_));
      deflating_ = deflating.get();
      stream_ = std::move(deflating);
    }
    SYNCLINE_CHECK(role_ == Role::kServer || random_, "a WebSocket client needs a Random");
  }

  void start(ByteView early) {
    group_->join(shared_from_this());
    stream_->set_events(this);
    if (!early.empty()) decode_later(early);
  }

  // What the owner asks for.

  void set_events(ConnectionEvents* events) { events_ = events; }
  const std::string& peer() const { return peer_; }
  void let_in() { decoder_.set_message_bytes_max(message_bytes_max_); }
  std::size_t queued_bytes() const { return stream_ ? stream_->queued_bytes() : 0; }

  void send(ByteView prefix, const Slice& body) {
    if (state_ != State::kOpen) return;
    SYNCLINE_CHECK(!in_fragments_, "a message between the fragments of another");
    const std::size_t bytes = prefix.size() + body.bytes.size();
    if (deflating_ != nullptr && body.bytes.size() >= tuning::kCompressedBytesMin) {
      deflating_->write_compressed(
          {.prefix = {prefix.begin(), prefix.end()},
           .body = body,
           .mask = role_ == Role::kClient ? std::optional(make_mask()) : std::nullopt});
    } else if (role_ == Role::kServer) {
      stream_->write(FrameHeader(Opcode::kBinary, bytes).bytes());
      if (!prefix.empty()) stream_->write(prefix);
      if (!body.bytes.empty()) stream_->write_slice(body);
    } else if (prefix.empty()) {
      stream_->write(share(encode_client_frame(Opcode::kBinary, body.bytes, make_mask())));
    } else {
      return send({}, Slice(share(joined(prefix, body.bytes))));
    }
    count_sent(bytes);
  }

  bool has_fragments() const { return role_ == Role::kServer; }

  void send_fragment(const Slice& part, bool last) {
    if (state_ != State::kOpen) return;
    const bool first = !std::exchange(in_fragments_, !last);
    if (deflating_ != nullptr) {
      deflating_->write_compressed({.body = part, .first = first, .last = last});
    } else {
      const Opcode opcode = first ? Opcode::kBinary : Opcode::kContinuation;
      stream_->write(FrameHeader(opcode, part.bytes.size(), last).bytes());
      stream_->write_slice(part);
    }
    count_sent(part.bytes.size());
  }

  void close(Close close) {
    SYNCLINE_CHECK(may_be_sent(close.code) || close.code == kCloseNoCode,
                   "a close code that may not be sent");
    if (state_ != State::kOpen) return;
    send_control(Opcode::kClose, close_payload(close));
    state_ = State::kClosing;
    pause(false);
    asked_ = std::move(close);
    timer_ = executor_.after(group_->timing_.close_timeout, [this] {
      drop({.code = kCloseAbnormal, .reason = "the closing handshake timed out"});
    });
  }

  void pause(bool paused) {
    paused = paused && state_ == State::kOpen;
    if (std::exchange(paused_, paused) == paused || !stream_) return;
    paused ? stream_->pause(true) : decode_later(std::exchange(early_, {}));
  }

  void when_received(std::function<void()> received) {
    if (state_ != State::kOpen) return;
    receipts_.push_back(std::move(received));
    ++last_receipt_;
    ping();
  }

  /// The owner destroyed its handle.
  void release() {
    events_ = nullptr;
    if (state_ == State::kOpen || group_->abandoned_) {
      leave();
    } else if (state_ != State::kGone) {
      group_->lingering_.push_back(shared_from_this());
    }
  }

  /// Destroys the stream without a word.
  void leave() {
    if (state_ == State::kGone) return;
    state_ = State::kGone;
    const auto self = shared_from_this();
    timer_.reset();
    deflating_ = nullptr;
    stream_.reset();
    count_begun(0);
    group_->leave(*this);
  }

  /// One ping interval has passed.
  void tick() {
    if (state_ != State::kOpen) return;
    // Its pongs are not read either, so its silence proves nothing.
    if (paused_) return ping();
    // Someone who is still taking what was queued before the ping has not had the chance to answer
    // it.
    const std::size_t queued = stream_->queued_bytes();
    const bool progress = queued > 0 && queued < queued_at_tick_;
    silent_pings_ = heard_ || progress ? 0 : silent_pings_ + 1;
    // Whoever takes nothing at all is sent away by its session, which can say why.
    const std::int64_t patience =
        std::max<std::int64_t>(queued > 0 ? tuning::kStalledPings : 0,
                               Duration{std::chrono::seconds(unanswered_ / tuning::kSlowestBytes)} /
                                   group_->timing_.ping_interval);
    if (silent_pings_ > patience) {
      drop({.code = kCloseAbnormal, .reason = "the other side stopped answering pings"});
      return;
    }
    if (is_stuck()) {
      fail({.code = kCloseTryLater, .reason = "timed out waiting for the rest of a message"});
      return;
    }
    queued_at_tick_ = queued;
    heard_ = false;
    ping();
  }

  // What the stream reports.

  void on_bytes(ByteView bytes) override {
    heard_ = true;
    if (waiting_ || paused_) {
      early_.insert(early_.end(), bytes.begin(), bytes.end());
      return;
    }
    decode(bytes);
  }

  void on_drained() override {
    if (state_ == State::kOpen && owed_pong_)
      send_control(Opcode::kPong, *std::exchange(owed_pong_, nullptr));
    if (state_ == State::kOpen && events_) events_->on_drained();
  }

  void on_closed(const std::string& why) override { drop({.code = kCloseAbnormal, .reason = why}); }

 private:
  friend class WebSocketGroup;

  enum class State { kOpen, kClosing, kEnded, kGone };

  /// In a turn of its own. Reading pauses until then.
  void decode_later(ByteView input) {
    early_.assign(input.begin(), input.end());
    stream_->pause(true);
    if (paused_ || std::exchange(waiting_, true)) return;
    executor_.post([weak = weak_from_this()] {
      const auto self = weak.lock();
      if (!self) return;
      self->waiting_ = false;
      const Bytes bytes = std::exchange(self->early_, {});
      self->decode(bytes);
      if (self->stream_ && !self->waiting_ && !self->paused_) self->stream_->pause(false);
    });
  }

  void decode(ByteView input) {
    // The owner may destroy its handle, and with it this, in any callback.
    const auto self = shared_from_this();
    const Duration began = now();
    for (int taken = 0; state_ == State::kOpen || state_ == State::kClosing; ++taken) {
      if (paused_) return decode_later(input);
      if (!input.empty() && taken > 0 &&
          (taken == tuning::kMessagesPerTurn || now() - began >= tuning::kTurnTime))
        return decode_later(input);
      Decoded decoded = decoder_.next(input, group_->totals_->gate);
      switch (decoded.kind) {
        case Decoded::Kind::kMore:
          count_begun(decoder_.begun_bytes());
          if (group_->totals_->begun_bytes > group_->begun_bytes_max_)
            group_->drop_oldest_message();
          if (state_ == State::kOpen && events_ && decoder_.begun_bytes() > 0) events_->on_part();
          return;
        case Decoded::Kind::kBinary:
          count_begun(0);
          begun_before_ = 0;
          stuck_intervals_ = 0;
          if (state_ == State::kOpen && events_) deliver(decoded);
          break;
        case Decoded::Kind::kText:
          fail({.code = kCloseUnsupported, .reason = "only binary messages are supported"});
          break;
        case Decoded::Kind::kPing:
          // A flood of pings by someone who does not read must not fill our memory.
          if (stream_->queued_bytes() >= tuning::kPongQueueBytesMax) {
            owed_pong_ = std::make_unique<Bytes>(decoded.payload.begin(), decoded.payload.end());
          } else if (state_ == State::kOpen) {
            send_control(Opcode::kPong, decoded.payload);
          }
          break;
        case Decoded::Kind::kPong:
          if (std::exchange(pinged_, false)) unanswered_ -= before_ping_;
          if (unanswered_ > tuning::kSlowestBytes && state_ == State::kOpen) ping();
          confirm_receipts(decoded.payload);
          break;
        case Decoded::Kind::kClose:
          if (state_ == State::kClosing) {
            end(asked_);
          } else {
            send_control(Opcode::kClose, close_payload({.code = decoded.close.code, .reason = {}}));
            end(std::move(decoded.close));
          }
          break;
        case Decoded::Kind::kFailed:
          fail(std::move(decoded.close));
          break;
      }
    }
  }

  void deliver(const Decoded& message) {
    if (!message.compressed) return events_->on_message(message.payload);
    const Result<Bytes> content = group_->inflater_.inflate(
        message.payload, decoder_.message_bytes_max(), group_->totals_->gate);
    if (content.ok()) return events_->on_message(*content);
    Close close{.code = kCloseBadText, .reason = content.error().message()};
    if (content.error().code() == Code::kTooLarge) close.code = kCloseTooLarge;
    if (content.error().code() == Code::kUnavailable) close.code = kCloseTryLater;
    fail(std::move(close));
  }

  /// Notes what has come of a client's message.
  void count_begun(std::size_t bytes) {
    if (role_ == Role::kClient || bytes <= tuning::kStrangerBytesMax) bytes = 0;
    if (bytes > 0 && begun_counted_ == 0) begun_as_ = group_->messages_begun_++;
    group_->totals_->begun_bytes += bytes - std::exchange(begun_counted_, bytes);
  }

  /// Whether a client keeps us waiting for the rest of a message. Whom a client asked may take
  /// long.
  bool is_stuck() {
    const std::size_t begun = decoder_.begun_bytes();
    const std::int64_t interval_seconds = group_->timing_.ping_interval / std::chrono::seconds(1);
    const auto least = static_cast<std::size_t>(tuning::kStuckBytes * interval_seconds);
    if (role_ == Role::kClient || begun == 0 || begun - begun_before_ >= least) {
      begun_before_ = begun;
      stuck_intervals_ = 0;
      return false;
    }
    return ++stuck_intervals_ > tuning::kStuckIntervals;
  }

  Duration now() const { return clock_ ? clock_->now() : Duration{}; }

  void fail(Close close) {
    if (state_ == State::kOpen) send_control(Opcode::kClose, close_payload(close));
    end(std::move(close));
  }

  /// Nothing more is to be said: ends the stream, gives it a moment to do so, and tells the owner.
  void end(Close close) {
    state_ = State::kEnded;
    pause(false);
    count_begun(0);
    stream_->finish();
    timer_ = executor_.after(tuning::kLingerTimeout, [this] { leave(); });
    report(close);
  }

  void drop(const Close& close) {
    const auto self = shared_from_this();
    const bool reported = state_ == State::kEnded || state_ == State::kGone;
    leave();
    if (!reported) report(close);
  }

  void report(const Close& close) {
    if (ConnectionEvents* events = std::exchange(events_, nullptr)) events->on_closed(close);
  }

  void ping() {
    if (!std::exchange(pinged_, true)) before_ping_ = unanswered_;
    send_control(Opcode::kPing, ping_payload());
  }

  void count_sent(std::size_t bytes) {
    const auto size = static_cast<std::int64_t>(bytes);
    unanswered_ += size;
    // Its answer says when all of it has arrived.
    if (size > tuning::kSlowestBytes && !pinged_) ping();
  }

  /// A client may answer only the newest of several pings, so each names the newest receipt.
  Bytes ping_payload() const {
    if (receipts_.empty()) return {};
    const std::string number = std::to_string(last_receipt_);
    return {number.begin(), number.end()};
  }

  /// Calls the receipts up to the one that a pong names.
  void confirm_receipts(ByteView pong) {
    const std::string_view text = text_of(pong);
    std::uint64_t number = 0;
    std::from_chars(text.data(), text.data() + text.size(), number);
    if (number > last_receipt_) return;
    while (state_ == State::kOpen && receipts_.size() > last_receipt_ - number) {
      const std::function<void()> received = std::move(receipts_.front());
      receipts_.erase(receipts_.begin());
      received();
    }
  }

  void send_control(Opcode opcode, ByteView payload) {
    if (role_ == Role::kClient) {
      stream_->write(encode_client_frame(opcode, payload, make_mask()));
    } else {
      stream_->write(encode_server_frame(opcode, payload));
    }
  }

  Mask make_mask() {
    const std::uint64_t word = random_->next();
    return {static_cast<std::uint8_t>(word), static_cast<std::uint8_t>(word >> 8),
            static_cast<std::uint8_t>(word >> 16), static_cast<std::uint8_t>(word >> 24)};
  }

  Executor& executor_;
  const std::shared_ptr<WebSocketGroup> group_;
  std::unique_ptr<Stream> stream_;
  /// `stream_`, where permessage-deflate was agreed on.
  DeflatingStream* deflating_ = nullptr;
  const std::string peer_;
  const Role role_;
  Random* const random_;
  const Clock* const clock_;
  const std::size_t message_bytes_max_;
  FrameDecoder decoder_;
  ConnectionEvents* events_ = nullptr;
  State state_ = State::kOpen;
  Close asked_;
  Handle timer_;
  // Bytes that wait for their turn.
  Bytes early_;
  bool waiting_ = false;
  bool paused_ = false;
  // Callbacks of when_received(), and the number of the newest.
  std::vector<std::function<void()>> receipts_;
  std::uint64_t last_receipt_ = 0;
  // The newest ping that came while the queue was long.
  std::unique_ptr<Bytes> owed_pong_;
  bool in_fragments_ = false;
  // Signs of life since the last ping.
  bool heard_ = true;
  int silent_pings_ = 0;
  std::size_t queued_at_tick_ = 0;
  // What had come of the message that is under way when it last got on, and how many intervals ago.
  std::size_t begun_before_ = 0;
  // What of it counts among the large ones, and which of those it is.
  std::size_t begun_counted_ = 0;
  std::uint64_t begun_as_ = 0;
  int stuck_intervals_ = 0;
  // Bytes of messages that no pong has confirmed yet, and how many of them went before the oldest
  // ping that waits for its answer.
  std::int64_t unanswered_ = 0;
  std::int64_t before_ping_ = 0;
  bool pinged_ = false;
  // Where the group keeps it.
  std::size_t slot_ = 0;
  std::size_t place_ = 0;
};

namespace {

class WebSocket final : public Connection {
 public:
  explicit WebSocket(std::shared_ptr<WebSocketCore> core) : core_(std::move(core)) {}
  ~WebSocket() override { core_->release(); }

  void set_events(ConnectionEvents* events) override { core_->set_events(events); }
  void send(SharedBytes message) override {
    SYNCLINE_CHECK(message != nullptr, "a message without bytes");
    core_->send({}, Slice(std::move(message)));
  }
  void send_joined(ByteView prefix, const Slice& body) override { core_->send(prefix, body); }
  bool has_fragments() const override { return core_->has_fragments(); }
  void send_fragment(const Slice& part, bool last) override { core_->send_fragment(part, last); }
  std::size_t queued_bytes() const override { return core_->queued_bytes(); }
  void close(std::uint16_t code, std::string reason) override {
    core_->close({.code = code, .reason = std::move(reason)});
  }
  void pause(bool paused) override { core_->pause(paused); }
  void when_received(std::function<void()> received) override {
    core_->when_received(std::move(received));
  }
  void let_in() override { core_->let_in(); }
  std::string peer() const override { return core_->peer(); }

 private:
  const std::shared_ptr<WebSocketCore> core_;
};

}  // namespace

std::unique_ptr<Connection> make_websocket(Executor& executor,
                                           std::shared_ptr<WebSocketGroup> group,
                                           std::unique_ptr<Stream> stream, WebSocketOptions options,
                                           ByteView early) {
  auto core =
      std::make_shared<WebSocketCore>(executor, std::move(group), std::move(stream), options);
  core->start(early);
  return std::make_unique<WebSocket>(std::move(core));
}

// The group.

void WebSocketGroup::join(const std::shared_ptr<WebSocketCore>& core) {
  core->slot_ = joined_++ % slots_.size();
  core->place_ = slots_[core->slot_].size();
  slots_[core->slot_].push_back(core.get());
  ++totals_->connections;
  if (++size_ == 1) arm();
}

void WebSocketGroup::leave(WebSocketCore& core) {
  std::vector<WebSocketCore*>& slot = slots_[core.slot_];
  slot[core.place_] = slot.back();
  slot[core.place_]->place_ = core.place_;
  slot.pop_back();
  std::erase_if(lingering_, [&core](const auto& kept) { return kept.get() == &core; });
  --totals_->connections;
  if (--size_ > 0) return;
  timer_.reset();
  if (on_empty_) executor_.post(on_empty_);
}

void WebSocketGroup::close_all(std::uint16_t code, const std::string& reason) {
  for (const auto& slot : slots_)
    for (WebSocketCore* core : slot) core->close({.code = code, .reason = reason});
}

void WebSocketGroup::abandon() {
  abandoned_ = true;
  while (!lingering_.empty()) lingering_.back()->leave();
}

void WebSocketGroup::drop_oldest_message() {
  std::shared_ptr<WebSocketCore> oldest;
  for (const auto& slot : slots_)
    for (WebSocketCore* core : slot)
      if (core->begun_counted_ > 0 && (!oldest || core->begun_as_ < oldest->begun_as_))
        oldest = core->shared_from_this();
  if (oldest)
    oldest->fail({.code = kCloseTryLater, .reason = "too many large messages are in progress"});
}

void WebSocketGroup::arm() {
  timer_ = executor_.after(timing_.ping_interval / tuning::kPingSlots, [this] { tick(); });
}

void WebSocketGroup::tick() {
  arm();
  // A tick may end a connection, and its owner others.
  std::vector<std::shared_ptr<WebSocketCore>> due;
  for (WebSocketCore* core : slots_[turn_++ % slots_.size()])
    due.push_back(core->shared_from_this());
  for (const auto& core : due) core->tick();
}

}  // namespace syncline::transport

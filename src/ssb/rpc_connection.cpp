#include "ssb/rpc_connection.hpp"

#include <limits>

#include "encoding/json.hpp"
#include "ssb/rpc_message.hpp"

namespace syncline::ssb {

class RpcConnection::RpcChannel final : public Channel {
 public:
  RpcChannel(RpcConnection& connection, RequestId id)
      : connection_(connection.weak_from_this()), id_(id) {
    if (!connection.requests_ended_) {
      connection.streams_.emplace(id, events_);
      return;
    }
    late_end_ = connection.environment_.executor.after(
        Duration(0), [events = events_, error = connection.closed_error()] {
          if (events->on_end) events->on_end(error);
        });
  }
  ~RpcChannel() override { end({}); }

  void set_events(ChannelEvents events) override { *events_ = std::move(events); }

  void send(const Body& body) override {
    SYNCLINE_CHECK(!body.bytes.empty(), "an empty muxrpc frame would end the connection");
    const auto connection = connection_.lock();
    if (connection && connection->streams_.contains(id_))
      connection->send({.request = id_, .stream = true, .body = body});
  }

  bool congested() const override {
    const auto connection = connection_.lock();
    return !connection || connection->closed() || connection->frames_.congested();
  }

  void fail(const Error& error) override { end(error); }

 private:
  void end(const Result<void>& result) {
    late_end_.reset();
    if (const auto connection = connection_.lock()) connection->end_stream(id_, result);
  }

  const std::weak_ptr<RpcConnection> connection_;
  const RequestId id_;
  const std::shared_ptr<ChannelEvents> events_ = std::make_shared<ChannelEvents>();
  Handle late_end_;
};

RpcConnection::RpcConnection(const Environment& environment, SecuredStream secured,
                             const Methods& methods, std::size_t frame_bytes_max,
                             std::function<void(RpcConnection&)> on_closed)
    : environment_(environment),
      methods_(methods),
      peer_(secured.outcome.peer),
      endpoint_(secured.stream->peer()),
      dialed_(secured.dialed),
      queued_bytes_max_(frame_bytes_max + tuning::kUnreadBytesMax),
      opened_(environment.clock.now()),
      on_closed_(std::move(on_closed)),
      frames_(environment.crypto, std::move(secured), frame_bytes_max, *this) {}

void RpcConnection::start() {
  if (!closed()) check_liveness();
  frames_.start();
}

void RpcConnection::end_requests() {
  timer_.reset();
  requests_ended_ = true;
  while (!calls_.empty()) {
    const auto done = std::move(calls_.extract(calls_.begin()).mapped());
    done(closed_error());
  }
  while (!streams_.empty()) {
    const auto events = std::move(streams_.extract(streams_.begin()).mapped());
    if (events->on_end) events->on_end(closed_error());
  }
}

Handle RpcConnection::call(std::string_view method, Value::Array args,
                           std::function<void(Result<Value>)> done) {
  if (requests_ended_)
    return environment_.executor.after(
        Duration(0), [done = std::move(done), error = closed_error()] { done(error); });
  const RequestId id = next_request();
  calls_.emplace(id, std::move(done));
  send({.request = id,
        .body = json_body(encode_request({std::string(method), std::move(args)}, std::nullopt))});
  return Handle([weak = weak_from_this(), id] {
    if (const auto self = weak.lock()) self->calls_.extract(id);
  });
}

std::unique_ptr<Channel> RpcConnection::open(std::string_view method, StreamType type,
                                             Value::Array args) {
  auto channel = std::make_unique<RpcChannel>(*this, next_request());
  channel->send(json_body(encode_request({std::string(method), std::move(args)}, type)));
  return channel;
}

Handle RpcConnection::pause() {
  if (pauses_++ == 0) frames_.pause(true);
  return Handle([weak = weak_from_this()] {
    const auto self = weak.lock();
    if (self && --self->pauses_ == 0) self->frames_.pause(false);
  });
}

void RpcConnection::close(std::string why) {
  if (closed()) return;
  close_reason_ = std::move(why);
  frames_.close();
  timer_ = environment_.executor.after(Duration(0), [this] { on_closed_(*this); });
}

void RpcConnection::on_frame(const RpcFrame& frame) {
  // Requests are numbered in order, so a lower number is a late frame of a stream that has ended.
  if (frame.request > last_peer_request_) {
    last_peer_request_ = frame.request;
    if (!frame.end) receive_request(frame);
  } else if (frame.stream) {
    receive_on_stream(frame);
  } else {
    receive_answer(frame);
  }
}

void RpcConnection::on_drained() {
  std::vector<RequestId> ids;
  for (const auto& stream : streams_) ids.push_back(stream.first);
  for (const RequestId id : ids) {
    const auto found = streams_.find(id);
    if (found == streams_.end()) continue;
    if (const auto events = found->second; events->on_drained) events->on_drained();
  }
}

void RpcConnection::receive_request(const RpcFrame& frame) {
  const RequestId id = -frame.request;
  const auto reject = [&](const Error& error) {
    send({id, frame.stream, true, json_body(encode_error(error))});
  };
  const Result<RpcRequest> request = decode_request(frame.body);
  if (!request.ok()) return reject(request.error());
  const auto found = methods_.find(request->method);
  if (found == methods_.end() || frame.stream != static_cast<bool>(found->second.stream))
    return reject(unknown_method(request->method));
  if (streams_.size() + unanswered_.size() >= tuning::kRequestsMax)
    return reject(Error(Code::kTooFast, "too many open requests on this connection"));

  // A copy, because the handler may stop serving its method.
  const Method method = found->second;
  if (frame.stream)
    return method.stream(*this, request->args, std::make_unique<RpcChannel>(*this, id));
  unanswered_.insert(id);
  method.call(*this, request->args, [weak = weak_from_this(), id](const Result<Value>& result) {
    if (const auto self = weak.lock()) self->reply(id, result);
  });
}

void RpcConnection::receive_answer(const RpcFrame& frame) {
  const auto pending = calls_.extract(-frame.request);
  if (pending.empty()) return;
  const Result<void> status = frame.end ? decode_end(frame.body) : Result<void>();
  pending.mapped()(status.ok() ? frame.body.to_value() : Result<Value>(status.error()));
}

void RpcConnection::receive_on_stream(const RpcFrame& frame) {
  const auto found = streams_.find(-frame.request);
  if (found == streams_.end()) return;
  const std::shared_ptr<ChannelEvents> events = found->second;
  if (!frame.end) {
    if (events->on_message) events->on_message(frame.body);
    return;
  }
  end_stream(-frame.request, {});
  if (events->on_end) events->on_end(decode_end(frame.body));
}

void RpcConnection::reply(RequestId id, const Result<Value>& result) {
  if (unanswered_.erase(id) == 0) return;
  if (!result.ok())
    return send({.request = id, .end = true, .body = json_body(encode_error(result.error()))});
  if (result->kind() == Value::Kind::kBinary && !result->binary().empty())
    return send({.request = id, .body = {BodyType::kBinary, result->binary()}});
  send({.request = id, .body = json_body(encoding::write_json(*result))});
}

void RpcConnection::end_stream(RequestId id, const Result<void>& result) {
  if (streams_.erase(id) == 0) return;
  send({id, true, true, json_body(result.ok() ? "true" : encode_error(result.error()))});
}

void RpcConnection::send(const RpcFrame& frame) {
  if (frames_.queued_bytes() > queued_bytes_max_) close("the peer does not read");
  frames_.send(frame);
}

RpcConnection::RequestId RpcConnection::next_request() {
  if (last_request_ < std::numeric_limits<RequestId>::max()) return ++last_request_;
  close("the request numbers are used up");
  return last_request_;
}

void RpcConnection::check_liveness() {
  traffic_at_check_ = traffic();
  timer_ = environment_.executor.after(tuning::kPingInterval, [this] {
    const bool received = traffic().bytes_received != traffic_at_check_.bytes_received;
    const bool sent = traffic().bytes_sent != traffic_at_check_.bytes_sent;
    silent_intervals_ = received || pauses_ > 0 ? 0 : silent_intervals_ + 1;
    if (silent_intervals_ >= tuning::kSilentIntervalsMax)
      return close("the peer stopped answering");
    check_liveness();
    // Any answer will do, even the error of a stock peer that does not let us call this.
    if (!received || !sent) ping_ = call("whoami", {}, [](const Result<Value>&) {});
  });
}

Error RpcConnection::closed_error() const {
  return {Code::kUnavailable, "connection closed: " + close_reason_};
}

}  // namespace syncline::ssb

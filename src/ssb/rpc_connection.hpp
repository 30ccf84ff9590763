// muxrpc: the calls and streams of one connection.
#pragma once

#include <map>
#include <memory>
#include <set>

#include "ssb/frame_stream.hpp"
#include "ssb/node.hpp"

namespace syncline::ssb {

/// A served method. It has one of the two handlers.
struct Method {
  CallHandler call;
  StreamHandler stream;
  std::string_view type;  ///< as the manifest names it
};
using Methods = std::map<std::string, Method, std::less<>>;

/// Channels, replies and handles refer to it weakly. Thread: its executor.
class RpcConnection final : public Connection,
                            public std::enable_shared_from_this<RpcConnection>,
                            private FrameStream::Events {
 public:
  /// `on_closed` runs in a task after close(), unless end_requests() came first.
  RpcConnection(const Environment& environment, SecuredStream secured, const Methods& methods,
                std::size_t frame_bytes_max, std::function<void(RpcConnection&)> on_closed);

  /// Starts reading, and may handle requests before it returns.
  void start();
  /// Fails the open calls and streams. REQUIRES: closed().
  void end_requests();
  bool closed() const { return frames_.closed(); }
  const std::string& close_reason() const { return close_reason_; }
  Duration age() const { return environment_.clock.now() - opened_; }

  const PublicKey& peer() const override { return peer_; }
  const std::string& endpoint() const override { return endpoint_; }
  bool dialed() const override { return dialed_; }
  Traffic traffic() const override { return frames_.traffic(); }
  Handle call(std::string_view method, Value::Array args,
              std::function<void(Result<Value>)> done) override;
  std::unique_ptr<Channel> open(std::string_view method, StreamType type,
                                Value::Array args) override;
  Handle pause() override;
  void close(std::string why) override;

 private:
  class RpcChannel;
  /// The number in the frames that we send: positive for our requests, negative for the peer's.
  using RequestId = std::int32_t;

  void on_frame(const RpcFrame& frame) override;
  void on_drained() override;
  void on_broken(const std::string& why) override { close(why); }

  void receive_request(const RpcFrame& frame);
  void receive_answer(const RpcFrame& frame);
  void receive_on_stream(const RpcFrame& frame);
  void reply(RequestId id, const Result<Value>& result);
  /// Forgets the stream and tells the peer, unless it has ended already.
  void end_stream(RequestId id, const Result<void>& result);
  void send(const RpcFrame& frame);
  RequestId next_request();
  void check_liveness();
  Error closed_error() const;

  const Environment environment_;
  const Methods& methods_;
  const PublicKey peer_;
  const std::string endpoint_;
  const bool dialed_;
  const std::size_t queued_bytes_max_;
  const Duration opened_;
  const std::function<void(RpcConnection&)> on_closed_;
  FrameStream frames_;

  RequestId last_request_ = 0;
  RequestId last_peer_request_ = 0;
  std::map<RequestId, std::function<void(Result<Value>)>> calls_;
  std::set<RequestId> unanswered_;
  /// Shared, so that a callback survives the destruction of its channel.
  std::map<RequestId, std::shared_ptr<ChannelEvents>> streams_;

  int pauses_ = 0;
  Traffic traffic_at_check_;
  int silent_intervals_ = 0;
  Handle ping_;
  /// The liveness check, and after close() the task that reports it.
  Handle timer_;
  std::string close_reason_;
  bool requests_ended_ = false;
};

}  // namespace syncline::ssb

// muxrpc frames over an encrypted stream.
#pragma once

#include <memory>
#include <string>

#include "ssb/box_stream.hpp"
#include "ssb/pending_connection.hpp"
#include "ssb/rpc_frame.hpp"

namespace syncline::ssb {

/// Thread: its executor.
class FrameStream final : private transport::StreamEvents {
 public:
  /// None of these may destroy the stream, and none is called after close().
  class Events {
   public:
    virtual ~Events() = default;
    virtual void on_frame(const RpcFrame& frame) = 0;
    /// The stream was congested and is empty now.
    virtual void on_drained() = 0;
    /// The peer left, or broke the protocol. The receiver must call close().
    virtual void on_broken(const std::string& why) = 0;
  };

  FrameStream(const Crypto& crypto, SecuredStream secured, std::size_t frame_bytes_max,
              Events& events);

  /// Starts reading, and may deliver frames before it returns.
  void start();
  /// Does nothing after close().
  void send(const RpcFrame& frame);
  std::size_t queued_bytes() const { return stream_->queued_bytes(); }
  bool congested() const;
  void pause(bool paused);
  /// Sends the goodbyes of muxrpc and of the box stream.
  void close();
  bool closed() const { return closed_; }
  Traffic traffic() const { return traffic_; }

 private:
  void on_bytes(ByteView bytes) override;
  void on_drained() override;
  void on_closed(const std::string& why) override;

  Result<void> deliver(ByteView bytes);
  void write(Bytes boxes);

  const std::unique_ptr<transport::Stream> stream_;
  Events& events_;
  BoxWriter writer_;
  BoxReader reader_;
  RpcDecoder decoder_;
  Bytes early_bytes_;
  Traffic traffic_;
  bool was_congested_ = false;
  bool closed_ = false;
};

}  // namespace syncline::ssb

// An authenticated connection to one peer, and the muxrpc calls and streams on it.
//
// No method here runs a callback before it returns. A callback may destroy any Channel or Handle
// and close any connection, but must not destroy the Node.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "ssb/crypto.hpp"
#include "ssb/rpc_frame.hpp"
#include "syncline/handle.hpp"
#include "syncline/value.hpp"

namespace syncline::ssb {

/// Each callback may be empty.
struct ChannelEvents {
  /// The body is valid until the call returns.
  std::function<void(const Body&)> on_message;
  /// The connection was congested and can take more now.
  std::function<void()> on_drained;
  /// The peer ended the stream, or the connection closed (kUnavailable). It is the last event.
  std::function<void(const Result<void>&)> on_end;
};

/// One muxrpc stream. Destroying it ends the stream. It may outlive its connection; after the end,
/// its methods do nothing. Thread: the node's executor.
class Channel {
 public:
  virtual ~Channel() = default;
  /// REQUIRES: called at most once, in the turn that made the channel.
  virtual void set_events(ChannelEvents events) = 0;
  /// Queues a message. REQUIRES: the body is not empty, since stock peers take that for a goodbye.
  virtual void send(const Body& body) = 0;
  /// True while the connection has enough queued. Bulk senders then wait for on_drained.
  virtual bool congested() const = 0;
  /// Ends the stream with an error. No event follows.
  virtual void fail(const Error& error) = 0;

  void send_json(const Value& value);
};

enum class StreamType { kSource, kDuplex };

/// The bytes on the wire, including the handshake.
struct Traffic {
  std::uint64_t bytes_sent = 0;
  std::uint64_t bytes_received = 0;
};

/// Owned by a Node, and valid from on_connected until on_disconnected returns. Methods are named
/// with dots, as in "blobs.get". Errors from a Syncline peer keep their code and reason; an unknown
/// method is {kNotFound, "unknown_method"}. Thread: the node's executor.
class Connection {
 public:
  virtual ~Connection() = default;

  /// The key that the peer proved in the handshake.
  virtual const PublicKey& peer() const = 0;
  /// The peer's end of the socket, as HOST:PORT.
  virtual const std::string& endpoint() const = 0;
  /// True if this side opened the connection.
  virtual bool dialed() const = 0;
  virtual Traffic traffic() const = 0;

  /// Calls an async method. `done` runs once, unless the handle ends first; with kUnavailable if
  /// the connection closes. There is no timeout.
  virtual Handle call(std::string_view method, Value::Array args,
                      std::function<void(Result<Value>)> done) = 0;
  /// Calls a stream method.
  virtual std::unique_ptr<Channel> open(std::string_view method, StreamType type,
                                        Value::Array args) = 0;

  /// Stops reading from the socket while the handle lives, for example until a disk catches up.
  /// Frames that were already read are still delivered. The handle may outlive the connection.
  virtual Handle pause() = 0;
  /// Sends what is queued and a goodbye. Calls and streams end in a later turn. `why` is logged.
  virtual void close(std::string why) = 0;
};

/// Answers a call, at once or later. Only the first use counts, and only while the connection is
/// open. A Value::Binary travels as a binary body.
using Reply = std::function<void(const Result<Value>&)>;
using CallHandler = std::function<void(Connection&, const Value::Array& args, Reply reply)>;
/// The handler keeps the channel for as long as the stream is to stay open.
using StreamHandler =
    std::function<void(Connection&, const Value::Array& args, std::unique_ptr<Channel> channel)>;

}  // namespace syncline::ssb

// Runs the secret handshake on a stream.
#pragma once

#include <functional>
#include <memory>

#include "base/executor.hpp"
#include "ssb/connection.hpp"
#include "ssb/handshake.hpp"
#include "transport/stream.hpp"

namespace syncline::ssb {

/// A stream whose handshake is complete. Its events are not set.
struct SecuredStream {
  std::unique_ptr<transport::Stream> stream;
  HandshakeOutcome outcome;
  bool dialed = false;
  /// Box stream bytes that arrived together with the end of the handshake.
  Bytes early_bytes;
  Traffic traffic;
};

/// Destroying it closes the stream. Thread: its executor.
class PendingConnection final : private transport::StreamEvents {
 public:
  /// Runs once, and may destroy this object. Errors: those of Handshake, kTimeout, kUnavailable.
  using Done = std::function<void(Result<SecuredStream>)>;

  PendingConnection(Executor& executor, const Crypto& crypto, HandshakeOptions options,
                    std::unique_ptr<transport::Stream> stream, Done done);

 private:
  void on_bytes(ByteView bytes) override;
  void on_drained() override {}
  void on_closed(const std::string& why) override;

  void send(ByteView bytes);
  void fail(Error error);

  SecuredStream secured_;
  Handshake handshake_;
  Bytes message_;
  Done done_;
  Handle timeout_;
};

}  // namespace syncline::ssb

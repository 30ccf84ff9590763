// A network whose listeners also accept streams that a web page tunnels through a WebSocket.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "base/log_throttle.hpp"
#include "transport/stream.hpp"

namespace syncline::transport {

class WebSocketGroup;

/// Speaks TLS as a server on a stream, from which `early` has already been read.
using AcceptTls = std::function<std::unique_ptr<Stream>(std::unique_ptr<Stream>, ByteView early)>;

/// Tells plain streams, WebSockets and WebSockets over TLS apart by their first 7 bytes. Random
/// bytes are mistaken for another protocol less than once in 10^11 streams. It accepts every path
/// and origin, so the tunnelled protocol must authenticate.
///
/// It passes each stream on at once, so the owner's limits for unfinished handshakes cover these
/// steps too. REQUIRES: the owner writes nothing before it has received a byte. Thread: its
/// executor.
class TunnelNetwork final : public Network {
 public:
  /// The references must outlive it, and it must outlive its listeners and streams. Without
  /// `accept_tls`, a client that begins TLS is dropped with a warning.
  TunnelNetwork(Executor& executor, Network& network, AcceptTls accept_tls = {});
  ~TunnelNetwork() override;

  Result<std::unique_ptr<Listener>> listen(
      const std::string& address, std::function<void(std::unique_ptr<Stream>)> on_accept) override;
  /// Makes a plain stream.
  Handle connect(const std::string& address,
                 std::function<void(Result<std::unique_ptr<Stream>>)> done) override {
    return network_.connect(address, std::move(done));
  }

 private:
  class Accepted;

  Executor& executor_;
  Network& network_;
  const AcceptTls accept_tls_;
  const std::shared_ptr<WebSocketGroup> websockets_;
  log::Throttle warnings_;
};

}  // namespace syncline::transport

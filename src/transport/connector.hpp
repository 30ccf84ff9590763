// The client side: opens WebSockets to ws:// and wss:// URLs over a Network.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <unordered_set>

#include "base/executor.hpp"
#include "transport/connection.hpp"
#include "transport/http.hpp"
#include "transport/proxy.hpp"
#include "transport/stream.hpp"
#include "transport/tuning.hpp"

namespace syncline::transport {

class WebSocketGroup;

/// The parts of ws://HOST[:PORT][/PATH][?QUERY], or wss://.
struct WebSocketUrl {
  /// Whether it is wss://: encrypted, on port 443 where none is given.
  bool secure = false;
  /// "hub.example.org", "::1": whom a certificate has to name.
  std::string host;
  /// HOST:PORT, as Network::connect takes it.
  std::string address;
  /// The same as the URL has it, maybe without a port: for the Host header.
  std::string authority;
  /// "/sync?token=…".
  std::string target;
};

/// Error: kMalformed, which says what a URL of a hub looks like.
Result<WebSocketUrl> parse_websocket_url(const std::string& url);

struct ConnectorOptions {
  /// Sent with every request, such as Authorization. User-Agent has a default.
  Headers headers;
  /// For wss://, which is refused without it. Outlives the connector.
  Tls* tls = nullptr;
  Duration connect_timeout = tuning::kHandshakeTimeout;
  Duration ping_interval = tuning::kPingInterval;
  Duration close_timeout = tuning::kCloseTimeout;
  std::size_t message_bytes_max = tuning::kAnswerBytesMax;
  /// Whether to offer permessage-deflate.
  bool compression = true;
  std::optional<Proxy> proxy = {};
};

/// Thread: its executor.
class WebSocketConnector final : public Connector {
 public:
  /// All must outlive the connector; executor and random also every connection it opened.
  WebSocketConnector(Executor& executor, Network& network, Random& random,
                     ConnectorOptions options = {});
  ~WebSocketConnector() override;

  Handle connect(const std::string& url, const std::string& subprotocol,
                 std::function<void(Result<std::unique_ptr<Connection>>)> done) override;
  /// Replaces the extra headers of later requests (a renewed token).
  void set_headers(Headers headers) { options_.headers = std::move(headers); }

 private:
  class Attempt;

  Executor& executor_;
  Network& network_;
  Random& random_;
  ConnectorOptions options_;
  ProxyLoginPause login_pause_{executor_};
  std::shared_ptr<WebSocketGroup> websockets_;
  // Those being opened. Destroying the connector ends them without a call.
  std::unordered_set<std::shared_ptr<Attempt>> attempts_;
};

}  // namespace syncline::transport

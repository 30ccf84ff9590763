// Opens WebSockets: TCP, a proxy's tunnel, TLS, the request, the answer, and words for a person
// when one of them fails.
#include "transport/connector.hpp"

#include <algorithm>
#include <optional>

#include "base/url_text.hpp"
#include "transport/deflate_handshake.hpp"
#include "transport/handshake.hpp"
#include "transport/http_parser.hpp"
#include "transport/websocket_connection.hpp"

namespace syncline::transport {
namespace {

constexpr std::string_view kExample =
    "expected a URL such as ws://127.0.0.1:4455 or wss://hub.example.org";

/// Web firewalls block requests without one.
constexpr std::string_view kUserAgent = "Syncline/" SYNCLINE_VERSION;

/// The longest name that DNS has.
constexpr std::size_t kHostBytesMax = 253;

/// The URL as it may be shown: a query may hold a token.
std::string without_query(const std::string& url) { return url.substr(0, url.find('?')); }

bool is_host(const HostPort& address) {
  const bool bracketed = address.has_brackets();
  const std::string_view bare = address.bare_host();
  return !bare.empty() && bare.front() != '.' && bare.front() != '%' &&
         bare.size() <= kHostBytesMax && std::ranges::all_of(bare, [bracketed](char c) {
           return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                  c == '.' || c == '-' || c == '_' || (bracketed && (c == ':' || c == '%'));
         });
}

}  // namespace

Result<WebSocketUrl> parse_websocket_url(const std::string& url) {
  const std::string shown = "'" + without_query(url) + "'";
  const bool secure = url.starts_with("wss://");
  if (!secure && !url.starts_with("ws://"))
    return Error(Code::kMalformed, shown + " is not a WebSocket URL: " + std::string(kExample));

  const auto begin = std::string_view(secure ? "wss://" : "ws://").size();
  const auto end = std::min(url.find_first_of("/?#", begin), url.size());
  const std::string authority = url.substr(begin, end - begin);
  std::string target = url.substr(end, url.find('#', end) - end);
  if (!target.starts_with('/')) target.insert(0, "/");

  const HostPort parts(authority);
  const std::string host(parts.host);
  const std::string port(parts.port.value_or(secure ? "443" : "80"));
  if (!is_host(parts) || (parts.port && parts.port_number().value_or(0) == 0) ||
      !std::ranges::all_of(target, [](char c) { return c > 0x20 && c < 0x7F; })) {
    return Error(Code::kMalformed,
                 shown + " has an invalid host, port or path: " + std::string(kExample));
  }
  return WebSocketUrl{
      .secure = secure,
      .host = parts.has_brackets() ? host.substr(1, host.find_first_of("%]") - 1) : host,
      .address = host + ":" + port,
      .authority = authority,
      .target = std::move(target)};
}

/// One connection being opened. Ends by finish(), once, or by being forgotten.
class WebSocketConnector::Attempt final : public StreamEvents,
                                          public std::enable_shared_from_this<Attempt> {
 public:
  using Done = std::function<void(Result<std::unique_ptr<Connection>>)>;

  Attempt(WebSocketConnector& connector, const std::string& url, std::string subprotocol, Done done)
      : connector_(connector),
        shown_url_(without_query(url)),
        subprotocol_(std::move(subprotocol)),
        done_(std::move(done)) {}

  void start(const std::string& url) {
    auto parsed = parse_websocket_url(url);
    if (parsed.ok() && parsed->secure && !connector_.options_.tls)
      parsed = Error(Code::kMalformed,
                     "'" + shown_url_ + "': this program has no TLS support: use ws://");
    if (const std::optional<Error>& rejection = connector_.login_pause_.error())
      parsed = *rejection;
    if (!parsed.ok()) {
      connector_.executor_.post([weak = weak_from_this(), error = parsed.error()] {
        if (const auto self = weak.lock()) self->finish(error);
      });
      return;
    }
    url_ = *std::move(parsed);
    timer_ = connector_.executor_.after(connector_.options_.connect_timeout, [this] {
      if (tunnel_) return finish(proxy_error("it timed out", Code::kTimeout));
      finish(Error(Code::kTimeout, "the hub at " + shown_url_ + " timed out during the handshake"));
    });
    dial();
  }

  /// Whether `done` is still to be called.
  bool pending() const { return done_ != nullptr; }

  void on_bytes(ByteView bytes) override {
    const auto self = shared_from_this();
    if (tunnel_) return on_tunnel_response(bytes);
    const auto state = parser_->feed(bytes);
    judge(state, bytes);
  }
  void on_drained() override {}
  void on_closed(const std::string&) override {
    const auto self = shared_from_this();
    if (tunnel_) return finish(proxy_error("the connection was closed without a response"));
    const auto state = parser_->feed_end();
    // A proxy does this while the hub behind it is down, so it says nothing about the URL.
    if (state == ResponseParser::State::kFailed)
      return finish(Error(Code::kUnavailable,
                          "cannot reach the hub at " + shown_url_ + ": " + parser_->failure()));
    judge(state, {});
  }

 private:
  void dial() {
    parser_.emplace();
    if (connector_.options_.proxy) tunnel_.emplace();
    const std::string& address = tunnel_ ? proxy().address : url_.address;
    connecting_ = connector_.network_.connect(address, [this](auto stream) {
      const auto self = shared_from_this();
      tunnel_ ? request_tunnel(std::move(stream)) : on_connected(std::move(stream));
    });
  }

  const Proxy& proxy() const { return *connector_.options_.proxy; }

  std::string user_agent() const {
    return std::string(connector_.options_.headers.find("User-Agent").value_or(kUserAgent));
  }

  Error proxy_error(const std::string& cause, Code code = Code::kUnavailable) const {
    return {code, "cannot reach " + shown_url_ + " through the proxy at " + proxy().address + ": " +
                      cause};
  }

  void request_tunnel(Result<std::unique_ptr<Stream>> stream) {
    if (!stream.ok()) return finish(proxy_error(stream.error().message()));
    stream_ = *std::move(stream);
    stream_->set_events(this);
    std::string head = "CONNECT " + url_.address + " HTTP/1.1\r\nHost: " + url_.address +
                       "\r\nUser-Agent: " + user_agent() + "\r\n";
    if (!proxy().authorization.empty())
      head += "Proxy-Authorization: " + proxy().authorization + "\r\n";
    stream_->write(view_of(head + "\r\n"));
  }

  void on_tunnel_response(ByteView bytes) {
    const Result<bool> is_complete = tunnel_->feed(text_of(bytes));
    if (!is_complete.ok()) return finish(proxy_error(is_complete.error().message()));
    if (!*is_complete) return;
    if (!tunnel_->is_success()) {
      const Error error = proxy_error(tunnel_->explain(proxy(), url_.address));
      if (tunnel_->asks_for_login() && !proxy().authorization.empty())
        connector_.login_pause_.note_rejection(error);
      return finish(error);
    }
    connector_.login_pause_.note_success();
    tunnel_.reset();
    on_connected(std::move(stream_));
  }

  /// A proxy that serves the hub below "/prefix/" answers "/prefix" with a redirect or a 404.
  /// Returns true if the attempt starts again with the slash.
  bool retry_with_slash() {
    const int status = parser_->status();
    const std::string path = without_query(url_.target);
    if (status / 100 != 3 && status != 404) return false;
    if (path.ends_with('/') || path.ends_with("/sync")) return false;
    url_.target.insert(path.size(), "/");
    stream_.reset();
    dial();
    return true;
  }

  void on_connected(Result<std::unique_ptr<Stream>> stream) {
    if (!stream.ok()) {
      const Error& error = stream.error();
      finish(error.code() == Code::kUnavailable
                 ? Error(error.code(), "no hub answers at " + shown_url_ + " (" + error.message() +
                                           "): start one with `syncline hub`")
                 : error);
      return;
    }
    if (!url_.secure) return ask(*std::move(stream));
    connecting_ = connector_.options_.tls->secure(
        *std::move(stream), url_.host, [this](Result<std::unique_ptr<Stream>> secured) {
          const auto self = shared_from_this();
          if (secured.ok()) return ask(*std::move(secured));
          finish(Error(secured.error().code(), "cannot establish TLS with the hub at " +
                                                   shown_url_ + ": " + secured.error().message()));
        });
  }

  void ask(std::unique_ptr<Stream> stream) {
    stream_ = std::move(stream);
    stream_->set_events(this);
    key_ = make_key(connector_.random_);
    Headers headers = connector_.options_.headers;
    headers.set("User-Agent", user_agent());
    if (connector_.options_.compression) headers.set(kExtensionsHeader, std::string(kDeflateOffer));
    stream_->write(
        view_of(upgrade_request(url_.authority, url_.target, key_, subprotocol_, headers)));
  }

  void judge(ResponseParser::State state, ByteView early) {
    if (state == ResponseParser::State::kMore) return;
    if (state == ResponseParser::State::kFailed) {
      finish(Error(Code::kUnavailable,
                   "the server at " + shown_url_ + " is not a hub: " + parser_->failure()));
    } else if (parser_->status() != 101) {
      if (!retry_with_slash()) finish(refusal());
    } else if (const auto fault = check_accepted(parser_->headers(), key_, subprotocol_,
                                                 connector_.options_.compression)) {
      finish(Error(Code::kUnavailable, "the server at " + shown_url_ + " is not a hub: " + *fault));
    } else {
      const ConnectorOptions& options = connector_.options_;
      finish(make_websocket(connector_.executor_, connector_.websockets_, std::move(stream_),
                            {.role = Role::kClient,
                             .message_bytes_max = options.message_bytes_max,
                             .random = &connector_.random_,
                             .deflate = accepts_deflate_offer(parser_->headers())},
                            early));
    }
  }

  /// Whatever the status: what answers may be a proxy or a captive portal in the hub's place.
  Error refusal() const {
    std::string message = "the hub at " + shown_url_ + " answered " +
                          std::to_string(parser_->status()) + ' ' +
                          std::string(status_phrase(parser_->status()));
    const std::string body = parser_->body();
    const std::string line = body.substr(0, body.find_first_of("\r\n"));
    // A proxy's error page adds nothing to the status.
    if (!line.empty() && !line.starts_with('<')) message += ": " + line;
    return {Code::kUnavailable, std::move(message)};
  }

  void finish(Result<std::unique_ptr<Connection>> result) {
    const auto self = shared_from_this();
    timer_.reset();
    connecting_.reset();
    stream_.reset();
    connector_.attempts_.erase(self);
    std::exchange(done_, nullptr)(std::move(result));
  }

  WebSocketConnector& connector_;
  const std::string shown_url_;
  const std::string subprotocol_;
  Done done_;
  WebSocketUrl url_;
  Handle timer_;
  Handle connecting_;
  std::unique_ptr<Stream> stream_;
  /// Set until the proxy has opened the tunnel.
  std::optional<TunnelResponse> tunnel_;
  std::string key_;
  std::optional<ResponseParser> parser_;
};

WebSocketConnector::WebSocketConnector(Executor& executor, Network& network, Random& random,
                                       ConnectorOptions options)
    : executor_(executor),
      network_(network),
      random_(random),
      options_(std::move(options)),
      websockets_(std::make_shared<WebSocketGroup>(
          executor, WebSocketGroup::Timing{.ping_interval = options_.ping_interval,
                                           .close_timeout = options_.close_timeout})) {}

WebSocketConnector::~WebSocketConnector() { websockets_->abandon(); }

Handle WebSocketConnector::connect(const std::string& url, const std::string& subprotocol,
                                   std::function<void(Result<std::unique_ptr<Connection>>)> done) {
  const auto attempt = std::make_shared<Attempt>(*this, url, subprotocol, std::move(done));
  attempts_.insert(attempt);
  attempt->start(url);
  return Handle([this, weak = std::weak_ptr(attempt)] {
    // The connector may be gone: then so is the attempt, or it is done.
    const auto kept = weak.lock();
    if (kept && kept->pending()) attempts_.erase(kept);
  });
}

}  // namespace syncline::transport

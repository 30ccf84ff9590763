// The server: one Exchange per stream reads requests one by one, until the stream ends or becomes a
// WebSocket.
#include "transport/server.hpp"

#include <algorithm>

#include "transport/deflate_handshake.hpp"
#include "transport/handshake.hpp"
#include "transport/http_parser.hpp"
#include "transport/incoming_body.hpp"
#include "transport/websocket_connection.hpp"

namespace syncline::transport {

/// The HTTP conversation on one stream.
///
/// kReading -> kAnswering -> kReading … -> kLingering (the last response is on its way; what still
/// arrives is dropped). A streamed body, of the request or of the response, is part of kAnswering.
class Server::Exchange final : public StreamEvents, public std::enable_shared_from_this<Exchange> {
 public:
  Exchange(Server& server, std::unique_ptr<Stream> stream)
      : server_(server),
        stream_(std::move(stream)),
        parser_(server.options_.body_bytes_max,
                [this](const Request& head) { return server_.handler_.streams_body(head); }) {}
  ~Exchange() override { abandon_incoming(); }

  void start() {
    stream_->set_events(this);
    wait_for(Wait::kHead);
  }

  void refuse(Response response) {
    stream_->set_events(this);
    reject(std::move(response));
  }

  void resume_upgrade(const Request& request, ByteView input) {
    stream_->set_events(this);
    request_headers_ = request.headers;
    upgrade(request, input);
  }

  void on_bytes(ByteView bytes) override {
    if (state_ == State::kLingering) return;
    moved_ = true;
    if (state_ == State::kReading) {
      read(bytes);
      return;
    }
    if (incoming_) feed_incoming(bytes);
    ahead_.insert(ahead_.end(), bytes.begin(), bytes.end());
    if (ahead_.size() > tuning::kPipelineBytesMax) stream_->pause(true);
  }

  void on_drained() override {
    moved_ = true;
    if (state_ == State::kLingering)
      return input_ended_ ? server_.drop(this) : wait_for(Wait::kEnd);
    if (outgoing_) return read_outgoing();
    if (std::exchange(unread_, false)) next_request();
  }

  bool on_input_ended() override {
    input_ended_ = true;
    if (state_ == State::kReading || incoming_) finish_input();
    return state_ == State::kAnswering || stream_->queued_bytes() > 0;
  }

  void on_closed(const std::string&) override { server_.drop(this); }

  /// The server stops: a request under way is still answered, everything else ends now.
  void shut_down() {
    if (state_ == State::kReading) server_.drop(this);
  }

 private:
  enum class State { kReading, kAnswering, kLingering };
  /// What the timer bounds.
  enum class Wait { kHead, kBody, kNextRequest, kLastAnswer, kEnd };

  void read(ByteView input) {
    const auto self = shared_from_this();
    reading_ = true;
    while (state_ == State::kReading && stream_) {
      const auto state = parser_.feed(input);
      if (state != RequestParser::State::kFailed && wait_for_handler()) break;
      if (state != RequestParser::State::kFailed && parser_.is_streaming()) {
        answer_streamed(input);
        continue;
      }
      if (state == RequestParser::State::kMore) {
        if (input_ended_) {
          finish_input();
          if (stream_->queued_bytes() == 0) server_.drop(this);
          break;
        }
        if (auto refusal = refuse_body()) {
          reject(std::move(*refusal));
          break;
        }
        if (parser_.take_expects_continue())
          stream_->write(view_of("HTTP/1.1 100 Continue\r\n\r\n"));
        wait_for(parser_.has_head()  ? Wait::kBody
                 : parser_.started() ? Wait::kHead
                 : answered_         ? Wait::kNextRequest
                                     : Wait::kHead);
        break;
      }
      if (state == RequestParser::State::kFailed) {
        reject(parser_.failure());
      } else {
        answer(parser_.take(), input);
      }
    }
    reading_ = false;
    if (state_ == State::kAnswering) ahead_.assign(input.begin(), input.end());
  }

  /// Lets the handler prepare for a new request. Returns true if the request has to wait for that.
  bool wait_for_handler() {
    if (!parser_.has_head() || std::exchange(prepared_, true)) return false;
    preparing_ = server_.handler_.prepare(parser_.head(), [this] { next_request(); });
    if (!preparing_) return false;
    state_ = State::kAnswering;
    stop_waiting();
    return true;
  }

  /// Ends the connection after a half-close, once every complete request has been answered.
  void finish_input() {
    if (!parser_.started()) return linger();
    reject(Response::text(400, "incomplete request: the connection was closed before its end"));
  }

  /// Asks the handler before a large body is buffered.
  std::optional<Response> refuse_body() {
    const std::size_t announced = parser_.announced_body_bytes();
    if (announced <= body_bytes_allowed_) return std::nullopt;
    // The size of a chunked body is unknown, so its allowance doubles.
    const bool chunked = parser_.head().headers.count("Transfer-Encoding") > 0;
    body_bytes_allowed_ =
        chunked ? std::min(2 * announced, server_.options_.body_bytes_max) : announced;
    body_coming_.reset();
    Request head = parser_.head();
    head.peer = stream_->peer();
    return server_.handler_.refuse_body(head, body_bytes_allowed_, body_coming_);
  }

  void answer(Request request, ByteView& input) {
    body_bytes_allowed_ = tuning::kStrangerBytesMax;
    body_coming_.reset();
    prepared_ = false;
    request_headers_ = request.headers;
    request.peer = stream_->peer();
    request.peer_is_loopback = stream_->peer_is_loopback();
    if (wants_websocket(request)) {
      upgrade(request, input);
      return;
    }
    state_ = State::kAnswering;
    stop_waiting();
    without_body_ = request.method == "HEAD";
    keep_alive_ = request.minor_version == 0 ? request.headers.has_token("Connection", "keep-alive")
                                             : !request.headers.has_token("Connection", "close");
    server_.handler_.handle(std::move(request),
                            [weak = weak_from_this(), turn = ++turn_](Response response) {
                              const auto self = weak.lock();
                              if (self) self->answered(turn, std::move(response));
                            });
  }

  void answered(std::uint64_t turn, Response response) {
    if (turn != turn_ || state_ != State::kAnswering) return;
    ++turn_;
    answered_ = true;
    reply(std::move(response), keep_alive_ && !server_.shutting_down_ && !incoming_);
    if (state_ == State::kAnswering && !outgoing_) finish_answer();
  }

  void finish_answer() {
    // Whoever asks on and on has to read what comes.
    unread_ = stream_->queued_bytes() > tuning::kUnreadBytesMax;
    unread_ ? wait_for(Wait::kNextRequest) : next_request();
  }

  /// Passes the request on before its body has arrived.
  void answer_streamed(ByteView& input) {
    Request head = parser_.head();
    head.stream = incoming_ =
        std::make_shared<IncomingBody>(server_.executor_, [this] { await_incoming(); });
    feed_incoming(input);
    if (incoming_ && input_ended_) finish_input();
    if (state_ == State::kReading) answer(std::move(head), input);
  }

  /// Consumes the body from the front of `input`.
  void feed_incoming(ByteView& input) {
    const auto state = parser_.feed(input);
    if (state == RequestParser::State::kFailed) {
      input = {};
      return reject(parser_.failure());
    }
    stop_waiting();
    incoming_->add(parser_.take_body());
    if (state == RequestParser::State::kRequest) {
      parser_.take();
      std::exchange(incoming_, nullptr)->end({});
    } else if (incoming_->is_full()) {
      stream_->pause(true);
    } else if (incoming_->is_awaited()) {
      wait_for(Wait::kBody);
    }
  }

  /// The reader has taken all that had arrived.
  void await_incoming() {
    if (parser_.take_expects_continue()) stream_->write(view_of("HTTP/1.1 100 Continue\r\n\r\n"));
    if (incoming_->is_awaited()) wait_for(Wait::kBody);
    stream_->pause(false);
  }

  void abandon_incoming() {
    if (!incoming_) return;
    std::exchange(incoming_, nullptr)
        ->end(Error(Code::kMalformed, "the request ended before the end of its body"));
  }

  void read_outgoing() {
    if (std::exchange(reads_outgoing_, true)) return;
    stop_waiting();
    outgoing_->read([weak = weak_from_this()](const Result<Slice>& piece) {
      if (const auto self = weak.lock()) self->send_outgoing(piece);
    });
  }

  void send_outgoing(const Result<Slice>& piece) {
    reads_outgoing_ = false;
    // The client notices that the body is shorter than announced.
    if (!piece.ok() || piece->bytes.empty() || piece->bytes.size() > outgoing_bytes_)
      return server_.drop(this);
    stream_->write_slice(*piece);
    outgoing_bytes_ -= piece->bytes.size();
    if (outgoing_bytes_ == 0) {
      outgoing_.reset();
      return keep_alive_ && !server_.shutting_down_ ? finish_answer() : linger();
    }
    stream_->queued_bytes() > tuning::kStreamedBytesMax ? wait_for(Wait::kNextRequest)
                                                        : read_outgoing();
  }

  void next_request() {
    if (server_.shutting_down_) return server_.drop(this);
    state_ = State::kReading;
    if (reading_) return;
    stream_->pause(false);
    const Bytes ahead = std::exchange(ahead_, {});
    read(ahead);
  }

  /// Answers a request that was not read completely, and ends the connection.
  void reject(Response response) {
    parser_.abandon();
    without_body_ = parser_.head().method == "HEAD";
    server_.handler_.add_headers(parser_.head().headers, parser_.has_head(), response);
    send(response, false);
  }

  /// Answers the request that answer() took.
  void reply(Response response, bool keep_alive) {
    server_.handler_.add_headers(std::exchange(request_headers_, {}), true, response);
    send(response, keep_alive);
  }

  void send(const Response& response, bool keep_alive) {
    const std::uint64_t length = response.body ? response.body->size() : response.stream_bytes;
    stream_->write(view_of(response_head(response, length, keep_alive)));
    const bool has_body = !std::exchange(without_body_, false) && length > 0;
    if (has_body && response.stream) {
      outgoing_ = response.stream;
      outgoing_bytes_ = length;
      keep_alive_ = keep_alive;
      return read_outgoing();
    }
    if (has_body) stream_->write(response.body);
    if (!keep_alive) linger();
  }

  void linger() {
    state_ = State::kLingering;
    abandon_incoming();
    body_coming_.reset();
    ahead_ = {};
    stream_->pause(false);
    stream_->finish();
    wait_for(Wait::kLastAnswer);
  }

  void upgrade(const Request& request, ByteView& input) {
    if (const auto fault = check_upgrade(request)) {
      reply(*fault, false);
      return;
    }
    if (input_ended_) {
      reply(Response::text(400, "cannot open a WebSocket on a half-closed connection"), false);
      return;
    }
    if (server_.shutting_down_) {
      reply(Response::text(503, "the hub is shutting down: try again later"), false);
      return;
    }
    if (Server* const other = server_.handler_.server_for(request);
        other != nullptr && stream_->move_to(other->executor_)) {
      other->adopt(std::move(stream_), request, {input.begin(), input.end()});
      timer_.reset();
      server_.drop(this);
      return;
    }
    Upgrade decision = server_.handler_.upgrade(request);
    if (!decision.on_open) {
      reply(decision.refusal, false);
      return;
    }
    const std::string_view deflate =
        server_.options_.compression ? accept_deflate(request.headers) : std::string_view();
    stream_->write(view_of(upgrade_response(request, decision.subprotocol, deflate)));
    auto connection = make_websocket(server_.executor_, server_.websockets_, std::move(stream_),
                                     {.role = Role::kServer,
                                      .message_bytes_max = decision.message_bytes_max,
                                      .clock = server_.options_.clock,
                                      .deflate = !deflate.empty()},
                                     input);
    timer_.reset();
    server_.drop(this);
    decision.on_open(std::move(connection));
  }

  Duration patience(Wait wait) const {
    switch (wait) {
      case Wait::kHead:
        return server_.options_.handshake_timeout;
      case Wait::kBody:
      case Wait::kNextRequest:
      case Wait::kLastAnswer:
        return server_.options_.idle_timeout;
      case Wait::kEnd:
        return tuning::kLingerTimeout;
    }
    return Duration{};
  }

  /// Starts the timer, unless it runs for the same thing: a head must be there in time however
  /// often a byte arrives.
  void wait_for(Wait wait) {
    if (waiting_ == wait) return;
    waiting_ = wait;
    moved_ = false;
    queued_ = stream_->queued_bytes();
    timer_ = server_.executor_.after(patience(wait), [this] { on_timeout(); });
  }

  void stop_waiting() {
    waiting_ = std::nullopt;
    timer_.reset();
  }

  void on_timeout() {
    const Wait wait = *std::exchange(waiting_, std::nullopt);
    const std::size_t queued = stream_->queued_bytes();
    // A slow reader of a large response, or a slow writer of a large body, gets on: look again
    // later.
    if (queued < queued_ || (moved_ && wait == Wait::kBody)) {
      wait_for(wait);
    } else if (parser_.started() && state_ != State::kLingering) {
      reject(Response::text(408, "timed out waiting for the rest of the request"));
    } else {
      server_.drop(this);
    }
  }

  Server& server_;
  std::unique_ptr<Stream> stream_;
  RequestParser parser_;
  State state_ = State::kReading;
  bool reading_ = false;
  bool answered_ = false;
  /// The client has half-closed the connection.
  bool input_ended_ = false;
  /// Of the request that is being answered.
  Headers request_headers_;
  /// How large the current body may grow before the handler is asked.
  std::size_t body_bytes_allowed_ = tuning::kStrangerBytesMax;
  Handle body_coming_;
  /// The handler's prepare() was called for the current request.
  bool prepared_ = false;
  Handle preparing_;
  bool keep_alive_ = false;
  bool without_body_ = false;
  /// The last answer is on its way still, and the next request waits for that.
  bool unread_ = false;
  // Counts the requests, so that a second answer to one is ignored.
  std::uint64_t turn_ = 0;
  Bytes ahead_;
  /// The streamed body of the request, until all of it has arrived.
  std::shared_ptr<IncomingBody> incoming_;
  /// The streamed body of the response, and how much of it is left to send.
  std::shared_ptr<BodyStream> outgoing_;
  std::uint64_t outgoing_bytes_ = 0;
  bool reads_outgoing_ = false;

  Handle timer_;
  std::optional<Wait> waiting_;
  bool moved_ = false;
  std::size_t queued_ = 0;
};

Server::Server(Executor& executor, RequestHandler& handler, ServerOptions options)
    : executor_(executor),
      handler_(handler),
      options_(options),
      websockets_(std::make_shared<WebSocketGroup>(
          executor,
          WebSocketGroup::Timing{.ping_interval = options.ping_interval,
                                 .close_timeout = options.close_timeout},
          tuning::kBegunBytesMax, options.totals)) {
  websockets_->set_on_empty(scope_.bind([this] { check_idle(); }));
}

Server::~Server() {
  websockets_->set_on_empty(nullptr);
  websockets_->abandon();
}

Result<void> Server::listen(Network& network, const std::string& address) {
  SYNCLINE_TRY_ASSIGN(listener, network.listen(address, [this](std::unique_ptr<Stream> stream) {
    serve(std::move(stream));
  }));
  listeners_.push_back(std::move(listener));
  return {};
}

std::vector<std::string> Server::addresses() const {
  std::vector<std::string> result;
  for (const auto& listener : listeners_) result.push_back(listener->address());
  return result;
}

bool Server::loopback_only() const {
  return std::ranges::all_of(listeners_,
                             [](const auto& listener) { return listener->loopback_only(); });
}

void Server::serve(std::unique_ptr<Stream> stream) {
  const auto exchange = std::make_shared<Exchange>(*this, std::move(stream));
  exchanges_.emplace(exchange.get(), exchange);
  if (shutting_down_) {
    exchange->refuse(Response::text(503, "the hub is shutting down: try again later"));
  } else if (exchanges_.size() + websocket_count() > options_.streams_max) {
    exchange->refuse(Response::text(503, "the limit of " + std::to_string(options_.streams_max) +
                                             " connections is reached: try again later"));
  } else {
    exchange->start();
  }
}

void Server::adopt(std::unique_ptr<Stream> stream, Request request, Bytes input) {
  executor_.post(
      scope_.bind([this, moved = std::make_shared<std::unique_ptr<Stream>>(std::move(stream)),
                   request = std::move(request), input = std::move(input)] {
        const auto exchange = std::make_shared<Exchange>(*this, std::move(*moved));
        exchanges_.emplace(exchange.get(), exchange);
        exchange->resume_upgrade(request, input);
      }));
}

std::size_t Server::stream_count() const { return exchanges_.size() + websockets_->size(); }
std::size_t Server::websocket_count() const { return options_.totals->connections; }

void Server::shutdown(std::function<void()> done) {
  SYNCLINE_CHECK(!shutting_down_, "a server shuts down once");
  shutting_down_ = true;
  on_shut_down_ = std::move(done);
  listeners_.clear();
  websockets_->close_all(kCloseRestart, "the hub is restarting");
  const auto exchanges = exchanges_;
  for (const auto& [exchange, kept] : exchanges) exchange->shut_down();
  // A handler that never answers, or a client that never reads, must not hold the program.
  shutdown_timer_ = executor_.after(options_.close_timeout + 2 * tuning::kLingerTimeout, [this] {
    exchanges_.clear();
    websockets_->abandon();
    check_idle();
  });
  check_idle();
}

void Server::drop(Exchange* exchange) {
  exchanges_.erase(exchange);
  check_idle();
}

void Server::check_idle() {
  if (!on_shut_down_ || stream_count() > 0) return;
  shutdown_timer_.reset();
  executor_.post([done = std::exchange(on_shut_down_, nullptr)] { done(); });
}

}  // namespace syncline::transport

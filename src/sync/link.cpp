// One state machine: waiting, connecting, awaiting a token, greeting, up, and back to waiting
// whenever anything fails.
#include "sync/link.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include "access/claims.hpp"
#include "base/check.hpp"
#include "base/log.hpp"
#include "bus/app_version.hpp"
#include "bus/codec.hpp"
#include "bus/grants.hpp"
#include "bus/stamp.hpp"
#include "bus/tuning.hpp"
#include "sync/token_subject.hpp"
#include "sync/tuning.hpp"
#include "transport/tuning.hpp"

namespace syncline::sync {
namespace {

using std::chrono::milliseconds;

/// The id of every connection's first request, and of its repetitions.
constexpr bus::RequestId kHello = 1;
constexpr double kNoLimit = 1e15;

/// What a close means for whoever waits for an answer.
Error error_of(const transport::Close& close) {
  const std::string why =
      close.reason.empty() ? "code " + std::to_string(close.code) : close.reason;
  if (close.code == 4401) return {Code::kUnauthenticated, "the host closed the connection: " + why};
  return {Code::kUnavailable, "the connection to the host broke: " + why};
}

/// Returns one of the host's limits in bytes, or `otherwise` if the host does not announce it.
std::size_t limit_of(const bus::Welcome& welcome, std::string_view name, double otherwise) {
  const Value* const limit = welcome.limits.find(name);
  const bool told = limit != nullptr && limit->is_number();
  return static_cast<std::size_t>(std::clamp(told ? limit->number() : otherwise, 0., kNoLimit));
}

}  // namespace

Link::Link(Executor& executor, Clock& clock, Random& random, transport::Connector& connector,
           LinkOptions options, LinkEvents& events)
    : executor_(executor),
      clock_(clock),
      random_(random),
      connector_(connector),
      options_(std::move(options)),
      events_(events),
      grants_(access::grants_of(options_.token)) {}

Link::~Link() = default;

void Link::start() {
  SYNCLINE_CHECK(state_ == State::kStopped, "a link is started twice");
  connect();
}

void Link::stop() {
  state_ = State::kStopped;
  attempt_.reset();
  timer_.reset();
  probe_timer_.reset();
  token_timer_.reset();
  token_request_.cancel();
  renewal_timer_.reset();
  reconnects_.finish_all(Error(Code::kUnavailable, "the syncer was destroyed"));
  if (!connection_) return;
  connection_->set_events(nullptr);
  connection_->close(transport::kCloseNormal, "");
  connection_.reset();
}

void Link::restart(const std::string& why) {
  if (state_ == State::kGreeting || state_ == State::kUp) down({Code::kUnavailable, why});
}

void Link::connect_now() {
  if (state_ != State::kWaiting) return;
  timer_.reset();
  connect();
}

void Link::reconnect(Reconnects::Done done) {
  if (up()) probe();
  if (up() && !options_.new_token) return done({});
  reconnects_.add(std::move(done));
  if (!options_.new_token) reconnects_.note_token_request();
  up() ? renew_token() : connect_now();
}

bool Link::send(const bus::Body& body) {
  SYNCLINE_CHECK(up(), "a message is sent on a link that is not up");
  Bytes message = bus::encode(body);
  const std::size_t bytes = message.size();
  if (bytes <= bytes_max_) {
    connection_->send(share(std::move(message)));
  } else {
    if (!bus::may_be_uploaded(body) || bytes > upload_bytes_max_) return false;
    for (SharedBytes& piece : bus::cut_frame(share(std::move(message)), tuning::kUploadPieceBytes))
      connection_->send(std::move(piece));
  }
  const auto queued = static_cast<std::int64_t>(connection_->queued_bytes());
  const Duration slowest =
      Duration{std::chrono::seconds(queued)} / transport::tuning::kSlowestBytes;
  left_by_ = std::max(left_by_, clock_.now() + slowest);
  count(bytes);
  return true;
}

void Link::connect() {
  state_ = State::kConnecting;
  attempt_ = connector_.connect(options_.url, bus::kSubprotocol,
                                [this](Result<std::unique_ptr<transport::Connection>> connection) {
                                  connected(std::move(connection));
                                });
}

void Link::connected(Result<std::unique_ptr<transport::Connection>> connection) {
  attempt_.release();
  // Never final: the host has not spoken yet.
  if (!connection.ok()) return down(connection.error());
  state_ = State::kAwaitingToken;
  connection_ = std::move(*connection);
  connection_->set_events(this);
  if (!options_.new_token) return greet_first(options_.token);
  timer_ = executor_.after(tuning::kTokenTimeout, [this] {
    down({Code::kTimeout, "the token function did not answer in time"});
  });
  ask_token(std::bind_front(&Link::greet_first, this));
}

void Link::ask_token(TokenAnswer then) {
  reconnects_.note_token_request();
  options_.new_token(
      token_request_.bind([this, then = std::move(then)](const Result<std::string>& token) {
        token_request_.cancel();
        then(token);
      }));
}

void Link::greet_first(const Result<std::string>& token) {
  if (!token.ok()) return down(token.error());
  state_ = State::kGreeting;
  subject_ = subject_of(*token);
  host_clock_ = {};
  clock_asked_ = clock_.now();
  greet(*token);
  timer_ = executor_.after(tuning::kWelcomeTimeout, [this] {
    down({Code::kTimeout, "the host did not answer the greeting"});
  });
}

void Link::greet(const std::string& token) {
  if (!up()) grants_ = access::grants_of(token);
  bus::Hello hello{
      .request = kHello,
      .version = bus::kProtocolVersion,
      .token = token,
      .identity = options_.identity,
      .session = session_,
      .features = {std::string(bus::kPieces), std::string(bus::kDeadlines),
                   std::string(bus::kPartial), std::string(bus::kWarnings),
                   std::string(bus::kReadPaths), std::string(bus::kLostGrants),
                   std::string(bus::kStamps), bus::app_version_feature(options_.app_version),
                   bus::release_feature()}};
  connection_->send(share(bus::encode(std::move(hello))));
}

void Link::on_message(ByteView message) {
  if (state_ == State::kAwaitingToken) return;
  heard_ = clock_.now();
  pings_ = 0;
  probe_timer_.reset();
  if (up()) count(message.size());
  Result<bus::Body> body = bus::decode(message);
  if (const auto* piece = body.ok() ? std::get_if<bus::Piece>(&*body) : nullptr) {
    arriving_.insert(arriving_.end(), piece->bytes.begin(), piece->bytes.end());
    if (arriving_.size() > transport::tuning::kAnswerBytesMax)
      return down({Code::kUnavailable, "the host sent a message without end"});
    if (!piece->last) return;
    const Bytes whole = std::exchange(arriving_, {});
    body = bus::decode(whole);
  }
  if (!body.ok()) {
    down({Code::kUnavailable, "the host sent what cannot be read: " + body.error().message()});
    return;
  }
  if (state_ == State::kGreeting) {
    greeted(std::move(*body));
  } else if (const auto* ping = std::get_if<bus::Ping>(&*body)) {
    (void)send(bus::Pong{.nonce = ping->nonce});
  } else if (const auto* welcome = std::get_if<bus::Welcome>(&*body)) {
    watch_token(*welcome);
    token_answered({});
  } else if (const auto* refused = std::get_if<bus::Refused>(&*body);
             refused != nullptr && refused->request == kHello) {
    log::warning("sync", "the host did not take the new token: " + refused->message);
    token_answered(Error(refused->code, refused->reason,
                         "the hub rejected the new token: " + refused->message));
  } else if (const auto* pong = std::get_if<bus::Pong>(&*body)) {
    if (pong->nonce != last_ping_) return;
    if (pong->time_ms != 0) host_clock_.add_reading(pong->time_ms, clock_asked_, clock_.now());
    left_by_ = Duration{0};
    asked_.reset();
    count(0);
  } else {
    events_.on_body(std::move(*body));
  }
}

void Link::greeted(bus::Body body) {
  if (const auto* refused = std::get_if<bus::Refused>(&body)) {
    down({refused->code, refused->reason, "the host refused this syncer: " + refused->message},
         refused->code != Code::kUnavailable && refused->code != Code::kTooFast);
    return;
  }
  const auto* welcome = std::get_if<bus::Welcome>(&body);
  if (!welcome) return;  // Left over from before; the host's answer is still to come.
  if (std::ranges::count(welcome->features, bus::kMoves) == 0)
    return down(
        {Code::kMalformed, "version", "the hub is too old for this client: upgrade the hub"}, true);
  if (!options_.identity.empty() && !welcome->identity.empty() &&
      welcome->identity != options_.identity) {
    down({Code::kUnauthenticated, "other_identity",
          "the token is " + welcome->identity + "'s, not " + options_.identity + "'s"},
         true);
    return;
  }
  state_ = State::kUp;
  was_up_ = tried_ = true;
  session_ = welcome->session;
  has_stamps_ = std::ranges::count(welcome->features, bus::kStamps) > 0;
  if (welcome->limits.find("grants") != nullptr) grants_ = access::read_grants(welcome->limits);
  bytes_max_ = limit_of(*welcome, "message_bytes", kNoLimit);
  upload_bytes_max_ = limit_of(*welcome, "upload_bytes", 0);
  if (const std::size_t time_ms = limit_of(*welcome, "time_ms", 0))
    host_clock_.add_reading(time_ms, clock_asked_, clock_.now());
  backoff_.reset();
  watch();
  watch_token(*welcome);
  events_.on_up(*welcome);
  if (up()) token_answered({});
}

/// Says hello with another token before the one in use ends. Without one the host ends the
/// connection, and the next begins with a new token.
void Link::watch_token(const bus::Welcome& welcome) {
  const Value* const left = welcome.limits.find("token_ms");
  if (!options_.new_token || left == nullptr || !left->is_number()) return token_timer_.reset();
  const double most = static_cast<double>(tuning::kTokenLook.count());
  const auto whole = milliseconds(static_cast<std::int64_t>(std::clamp(left->number(), 0.0, most)));
  token_timer_ =
      executor_.after(std::max(whole / 2, whole - tuning::kTokenAhead), [this] { renew_token(); });
}

/// One renewal runs at a time, since the host's answers do not say which token they are for.
void Link::renew_token() {
  if (std::exchange(is_renewing_, true)) return;
  // A slow token function still saves the connection, unless a later request replaces it.
  renewal_timer_ = executor_.after(tuning::kTokenTimeout, [this] {
    token_answered(Error(Code::kTimeout, "the token function did not answer in time"));
  });
  token_request_.cancel();
  ask_token([this](const Result<std::string>& token) {
    renewal_timer_.reset();
    is_renewing_ = true;
    if (token.ok()) return greet(*token);
    log::warning("sync", "there is no new token: " + token.error().message());
    token_answered(token.error());
  });
}

void Link::token_answered(const Result<void>& result) {
  is_renewing_ = false;
  reconnects_.finish(result);
  if (up() && !reconnects_.empty()) renew_token();
}

void Link::ping() {
  if (!asked_) asked_ = clock_.now();
  carried_ = 0;
  clock_asked_ = clock_.now();
  (void)send(bus::Ping{.nonce = ++last_ping_});
}

/// A ping goes behind what takes a slow line long: its answer says when all of it has arrived.
void Link::count(std::size_t bytes) {
  carried_ += bytes;
  if (!asked_ && carried_ >= bus::kFramePieceBytes) ping();
}

void Link::watch() {
  timer_ = executor_.after(tuning::kQuiet, [this] {
    // Counted in pings, not in time: where a conflict hook held up this thread, the silence was our
    // own, and the answers are still to be read.
    if (clock_.now() - heard_ >= tuning::kQuiet) {
      if (pings_ < tuning::kPingsMax) {
        ++pings_;
        ping();
      } else if (clock_.now() >= left_by_) {
        return down({Code::kUnavailable, "the host fell silent"});
      }
    } else if (asked_) {
      ping();  // While it sends, it hears nothing else from us.
    } else if (host_clock_.is_outdated(clock_.now())) {
      ping();
    }
    watch();
  });
}

void Link::probe() {
  if (probe_timer_) return;
  ping();
  await_sign_of_life(left_by_, tuning::kProbeSeconds);
}

/// Counts timers instead of time, because a thread that was held up has not read the answer yet.
void Link::await_sign_of_life(Duration left_by, int seconds_left) {
  const Duration wait = std::max(left_by - clock_.now(), Duration{0}) + std::chrono::seconds(1);
  probe_timer_ = executor_.after(wait, [this, left_by, seconds_left] {
    if (seconds_left > 1 || events_.has_unrepeatable_request())
      return await_sign_of_life(left_by, std::max(seconds_left - 1, 1));
    down({Code::kUnavailable, "the host fell silent"});
  });
}

void Link::on_drained() {
  if (up()) events_.on_sent();
}

void Link::on_closed(const transport::Close& close) {
  const Error why = error_of(close);
  if (state_ == State::kAwaitingToken)
    return down({why.code(), why.message() + "; the token function had not answered yet"});
  down(why, why.code() == Code::kUnauthenticated);
}

void Link::down(const Error& why, bool final) {
  // The next token may be a better one.
  const bool renews = options_.new_token && why.code() == Code::kUnauthenticated &&
                      why.reason() != "other_identity";
  final = final && !was_up_ && !renews;
  tried_ = true;
  const bool is_failed_attempt = !up();
  state_ = final ? State::kStopped : State::kWaiting;
  connection_.reset();
  arriving_ = {};
  left_by_ = Duration{0};
  asked_.reset();
  carried_ = 0;
  timer_.reset();
  probe_timer_.reset();
  token_timer_.reset();
  token_request_.cancel();
  renewal_timer_.reset();
  is_renewing_ = false;
  if (!final) timer_ = executor_.after(next_delay(), [this] { connect(); });
  events_.on_down(why, final);
  // The host ends a live connection whose new token has other rights.
  if (is_failed_attempt) reconnects_.finish_all(why);
}

Duration Link::next_delay() {
  const Duration delay = backoff_.next();
  // Between half of it and all of it.
  return delay / 2 + Duration{static_cast<std::int64_t>(
                         random_.next() % static_cast<std::uint64_t>(delay.count() / 2 + 1))};
}

}  // namespace syncline::sync

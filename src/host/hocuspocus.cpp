#include "host/hocuspocus.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>
#include <vector>

#include "access/claims.hpp"
#include "base/url_text.hpp"
#include "bus/address.hpp"
#include "bus/tuning.hpp"
#include "encoding/lib0.hpp"
#include "host/logins.hpp"
#include "host/tuning.hpp"

namespace syncline::host {
namespace {

constexpr std::uint64_t kAuth = 2;
constexpr std::uint64_t kClose = 7;
constexpr std::uint64_t kSyncStatus = 8;
constexpr std::uint8_t kPing = 9;
constexpr std::uint8_t kPong = 10;

/// What Auth frames begin with.
constexpr std::uint64_t kToken = 0;
constexpr std::uint64_t kDenied = 1;
constexpr std::uint64_t kAuthenticated = 2;

Bytes frame_of(std::initializer_list<std::uint64_t> numbers, std::string_view text = {}) {
  encoding::Writer writer;
  for (const std::uint64_t number : numbers) writer.var_uint(number);
  if (!text.empty()) writer.var_string(text);
  return writer.take();
}

/// What every message about a document begins with.
Bytes prefix_of(const std::string& name) {
  encoding::Writer writer;
  writer.var_string(name);
  return writer.take();
}

Bytes authenticated(bool writes) {
  return frame_of({kAuth, kAuthenticated}, writes ? "read-write" : "readonly");
}

/// Returns the step of a sync frame; nullopt for other frames.
std::optional<y::Sync> step_of(ByteView frame) {
  const Result<y::Frame> decoded = y::decode(frame);
  const auto* sync = decoded.ok() ? std::get_if<y::SyncFrame>(&*decoded) : nullptr;
  return sync != nullptr ? std::optional(sync->step) : std::nullopt;
}

/// Whether the provider expects a SyncStatus for this frame.
bool expects_status(ByteView frame) {
  return step_of(frame).value_or(y::Sync::kStep1) != y::Sync::kStep1;
}

/// What a frame counts for while it waits for its document's token.
std::size_t waiting_cost(const std::string& name, ByteView frame) {
  return name.size() + frame.size() + sizeof(Bytes);
}

}  // namespace

/// What the socket and the session of one document share.
struct HocuspocusSocket::Document {
  HocuspocusSocket* socket = nullptr;  ///< null once either is gone
  std::string name;
  Bytes prefix;  ///< prefix_of(name)
  transport::ConnectionEvents* events = nullptr;
  YSession* session = nullptr;
  /// Whether the client may write; set once it was told that it is authenticated.
  std::optional<bool> writes;
  bool sent_token = false;
  bool paused = false;

  void pause(bool wanted) {
    if (socket == nullptr || std::exchange(paused, wanted) == wanted) return;
    wanted ? ++socket->pauses_ : --socket->pauses_;
    socket->connection_->pause(socket->pauses_ > 0);
  }

  /// Removes it from its socket, and returns that; null if it was removed before.
  HocuspocusSocket* detach() {
    pause(false);
    HocuspocusSocket* const was = std::exchange(socket, nullptr);
    if (was != nullptr) was->documents_.erase(name);
    return was;
  }
};

/// The session's end: a connection that speaks y-protocols.
class HocuspocusSocket::Line final : public transport::Connection {
 public:
  explicit Line(std::shared_ptr<Document> document)
      : document_(std::move(document)), peer_(document_->socket->connection_->peer()) {}
  ~Line() override {
    document_->events = nullptr;
    document_->detach();
  }

  void set_events(transport::ConnectionEvents* events) override { document_->events = events; }
  void send(SharedBytes message) override { send_joined({}, transport::Slice(std::move(message))); }
  void send_joined(ByteView prefix, const transport::Slice& body) override {
    Connection* const shared = connection();
    if (shared == nullptr) return;
    if (prefix.empty()) return shared->send_joined(document_->prefix, body);
    shared->send_joined(transport::joined(document_->prefix, prefix), body);
  }
  std::size_t queued_bytes() const override {
    return connection() == nullptr ? 0 : connection()->queued_bytes();
  }
  void close(std::uint16_t code, std::string reason) override {
    HocuspocusSocket* const socket = document_->detach();
    if (socket == nullptr) return;
    socket->ports_.executor.post([document = document_, code, reason] {
      if (auto* const events = std::exchange(document->events, nullptr))
        events->on_closed({.code = code, .reason = reason});
    });
    socket->end(*document_, code, reason);
  }
  void pause(bool paused) override { document_->pause(paused); }
  void when_received(std::function<void()> received) override {
    if (Connection* const shared = connection()) shared->when_received(std::move(received));
  }
  void let_in() override {
    if (Connection* const shared = connection()) shared->let_in();
  }
  std::string peer() const override { return peer_; }

 private:
  Connection* connection() const {
    return document_->socket == nullptr ? nullptr : document_->socket->connection_.get();
  }

  const std::shared_ptr<Document> document_;
  const std::string peer_;
};

HocuspocusSocket::HocuspocusSocket(const SessionPorts& ports, access::Claim outside,
                                   std::unique_ptr<transport::Connection> connection, Open open,
                                   std::function<void()> on_ended)
    : ports_(ports),
      outside_(std::move(outside)),
      open_(std::move(open)),
      on_ended_(std::move(on_ended)),
      connection_(std::move(connection)) {
  connection_->set_events(this);
  first_timer_ = ports_.executor.after(ports_.handshake, [this] {
    deny_waiting();
    close(4408, "timed out waiting for a token");
  });
}

HocuspocusSocket::~HocuspocusSocket() {
  for (const auto& [name, document] : documents_) document->socket = nullptr;
}

void HocuspocusSocket::close(std::uint16_t code, const std::string& reason) {
  connection_->close(code, reason);
}

const access::Verified& HocuspocusSocket::who() const {
  static const access::Verified none;
  return none;
}

void HocuspocusSocket::on_message(ByteView message) {
  if (message.size() == 1 && (message[0] == kPing || message[0] == kPong)) {
    if (message[0] == kPing) send({kPong});
    return;
  }
  encoding::Reader reader(message);
  const std::string name(reader.var_string());
  const ByteView frame = message.last(reader.left());
  const std::uint64_t type = reader.var_uint();
  if (type == kAuth && !reader.failed()) {
    const std::uint64_t kind = reader.var_uint();
    const std::string token(reader.var_string());
    if (!reader.failed() && kind == kToken) return wait_for_key(name, token);
  }
  if (reader.failed()) return close(4400, "malformed Hocuspocus frame");
  if (type == kClose) return take_close(name);
  if (const auto found = documents_.find(name); found != documents_.end()) {
    // Its session may end it, and with it the entry here.
    const std::shared_ptr<Document> document = found->second;
    document->events->on_message(frame);
  } else if (const auto closed = closed_.find(name); closed != closed_.end()) {
    take_closed(name, closed->second, frame);
  } else {
    take_unopened(name, frame);
  }
}

void HocuspocusSocket::wait_for_key(const std::string& name, const std::string& token) {
  key_wait_ = ports_.verifier.fetch_key({.identity = {}, .token = token}, [this, name, token] {
    connection_->pause(--pauses_ > 0);
    take_token(name, token);
  });
  if (!key_wait_) return take_token(name, token);
  ++pauses_;
  connection_->pause(true);
}

void HocuspocusSocket::take_token(const std::string& name, std::string token) {
  if (token.empty()) token = outside_.token;
  const auto found = documents_.find(name);
  if (found == documents_.end()) return open(name, std::move(token), true);
  const std::shared_ptr<Document> document = found->second;
  document->sent_token = true;
  Result<access::Verified> who =
      ports_.logins.verify({.identity = outside_.identity, .token = token});
  if (!who.ok()) {
    // As on /sync, the old token holds until it expires.
    log_rejection(name, "rejected a new token: " + who.error().message());
    return answer(name, frame_of({kAuth, kDenied}, who.error().message()));
  }
  if (document->writes) answer(name, authenticated(*document->writes));
  document->session->renew(*std::move(who));
}

void HocuspocusSocket::take_close(const std::string& name) {
  closed_.erase(name);
  if (!take_waiting(name).empty()) log_rejection(name, "closed before it sent a token");
  const auto found = documents_.find(name);
  if (found == documents_.end()) return;
  const std::shared_ptr<Document> document = found->second;
  document->detach();
  std::exchange(document->events, nullptr)->on_closed({.code = 1000, .reason = "left"});
}

void HocuspocusSocket::take_unopened(const std::string& name, ByteView frame) {
  const bool opens = step_of(frame) && ports_.verifier.verify(outside_).ok();
  if (!opens && waiting_bytes_ + waiting_cost(name, frame) > tuning::kBeforeTokenBytesMax) {
    log_rejection(name, "left out a message: too much was sent before the token");
    if (expects_status(frame)) answer(name, frame_of({kSyncStatus, 0}));
    return;
  }
  if (waiting_.empty())
    waiting_timer_ = ports_.executor.after(ports_.handshake, [this] { deny_waiting(); });
  waiting_bytes_ += waiting_cost(name, frame);
  waiting_[name].emplace_back(frame.begin(), frame.end());
  if (opens) open(name, outside_.token, false);
}

void HocuspocusSocket::take_closed(const std::string& name, Closed& closed, ByteView frame) {
  if (expects_status(frame)) {
    log_rejection(name, "left out an update: the document is closed");
    answer(name, frame_of({kSyncStatus, 0}));
  }
  // Frames that were sent before the client saw the notice need no second one.
  if (ports_.clock.now() - closed.told < tuning::kRepeatNotice) return;
  closed.told = ports_.clock.now();
  answer(name, closed.notice);
}

void HocuspocusSocket::open(const std::string& name, std::string token, bool sent_token) {
  closed_.erase(name);
  const std::vector<Bytes> waiting = take_waiting(name);
  // Several providers of one program tell their frames apart by what follows the zero.
  const std::string room = name.substr(0, name.find('\0'));
  const Result<std::string> url = bus::room_url(room);
  if (!url.ok()) return deny(name, url.error().message());
  if (documents_.size() >= tuning::kDocumentsMax)
    return deny(name, "more than " + std::to_string(tuning::kDocumentsMax) +
                          " documents are open on this connection");

  const bool expired = access::has_expired(token, ports_.clock.wall_ms());
  const auto document = std::make_shared<Document>();
  document->socket = this;
  document->name = name;
  document->prefix = prefix_of(name);
  document->sent_token = sent_token;
  documents_.emplace(name, document);
  const auto on_settled = [weak = std::weak_ptr(document)](bool taken) {
    const auto open = weak.lock();
    const std::array<std::uint8_t, 2> status{kSyncStatus, taken};
    if (open && open->socket != nullptr)
      open->socket->send(transport::joined(open->prefix, status));
  };
  const auto on_rights = [weak = std::weak_ptr(document)](bool writes) {
    const auto open = weak.lock();
    if (!open || open->socket == nullptr) return;
    open->writes = writes;
    open->socket->answer(open->name, authenticated(writes));
  };
  document->session = open_(std::make_unique<Line>(document),
                            {.url = *url,
                             .create = *url == "yjs://local/" + percent_encode(room),
                             .claim = {.identity = outside_.identity,
                                       .token = std::move(token),
                                       .app_version = outside_.app_version},
                             .on_settled = on_settled,
                             .on_rights = on_rights,
                             .socket = this});
  if (document->session != nullptr) {
    let_in_ = true;
    first_timer_.reset();
  } else if (!let_in_ && !std::exchange(denied_, true)) {
    // A provider asks for another token only when it reconnects.
    first_timer_ = expired ? ports_.executor.after(tuning::kAfterExpiredToken,
                                                   [this] { close(4401, "the token has expired"); })
                           : ports_.executor.after(tuning::kFirstDocument, [this] {
                               close(4408, "no valid token came within 60 s");
                             });
  }
  for (const Bytes& frame : waiting)
    if (document->socket != nullptr) document->events->on_message(frame);
}

std::vector<Bytes> HocuspocusSocket::take_waiting(const std::string& name) {
  auto entry = waiting_.extract(name);
  if (entry.empty()) return {};
  for (const Bytes& frame : entry.mapped()) waiting_bytes_ -= waiting_cost(name, frame);
  if (waiting_.empty()) waiting_timer_.reset();
  return std::move(entry.mapped());
}

void HocuspocusSocket::deny_waiting() {
  waiting_bytes_ = 0;
  for (const auto& [name, frames] : std::exchange(waiting_, {})) {
    // Awareness alone is what a provider sends while it is being destroyed.
    if (std::ranges::any_of(frames, [](const Bytes& frame) { return step_of(frame).has_value(); }))
      deny(name, "this hub needs a token: set the provider's `token` option");
  }
}

void HocuspocusSocket::deny(const std::string& name, const std::string& why) {
  log_rejection(name, "denied: " + why);
  tell_closed(name, frame_of({kAuth, kDenied}, why));
}

void HocuspocusSocket::tell_closed(const std::string& name, Bytes notice) {
  answer(name, notice);
  if (name.size() > bus::kUrlBytesMax) return;
  if (closed_.size() >= tuning::kDocumentsMax) closed_.erase(closed_.begin());
  closed_[name] = {.notice = std::move(notice), .told = ports_.clock.now()};
}

void HocuspocusSocket::answer(const std::string& name, ByteView frame) {
  send(transport::joined(prefix_of(name), frame));
}

void HocuspocusSocket::send(const Bytes& message) {
  answered_bytes_ += message.size();
  if (answered_bytes_ > tuning::kCongestedBytes)
    return close(transport::kCloseTryLater, "reads too slowly");
  connection_->send_joined(message, {});
}

void HocuspocusSocket::log_rejection(const std::string& name, const std::string& what) {
  const std::string document =
      "Hocuspocus document " +
      percent_encode(name.substr(0, std::min<std::size_t>(name.find('\0'), 200)));
  ports_.rejections.warning(document + what, document + " (" + connection_->peer() + "): " + what);
}

void HocuspocusSocket::end(const Document& document, std::uint16_t code,
                           const std::string& reason) {
  const std::string why = reason.empty() ? "closed" : reason;
  const bool let_in = document.writes.has_value();
  // Providers come back by themselves when the connection ends, with another token if they can.
  const bool comes_back = (let_in && code == 4401) || code < 4000;
  if (comes_back) return close(code, reason);
  // A provider that sent no token is of version 2, which throws on a CLOSE frame.
  tell_closed(document.name, let_in && document.sent_token ? frame_of({kClose}, why)
                                                           : frame_of({kAuth, kDenied}, why));
}

void HocuspocusSocket::on_part() {
  for (const auto& [name, document] : documents_)
    if (document->events != nullptr) document->events->on_part();
}

void HocuspocusSocket::on_drained() {
  answered_bytes_ = 0;
  if (documents_.size() == 1) {
    const std::shared_ptr<Document> only = documents_.begin()->second;
    if (only->events != nullptr) only->events->on_drained();
    return;
  }
  std::vector<std::shared_ptr<Document>> open;
  for (const auto& [name, document] : documents_) open.push_back(document);
  for (const auto& document : open)
    if (document->events != nullptr) document->events->on_drained();
}

void HocuspocusSocket::on_closed(const transport::Close& close) {
  first_timer_.reset();
  waiting_timer_.reset();
  key_wait_.reset();
  for (const auto& [name, document] : std::exchange(documents_, {})) {
    document->socket = nullptr;
    if (auto* const events = std::exchange(document->events, nullptr)) events->on_closed(close);
  }
  on_ended_();
}

}  // namespace syncline::host

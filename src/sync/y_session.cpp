// y-websocket frames in, bus messages out, and back. Our step 2 goes out only when the object is
// loaded and what is in it is durable, since the room answers a subscription no sooner.
#include "sync/y_session.hpp"

#include <utility>

#include "access/verdict.hpp"
#include "crdt/update.hpp"
#include "encoding/lib0.hpp"
#include "room/presence.hpp"
#include "sync/tuning.hpp"
#include "sync/y_protocol.hpp"

namespace syncline::sync {
namespace {

/// The event that carries what Hocuspocus' clients tell each other.
constexpr std::string_view kStateless = "stateless";

/// Whose state stands first in an awareness frame: before all others, a client sends its own.
std::optional<crdt::ClientId> first_in(ByteView awareness) {
  const auto states = room::decode_presence(awareness);
  if (!states.ok() || states->empty()) return std::nullopt;
  return states->front().client;
}

/// Whether an update brings something, and not only what was written under this client id: a page
/// sends so what y-indexeddb kept of its earlier visits.
bool was_kept(ByteView update, crdt::ClientId own) {
  encoding::Reader in(update);
  const std::uint64_t clients = in.var_uint();
  in.var_uint();  // how many structs the first of them has
  return clients > 1 || (clients == 1 && in.var_uint() != own);
}

}  // namespace

YSession::YSession(const SessionPorts& ports, bus::Address address, YRequest request, Verified who,
                   std::unique_ptr<transport::Connection> connection,
                   std::function<void()> on_ended)
    : ports_(ports),
      address_(std::move(address)),
      request_(std::move(request)),
      who_(std::move(who)),
      on_ended_(std::move(on_ended)),
      connection_(std::move(connection)),
      outlet_(ports.executor, ports.frames, ports.stalled, *connection_,
              {.on_congested =
                   [this](bool congested) {
                     if (state_ == State::kOpen) post(bus::Flow{.congested = congested});
                   },
               .on_stalled = [this] { close(transport::kCloseTryLater, "reads too slowly"); }}),
      expiry_(ports, [this] { close(4401, "the token has expired"); }) {
  connection_->set_events(this);
  attached_ = ports_.bus.attach(address_, ports_.gate,
                                [this](bus::Message message) { deliver(std::move(message)); });
  first_step_ = ports_.executor.after(tuning::kYFirstStep, [this] { subscribe(Want::kOpen, {0}); });
  expiry_.watch(who_.until_ms);
  sent_at_ = ports_.clock.now();
  keep_alive();
}

YSession::~YSession() = default;

void YSession::close(std::uint16_t code, const std::string& reason) {
  if (state_ != State::kClosed) connection_->close(code, reason);
}

void YSession::keep_alive() {
  const Duration quiet = ports_.clock.now() - sent_at_;
  if (quiet >= tuning::kYKeepAlive) send(y::encode_alive());
  alive_timer_ = ports_.executor.after(tuning::kYKeepAlive - (ports_.clock.now() - sent_at_),
                                       [this] { keep_alive(); });
}

// ---- from the connection ----

void YSession::on_message(ByteView message) {
  if (state_ == State::kClosed || outlet_.stalled()) return;
  const Result<y::Frame> frame = y::decode(message);
  if (!frame.ok()) return close(4400, frame.error().message().substr(0, 100));
  if (const auto* sync = std::get_if<y::SyncFrame>(&*frame)) {
    if (sync->step == y::Sync::kStep1) {
      take_step1(sync->payload);
    } else {
      take_update(sync->payload, sync->step == y::Sync::kStep2);
    }
  } else if (const auto* awareness = std::get_if<y::AwarenessFrame>(&*frame)) {
    take_awareness(awareness->payload);
  } else if (const auto* stateless = std::get_if<y::StatelessFrame>(&*frame)) {
    if (state_ == State::kOpen)
      post(bus::Event{.name = std::string(kStateless), .value = stateless->text});
  } else if (const auto* check = std::get_if<y::CheckFrame>(&*frame)) {
    take_check(check->payload);
  }
  // A query of awareness is not answered, as by the reference server: who subscribes is told.
}

void YSession::take_step1(ByteView state_vector) {
  if (state_ == State::kSilent) {
    had_nothing_ = state_vector.size() == 1 && state_vector[0] == 0;
    subscribe(Want::kOpenAndStep2, {state_vector.begin(), state_vector.end()});
  } else if (wants_.size() < tuning::kRequestsMax) {
    subscribe(Want::kStep2, {state_vector.begin(), state_vector.end()});
  } else {
    close(transport::kCloseTryLater, "too many requests");
  }
}

void YSession::take_update(ByteView update, bool step2) {
  // What comes before our step 1 went out comes again in the answer to it.
  if (state_ != State::kOpen) {
    ++early_updates_;
    return;
  }
  const std::uint64_t sequence = ++last_sequence_;
  if (step2 || (own_id_ && was_kept(update, *own_id_))) kept_.insert(sequence);
  if (step2) has_answered();
  post(bus::Update{.channel = 0,
                   .sequence = sequence,
                   .update = share({update.begin(), update.end()}),
                   .relayed = step2});
}

void YSession::take_awareness(ByteView awareness) {
  if (!own_id_) own_id_ = first_in(awareness);
  SharedBytes shared = share({awareness.begin(), awareness.end()});
  if (state_ == State::kOpen) {
    post(bus::Presence{.channel = 0, .awareness = std::move(shared)});
    return;
  }
  early_bytes_ += shared->size();
  if (early_bytes_ > tuning::kYEarlyBytesMax)
    return close(transport::kCloseTooLarge, "too much before the room is open");
  early_.push_back(std::move(shared));
}

void YSession::take_check(ByteView payload) {
  Bytes kept(payload.begin(), payload.end());
  if (!answered_) {
    early_check_ = std::move(kept);
    return;
  }
  checks_[last_sequence_] = std::move(kept);
  answer_checks();
}

void YSession::has_answered() {
  answered_ = true;
  if (early_check_) take_check(*std::exchange(early_check_, std::nullopt));
}

void YSession::answer_checks() {
  while (!checks_.empty() && checks_.begin()->first <= settled_) {
    const Bytes payload = std::move(checks_.extract(checks_.begin()).mapped());
    // Whoever has what the object has not is alive, and not in step.
    send(left_out_ ? y::encode_alive() : y::encode_check(payload));
  }
}

void YSession::subscribe(Want want, Bytes state_vector) {
  first_step_.reset();
  if (state_ == State::kSilent) state_ = State::kSubscribing;
  const bus::RequestId request = ++last_request_;
  wants_.emplace(request, want);
  const bool live = want == Want::kOpen || want == Want::kOpenAndStep2;
  post(bus::Subscribe{.request = request,
                      .url = request_.url,
                      .since = {},
                      .state_vector = std::move(state_vector),
                      .live = live,
                      .create_open = live && request_.create});
}

void YSession::post(bus::Body body) {
  ports_.bus.send({.from = address_,
                   .to = request_.url,
                   .identity = who_.identity,
                   .token = who_.token,
                   .plain = true,
                   .body = std::move(body)});
}

void YSession::send(Bytes frame) {
  if (state_ == State::kClosed) return;
  sent_at_ = ports_.clock.now();
  outlet_.send(share(std::move(frame)));
}

// ---- from the room ----

void YSession::deliver(bus::Message message) {
  if (const auto request = bus::request_of(message.body); request != 0) {
    const auto found = wants_.find(request);
    if (found == wants_.end() || std::holds_alternative<bus::Provisional>(message.body)) return;
    const Want want = found->second;
    wants_.erase(found);
    const auto* subscribed = std::get_if<bus::Subscribed>(&message.body);
    if (state_ == State::kClosed) {
      // The room opened for nobody.
      if (subscribed && want != Want::kStep2) post(bus::Unsubscribe{});
      if (wants_.empty()) on_ended_();
    } else if (subscribed) {
      opened(*subscribed, want);
    } else if (const auto* refused = std::get_if<bus::Refused>(&message.body)) {
      end_with(refused->code, refused->message);
    }
    return;
  }
  if (state_ != State::kOpen) return;
  if (const auto* updated = std::get_if<bus::Updated>(&message.body)) {
    sent_at_ = ports_.clock.now();
    for (const SharedBytes& frame : ports_.frames.encode_y(*updated)) outlet_.send(frame);
  } else if (const auto* presence = std::get_if<bus::Presence>(&message.body)) {
    send(y::encode_awareness(*presence->awareness));
  } else if (const auto* event = std::get_if<bus::Event>(&message.body)) {
    // y-websocket's clients do not know this frame.
    if (request_.on_settled && event->name == kStateless && event->value.is_string())
      send(y::encode_stateless(event->value.string()));
  } else if (const auto* ack = std::get_if<bus::Ack>(&message.body)) {
    kept_.erase(kept_.begin(), kept_.upper_bound(ack->upto));
    settle_upto(ack->upto);
  } else if (const auto* update_refused = std::get_if<bus::UpdateRefused>(&message.body)) {
    refused(*update_refused);
  } else if (const auto* changed = std::get_if<bus::Changed>(&message.body)) {
    learn_rights(changed->may_write);
  } else if (const auto* lacks = std::get_if<bus::Lacks>(&message.body)) {
    send(y::encode_sync(y::Sync::kStep1, lacks->state_vector));
  } else if (const auto* unsubscribed = std::get_if<bus::Unsubscribed>(&message.body)) {
    if (unsubscribed->reason == "shutdown") {
      close(transport::kCloseRestart, unsubscribed->reason);
    } else {
      end_with(unsubscribed->code, unsubscribed->reason);
    }
  } else if (std::holds_alternative<bus::Deleted>(message.body)) {
    end_with(Code::kGone, "deleted");
  }
}

void YSession::opened(const bus::Subscribed& subscribed, Want want) {
  const bool opens = want == Want::kOpen || want == Want::kOpenAndStep2;
  if (opens) {
    state_ = State::kOpen;
    learn_rights(subscribed.may_write);
    send(y::encode_sync(y::Sync::kStep1, subscribed.state_vector));
    if (had_nothing_ && early_updates_ == 0) has_answered();
  }
  if (want == Want::kOpenAndStep2 || want == Want::kStep2) {
    std::vector<Bytes> parts;
    for (const bus::Part& part : subscribed.missing) parts.push_back(*part.update);
    // Step 2 is always sent: it is what tells a client that it is in step.
    Result<Bytes> missing = parts.size() == 1 ? Result<Bytes>(std::move(parts.front()))
                            : parts.empty()   ? crdt::encode_update_v1({})
                                              : crdt::merge_updates_v1(parts);
    SYNCLINE_CHECK(missing.ok(), "a room's update cannot be read");
    send_step2(*std::move(missing));
  }
  for (SharedBytes& awareness : std::exchange(early_, {}))
    post(bus::Presence{.channel = 0, .awareness = std::move(awareness)});
}

void YSession::send_step2(Bytes missing) {
  if (missing.size() > tuning::kYWholeBytes) {
    const std::size_t bytes = missing.size();
    Result<std::vector<Bytes>> pieces = crdt::cut_update_v1(missing, tuning::kYPieceBytes);
    SYNCLINE_CHECK(pieces.ok(), "a room's update cannot be cut");
    missing = std::move(pieces->back());
    pieces->pop_back();
    for (const Bytes& piece : *pieces)
      outlet_.send(share(y::encode_sync(y::Sync::kUpdate, piece)), bytes);
  }
  send(y::encode_sync(y::Sync::kStep2, missing));
}

void YSession::learn_rights(std::string_view may_write) {
  const bool writes = may_write != access::name(access::Verdict::kNone);
  if (std::exchange(writes_, writes) != writes && request_.on_rights) request_.on_rights(writes);
}

void YSession::settle_upto(std::uint64_t sequence) {
  while (settled_ < sequence) {
    const bool taken = refused_.erase(++settled_) == 0;
    if (request_.on_settled) request_.on_settled(taken);
  }
  if (request_.on_settled)
    for (; early_updates_ > 0; --early_updates_) request_.on_settled(true);
  answer_checks();
}

void YSession::refused(const bus::UpdateRefused& refused) {
  const bool kept = kept_.erase(refused.sequence) > 0;
  left_out_ = true;
  // Told at once: an acknowledgement may be long in coming.
  refused_.insert(refused.sequence);
  if (refused.sequence == settled_ + 1) settle_upto(refused.sequence);
  // It was asked for what the update depends on, and did not have it either.
  if (refused.reason == "gap") return;
  const bool forbidden = refused.code == Code::kDenied || refused.reason == "depends_on_refused";
  // A client that keeps its document would be closed again and again.
  if (kept && (forbidden || refused.reason == "object_full")) return;
  if (forbidden) {
    // It knows that it only reads, or deletions follow that put its copy right.
    if (request_.on_settled && (!*writes_ || refused.correction == bus::Correction::kDeletes))
      return;
  }
  end_with(refused.code, refused.message);
}

/// y-websocket clients stop for good at 4400 to 4499, and come back after every other code.
void YSession::end_with(Code code, const std::string& reason) {
  const auto close_code = [&]() -> std::uint16_t {
    switch (code) {
      case Code::kMalformed:
      case Code::kSchema:
        return 4400;
      case Code::kUnauthenticated:
        return 4401;
      case Code::kDenied:
        return 4403;
      case Code::kNotFound:
      case Code::kGone:
        return 4404;
      case Code::kConflict:
        return 4409;
      case Code::kTooLarge:
        return transport::kCloseTooLarge;
      case Code::kUnavailable:
      case Code::kTooFast:
      case Code::kTimeout:
      case Code::kInternal:
        return transport::kCloseTryLater;
    }
    return transport::kCloseTryLater;
  };
  close(close_code(), reason);
}

// ---- the end ----

void YSession::on_closed(const transport::Close&) {
  const bool follows = state_ == State::kOpen;
  state_ = State::kClosed;
  first_step_.reset();
  alive_timer_.reset();
  expiry_.stop();
  if (follows) post(bus::Unsubscribe{});
  std::erase_if(wants_, [](const auto& want) { return want.second == Want::kStep2; });
  if (wants_.empty()) on_ended_();
}

}  // namespace syncline::sync

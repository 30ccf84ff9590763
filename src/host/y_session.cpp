// y-websocket frames in, bus messages out, and back. Our step 2 goes out only when the object is
// loaded and what is in it is durable, since the room answers a subscription no sooner.
#include "host/y_session.hpp"

#include <algorithm>
#include <utility>

#include "access/verdict.hpp"
#include "bus/incarnation.hpp"
#include "bus/tenants.hpp"
#include "crdt/awareness_codec.hpp"
#include "encoding/lib0.hpp"
#include "host/tuning.hpp"
#include "room/members/presence.hpp"
#include "room/protected_marks.hpp"

namespace syncline::host {
namespace {

/// The event that carries what Hocuspocus' clients tell each other.
constexpr std::string_view kStateless = "stateless";

/// Whose state stands first in an awareness frame: before all others, a client sends its own.
std::optional<crdt::ClientId> first_in(ByteView awareness) {
  const auto states = crdt::decode_presence(awareness);
  if (!states.ok() || states->empty()) return std::nullopt;
  return states->front().client;
}

/// The clients whose structs a v1 update holds, read from its first bytes.
struct UpdateAuthors {
  std::uint64_t count = 0;
  crdt::ClientId first = 0;

  explicit UpdateAuthors(ByteView update) {
    encoding::Reader in(update);
    count = in.var_uint();
    in.var_uint();  // the first client's number of structs
    first = in.var_uint();
  }
};

/// Whether a frame carries something that has to reach the room even if its sender has left.
bool is_write(const y::Frame& frame) {
  const auto* sync = std::get_if<y::SyncFrame>(&frame);
  return sync != nullptr ? sync->step != y::Sync::kStep1
                         : std::holds_alternative<y::StatelessFrame>(frame);
}

}  // namespace

YSession::YSession(const SessionPorts& ports, bus::Address address, YRequest request,
                   access::Verified who, std::unique_ptr<transport::Connection> connection,
                   std::function<void()> on_ended)
    : ports_(ports),
      address_(std::move(address)),
      request_(std::move(request)),
      who_(std::move(who)),
      on_ended_(std::move(on_ended)),
      connection_(std::move(connection)),
      intake_(ports.backlog, *connection_),
      quota_(ports, intake_, [this](const Error& why) { notify(why); }),
      outlet_(ports.executor, ports.frames, ports.stalled, *connection_,
              {.on_congested = [this](bool) { tell_flow(); },
               .on_stalled = [this] { close(transport::kCloseTryLater, "reads too slowly"); }}),
      transfer_(ports, *connection_, outlet_,
                [this] {
                  settle_upto(acknowledged_);
                  tell_flow();
                }),
      expiry_(ports, [this] { close(4401, "the token has expired"); }) {
  connection_->set_events(this);
  if (request_.is_hocuspocus()) transfer_.expect_timeout();
  const auto receive = [this](const bus::Message& message) { deliver(message); };
  attached_ = ports_.bus.attach(address_, ports_.gate, receive, receive);
  // Live updates make sense only on top of the state, so a client that does not ask gets all of it.
  first_step_ = ports_.executor.after(tuning::kYFirstStep, [this] { open({0}); });
  expiry_.watch(who_.until_ms);
  sent_at_ = ports_.clock.now();
  keep_alive();
}

YSession::~YSession() = default;

void YSession::close(std::uint16_t code, const std::string& reason) {
  if (!connected_) return;
  if (code != transport::kCloseRestart)
    log_rejection("closed a Yjs client with " + std::to_string(code), reason);
  connection_->close(code, reason);
}

void YSession::renew(access::Verified who) {
  if (who.identity != who_.identity)
    return close(transport::kCloseRestart, "the new token has another identity: reconnect");
  const auto covers = [this](const access::Verified& bearer) {
    return access::role_on(bearer.token.get(), request_.url) != access::Role::kNone;
  };
  if (covers(who_) && !covers(who))
    return close(4403, "the new token grants no access to " + request_.url);
  // The subscription rests on an answer of auth.authorize_url, which is no longer needed.
  if (!covers(who_) && covers(who))
    return close(transport::kCloseRestart, "the new token has different grants: reconnect");
  who_ = std::move(who);
  expiry_.watch(who_.until_ms);
  if (state_ == State::kOpen) post(bus::Hello{});
}

void YSession::keep_alive() {
  const Duration quiet = ports_.clock.now() - sent_at_;
  if (quiet >= tuning::kYKeepAlive) send(y::encode_alive());
  alive_timer_ = ports_.executor.after(tuning::kYKeepAlive - (ports_.clock.now() - sent_at_),
                                       [this] { keep_alive(); });
}

// ---- from the connection ----

void YSession::on_message(ByteView message) {
  uploading_at_.reset();
  if (!connected_ || outlet_.stalled()) return;
  const Result<y::Frame> frame = y::decode(message);
  if (!frame.ok()) return close(4400, frame.error().message().substr(0, 100));
  state_ == State::kOpen ? take(*frame) : take_early(*frame, message);
}

void YSession::take(const y::Frame& frame) {
  if (const auto* sync = std::get_if<y::SyncFrame>(&frame)) {
    if (sync->step == y::Sync::kStep1) return take_step1(sync->payload);
    take_update(sync->payload, sync->step == y::Sync::kStep2);
  } else if (const auto* awareness = std::get_if<y::AwarenessFrame>(&frame)) {
    // Python and Rust clients rarely send presence; the JavaScript providers always do.
    transfer_.expect_timeout();
    if (!own_id_) own_id_ = first_in(awareness->payload);
    post(bus::Presence{.awareness = share({awareness->payload.begin(), awareness->payload.end()})});
  } else if (std::holds_alternative<y::QueryAwarenessFrame>(frame)) {
    post(bus::Presence{});
  } else if (const auto* stateless = std::get_if<y::StatelessFrame>(&frame)) {
    post(bus::Event{.name = std::string(kStateless), .value = stateless->text});
    intake_.wrote(stateless->text.size());
  } else if (const auto* check = std::get_if<y::CheckFrame>(&frame)) {
    take_check(check->payload);
  } else {
    warn({Code::kMalformed, "unknown_message",
          "unsupported message type " + std::to_string(std::get<y::OtherFrame>(frame).type)});
  }
}

void YSession::take_early(const y::Frame& frame, ByteView message) {
  const auto* sync = std::get_if<y::SyncFrame>(&frame);
  if (state_ == State::kSilent && sync != nullptr && sync->step == y::Sync::kStep1) {
    had_nothing_ = sync->payload.size() == 1 && sync->payload[0] == 0;
    return open({sync->payload.begin(), sync->payload.end()});
  }
  early_writes_ = early_writes_ || is_write(frame);
  early_.emplace_back(message.begin(), message.end());
  early_bytes_ += message.size() + sizeof(Bytes);
  intake_.hold(early_bytes_ > tuning::kYEarlyBytesMax);
}

void YSession::take_step1(ByteView state_vector) {
  if (transfer_.sending() || outlet_.congested()) {
    // Everything that the client lacks is on its way already; another copy would only delay it.
    if (request_.is_hocuspocus()) post(bus::Lacks{});
    transfer_.send_state(share({0, 0}));
  } else if (open_requests_ < tuning::kRequestsMax) {
    subscribe({state_vector.begin(), state_vector.end()}, false);
  } else {
    close(transport::kCloseTryLater, "too many requests");
  }
}

void YSession::take_update(ByteView update, bool step2) {
  const std::uint64_t sequence = ++last_sequence_;
  const UpdateAuthors authors(update);
  const bool relayed =
      !step2 && own_id_ && authors.count > 0 && (authors.count > 1 || authors.first != *own_id_);
  if (relayed) {
    relays_ = true;
    transfer_.forbid_pieces();
  }
  // A deletion names no author: from a client that relays, it may be another user's.
  if (step2 || relayed || (relays_ && authors.count == 0))
    repeats_.emplace(sequence,
                     relayed && authors.count > 1 ? Repeats::kSeveralAuthors : Repeats::kOneAuthor);
  if (step2) {
    last_step2_ = sequence;
    has_answered();
  }
  post(bus::Update{.channel = 0,
                   .sequence = sequence,
                   .update = share({update.begin(), update.end()}),
                   .relayed = step2});
  intake_.wrote(update.size());
}

void YSession::take_check(ByteView payload) {
  Bytes kept(payload.begin(), payload.end());
  if (!answered_) {
    rare_.make().early_check = std::move(kept);
    return;
  }
  rare_.make().checks[last_sequence_] = std::move(kept);
  answer_checks();
}

void YSession::has_answered() {
  answered_ = true;
  if (rare_->early_check) take_check(*std::exchange(rare_.make().early_check, std::nullopt));
}

void YSession::answer_checks() {
  if (!rare_.made()) return;
  auto& checks = rare_.make().checks;
  while (!checks.empty() && checks.begin()->first <= settled_) {
    const Bytes payload = std::move(checks.extract(checks.begin()).mapped());
    // Whoever has what the object has not is alive, and not in step.
    send(left_out_ ? y::encode_alive() : y::encode_check(payload));
  }
}

void YSession::open(Bytes state_vector) {
  first_step_.reset();
  state_ = State::kSubscribing;
  subscribe(std::move(state_vector), true);
}

void YSession::subscribe(Bytes state_vector, bool live) {
  ++open_requests_;
  post(bus::Subscribe{.request = ++last_request_,
                      .url = request_.url,
                      .since = {},
                      .state_vector = std::move(state_vector),
                      .live = live,
                      .create_open = live && request_.create});
}

void YSession::post(bus::Body body) {
  quota_.send({.from = address_,
               .to = request_.url,
               .identity = who_.identity,
               .token = who_.token,
               .plain = true,
               .body = std::move(body),
               .app_version = request_.claim.app_version});
}

void YSession::tell_flow() {
  const bool congested = outlet_.congested() || transfer_.congested();
  if (state_ == State::kOpen && std::exchange(congested_, congested) != congested)
    post(bus::Flow{.congested = congested});
}

void YSession::send(SharedBytes frame) {
  if (!connected_) return;
  sent_at_ = ports_.clock.now();
  transfer_.send(std::move(frame));
}

// ---- from the room ----

void YSession::deliver(const bus::Message& message) {
  if (state_ == State::kEnded) {
    if (const auto* lost = std::get_if<bus::UpdateRefused>(&message.body))
      log_rejection("left out an update of a Yjs client that had left", lost->message);
    return;
  }
  if (bus::request_of(message.body) != 0) return answered(message.body);
  if (const auto* updated = std::get_if<bus::Updated>(&message.body)) {
    sent_at_ = ports_.clock.now();
    quota_.set_creating(false);
    for (const SharedBytes& frame : ports_.frames.encode_y(*updated))
      transfer_.send_after_state(frame);
    tell_flow();
  } else if (const auto* presence = std::get_if<bus::Presence>(&message.body)) {
    send(ports_.frames.encode_y(*presence));
  } else if (const auto* event = std::get_if<bus::Event>(&message.body)) {
    // y-websocket's clients do not know this frame.
    if (request_.is_hocuspocus() && event->name == kStateless && event->value.is_string())
      transfer_.send_after_state(share(y::encode_stateless(event->value.string())));
    tell_flow();
  } else if (const auto* ack = std::get_if<bus::Ack>(&message.body)) {
    repeats_.erase(repeats_.begin(), repeats_.upper_bound(ack->upto));
    settle_upto(ack->upto);
  } else if (const auto* update_refused = std::get_if<bus::UpdateRefused>(&message.body)) {
    refused(*update_refused);
  } else if (const auto* rejected = std::get_if<bus::Refused>(&message.body)) {
    warn({rejected->code, rejected->reason, rejected->message});
  } else if (const auto* changed = std::get_if<bus::Changed>(&message.body)) {
    mark_copy(changed->access, changed->owner);
    learn_rights(changed->may_write);
  } else if (const auto* lacks = std::get_if<bus::Lacks>(&message.body)) {
    send(y::encode_sync(y::Sync::kStep1, lacks->state_vector));
  } else if (const auto* unsubscribed = std::get_if<bus::Unsubscribed>(&message.body)) {
    if (unsubscribed->reason == "shutdown" || unsubscribed->reason == "created" ||
        unsubscribed->reason == "moved") {
      close(transport::kCloseRestart, unsubscribed->reason);
    } else {
      end_with({unsubscribed->code, unsubscribed->reason, unsubscribed->reason});
    }
  } else if (std::holds_alternative<bus::Deleted>(message.body)) {
    end_with({Code::kGone, "deleted"});
  }
}

void YSession::answered(const bus::Body& answer) {
  --open_requests_;
  const auto* subscribed = std::get_if<bus::Subscribed>(&answer);
  const bool opens = state_ == State::kSubscribing;
  if (const auto* refused = std::get_if<bus::Refused>(&answer)) {
    if (connected_) return end_with({refused->code, refused->reason, refused->message});
    if (early_writes_)
      log_rejection("dropped the updates of a Yjs client that had left", refused->message);
    return end();
  }
  if (subscribed == nullptr) return;
  // Hocuspocus providers count a step 1 of their own as unsynced until they have answered ours.
  if (!opens) return send_state(*subscribed, request_.is_hocuspocus());

  state_ = State::kOpen;
  // An empty room is stored with its first update.
  quota_.set_creating(request_.create && subscribed->position.seq == 0);
  // The token may have been renewed while the room was loading.
  if (request_.is_hocuspocus()) post(bus::Hello{});
  if (had_nothing_) has_answered();
  if (connected_) learn_rights(subscribed->may_write);
  // Before the state is sent: early updates show whether the client has a second source.
  replay_early();
  if (!connected_) return end();
  send_state(*subscribed, true);
  intake_.hold(false);
}

void YSession::replay_early() {
  const std::vector<Bytes> early = std::exchange(early_, {});
  std::vector<y::Frame> frames;
  for (const Bytes& message : early)
    if (const Result<y::Frame> frame = y::decode(message); frame.ok()) frames.push_back(*frame);
  // Awareness names the client's own id, which tells its edits from relayed ones.
  std::ranges::stable_partition(frames, [](const y::Frame& frame) {
    return std::holds_alternative<y::AwarenessFrame>(frame);
  });
  for (const y::Frame& frame : frames)
    if (connected_ || is_write(frame)) take(frame);
  // The client may have written these offline, like the content of its step 2.
  for (std::uint64_t sequence = 1; sequence <= last_sequence_; ++sequence)
    repeats_.try_emplace(sequence, Repeats::kOneAuthor);
}

void YSession::send_state(const bus::Subscribed& subscribed, bool with_step1) {
  // A request without a position is answered with exactly one part.
  const SharedBytes state = outlet_.share_state(subscribed.missing.at(0).update);
  // The client's answer to our step 1 must not delay its answer to the probe.
  const bool probes = YTransfer::is_large(*state);
  const auto send_marked_state = [&] {
    lineage_ = room::lineage_of(subscribed.position.incarnation, subscribed.durable);
    mark_copy(subscribed.access, subscribed.owner);
    transfer_.send_state(state);
  };
  if (probes) send_marked_state();
  if (with_step1) send(y::encode_sync(y::Sync::kStep1, subscribed.state_vector));
  if (!probes) send_marked_state();
}

void YSession::mark_copy(const Value& access, const std::string& owner) {
  if (request_.url.starts_with("yjs://local/") && access != Value("open") &&
      std::exchange(marked_owner_, owner) != owner)
    send(y::encode_sync(y::Sync::kUpdate, room::protected_marks(request_.url, owner, lineage_)));
}

void YSession::learn_rights(std::string_view may_write) {
  const bool writes = may_write != access::name(access::Verdict::kNone);
  if (std::exchange(writes_, writes) != writes && request_.on_rights) request_.on_rights(writes);
}

void YSession::settle_upto(std::uint64_t sequence) {
  acknowledged_ = std::max(acknowledged_, sequence);
  // A Hocuspocus provider reports "synced" once its updates are confirmed, with or without a state.
  if (transfer_.sending()) return;
  while (settled_ < acknowledged_) {
    ++settled_;
    const bool taken = !rare_.made() || rare_.make().refused.erase(settled_) == 0;
    // A step 2 repeats all that the room lacks, so it makes up for earlier rejections.
    if (!taken || settled_ == last_step2_) left_out_ = !taken;
    if (request_.on_settled) request_.on_settled(taken);
    if (taken && settled_ == last_step2_ && rare_.made()) confirm_awaiting();
  }
  answer_checks();
}

void YSession::confirm_awaiting() {
  Rare& rare = rare_.make();
  rare.warned.erase(bus::kTenantFull);
  for (; rare.awaiting_space > 0; --rare.awaiting_space)
    if (request_.on_settled) request_.on_settled(true);
}

void YSession::refused(const bus::UpdateRefused& refused) {
  const auto repeat = repeats_.extract(refused.sequence);
  // Another author's content reaches the room through that author's own connection.
  const bool foreign = repeat && relays_ && refused.reason == "client_id_taken";
  if (!foreign) rare_.make().refused.insert(refused.sequence);
  // Told at once: an acknowledgement may be long in coming.
  if (refused.sequence == acknowledged_ + 1) settle_upto(refused.sequence);
  if (foreign) {
    log_rejection("left out an update that a Yjs client relayed", "it has another author");
    // A cache mixes authors. The client's own share is accepted when it comes in a step 2.
    if (repeat.mapped() == Repeats::kSeveralAuthors) post(bus::Lacks{});
    return;
  }
  if (refused.reason == bus::kTenantFull) {
    if (refused.sequence != last_step2_) ++rare_.make().awaiting_space;
    // A y-websocket provider shows only the message.
    return warn({refused.code, refused.reason,
                 refused.reason + ": " + refused.message + ": changes wait in this document"});
  }
  if (refused.reason == bus::kMissingDependency) return miss_dependency(refused);
  const bool forbidden = refused.code == Code::kDenied || refused.reason == "depends_on_refused";
  // The pending structs of a sync step 2, or an edit that the next one will bring again.
  const bool gap = refused.reason == "gap";
  // A client that keeps its document would be closed again and again.
  const bool repeated = repeat && (forbidden || refused.reason == "object_full");
  // It knows that it only reads, or deletions follow that put its copy right.
  const bool knows = forbidden && request_.is_hocuspocus() &&
                     (!*writes_ || refused.correction == bus::Correction::kDeletes);
  if (!gap && !repeated && !knows) return end_with({refused.code, refused.reason, refused.message});
  if (!request_.is_hocuspocus()) return warn({refused.code, refused.reason, refused.message});
  log_rejection("left out an update of a Yjs client", refused.message);
}

void YSession::miss_dependency(const bus::UpdateRefused& refused) {
  // On a slow link the client may still be sending its answer, which repeats the edit.
  const bool answered = last_step2_ > refused.sequence;
  const bool uploads = uploading_at_ && ports_.clock.now() - *uploading_at_ < tuning::kYUploadPause;
  if (!answered && (uploads || transfer_.sending()))
    return log_rejection("left out an update of a Yjs client", refused.message);
  close(4424,
        "missing_dependency: edits depend on changes that the hub never received; reload the "
        "document");
}

void YSession::warn(const Error& why) {
  if (!rare_.make().warned.emplace(why.reason()).second) return;
  log_rejection("left out a message of a Yjs client", why.message());
  notify(why);
}

void YSession::notify(const Error& why) {
  // To a Hocuspocus provider, "permission denied" would mean that the document is closed.
  send(request_.is_hocuspocus() ? y::encode_stateless_error(why) : y::encode_denied(why.message()));
}

void YSession::log_rejection(const std::string& what, const std::string& why) {
  ports_.rejections.warning(request_.url + what, request_.url + ": " + what + " (" + who_.identity +
                                                     ", " + connection_->peer() + "): " + why);
}

/// y-websocket clients stop for good at 4400 to 4499, and come back after every other code.
void YSession::end_with(const Error& why) {
  if (why.reason() == bus::kCompacted)
    return close(4410, "the document was compacted: discard this copy and load it again");
  const auto close_code = [&]() -> std::uint16_t {
    switch (why.code()) {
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
  close(close_code(), why.message());
}

// ---- the end ----

void YSession::on_closed(const transport::Close& close) {
  // Providers reconnect and send the edit again, so only the log shows that it is never saved.
  if (close.code == transport::kCloseTooLarge)
    log_rejection("closed a Yjs client with 1009",
                  "a message exceeds yjs_message_bytes or the client's own limit");
  connected_ = false;
  alive_timer_.reset();
  expiry_.stop();
  intake_.hold(false);
  // The room's answer ends the session, after the early writes were passed on.
  if (state_ == State::kSubscribing && open_requests_ > 0) return;
  if (state_ == State::kSilent && early_writes_) return open({0});
  end();
}

void YSession::end() {
  first_step_.reset();
  quota_.flush();
  if (std::exchange(state_, State::kEnded) == State::kOpen) post(bus::Unsubscribe{});
  on_ended_();
}

}  // namespace syncline::host

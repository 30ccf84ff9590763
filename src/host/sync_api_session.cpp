// One connection: frames in, messages on the bus out, and back.
#include "host/sync_api_session.hpp"

#include <algorithm>
#include <limits>
#include <type_traits>
#include <utility>
#include <vector>

#include "access/claims.hpp"
#include "access/rules.hpp"
#include "bus/address.hpp"
#include "bus/app_version.hpp"
#include "bus/codec.hpp"
#include "bus/creation_access.hpp"
#include "bus/grants.hpp"
#include "bus/maintenance.hpp"
#include "bus/stamp.hpp"
#include "bus/tenants.hpp"
#include "bus/tuning.hpp"
#include "encoding/lib0.hpp"
#include "host/logins.hpp"
#include "host/tuning.hpp"
#include "transport/tuning.hpp"

namespace syncline::host {
namespace {

/// Returns `start`, which ends with the length of an empty byte array, with the length `bytes`.
Bytes with_length(ByteView start, std::size_t bytes) {
  encoding::Writer writer;
  writer.raw(start.first(start.size() - 1));
  writer.var_uint(bytes);
  return writer.take();
}

/// The start of a Piece message whose `bytes` are sent behind it.
Bytes piece_header(bool last, std::size_t bytes) {
  return with_length(bus::encode(bus::Piece{.last = last, .bytes = {}}), bytes);
}

/// Returns what precedes and what follows the state in the frame of `subscribed`, whose only part
/// has `state_bytes`.
std::pair<SharedBytes, SharedBytes> encode_around_state(bus::Subscribed subscribed,
                                                        std::size_t state_bytes) {
  // Frames with states of zero and one bytes first differ in the state's length.
  subscribed.missing[0].update = share({});
  const Bytes empty = bus::encode(subscribed);
  subscribed.missing[0].update = share({0});
  const Bytes other = bus::encode(std::move(subscribed));
  const auto tail = std::ranges::mismatch(empty, other).in1 + 1;
  return {share(with_length({empty.begin(), tail}, state_bytes)), share({tail, empty.end()})};
}

/// Returns the message of a reply that makes the client wait until its tenant has space, or null.
const std::string* wait_for_space_in(const bus::Body& reply) {
  const auto of = [](const auto* refused) -> const std::string* {
    const bool waits = refused != nullptr && refused->code == Code::kUnavailable &&
                       refused->reason == bus::kTenantFull;
    return waits ? &refused->message : nullptr;
  };
  const std::string* const why = of(std::get_if<bus::UpdateRefused>(&reply));
  return why != nullptr ? why : of(std::get_if<bus::Refused>(&reply));
}

}  // namespace

SyncApiSession::SyncApiSession(const SessionPorts& ports, bus::Address address, std::string name,
                               access::Claim outside,
                               std::unique_ptr<transport::Connection> connection, Events events)
    : ports_(ports),
      address_(std::move(address)),
      name_(std::move(name)),
      outside_(std::move(outside)),
      events_(std::move(events)),
      connection_(std::move(connection)),
      intake_(ports.backlog, *connection_),
      quota_(ports, intake_,
             [this](const Error& why) {
               send(bus::Refused{.request = 0,
                                 .code = why.code(),
                                 .reason = std::string(why.reason()),
                                 .message = why.message(),
                                 .rule = {}});
             }),
      outlet_(ports.executor, ports.frames, ports.stalled, *connection_,
              {.on_congested = [this](bool congested) { tell_flow(congested); },
               .on_stalled = [this] { close(transport::kCloseTryLater, "reads too slowly"); }}),
      upload_(ports.uploads),
      expiry_(ports, [this] { close(4401, "the token has expired"); }),
      files_(ports, who_, [this](const bus::File& request, FileRequests::Payment payment) {
        if (payment == FileRequests::Payment::kDue) return post(request.url, request);
        ports_.bus.send({.from = address_,
                         .to = request.url,
                         .identity = who_.identity,
                         .token = who_.token,
                         .body = request});
      }) {
  connection_->set_events(this);
  attached_ = ports_.bus.attach(
      address_, ports_.gate, [this](bus::Message message) { deliver(std::move(message)); },
      [this](const bus::Message& message) { deliver_shared(message); });
  hello_timer_ = ports_.executor.after(ports_.handshake,
                                       [this] { close(4408, "timed out waiting for hello"); });
}

SyncApiSession::~SyncApiSession() = default;

void SyncApiSession::close(std::uint16_t code, const std::string& reason) {
  if (closed_) return;
  if (code != transport::kCloseRestart)
    log_rejection("closed a sync-api client with " + std::to_string(code), reason);
  connection_->close(code, reason);
}

void SyncApiSession::log_rejection(const std::string& what, const std::string& why) {
  const std::string name = greeted_ ? who_.identity + ", " : "";
  ports_.rejections.warning(what + why, what + " (" + name + connection_->peer() + "): " + why);
}

void SyncApiSession::cut() {
  if (closed_) return;
  connection_->set_events(nullptr);
  connection_->close(transport::kCloseNormal, "replaced by a new connection");
  on_closed({});
}

void SyncApiSession::hold_messages() {
  holding_ = true;
  intake_.hold(true);
}

void SyncApiSession::release_messages() {
  // Answers may cause more messages, which have to stay behind these.
  while (!held_.empty())
    for (bus::Message& message : std::exchange(held_, {})) quota_.send(std::move(message));
  holding_ = false;
  intake_.hold(false);
}

// ---- from the connection ----

void SyncApiSession::on_message(ByteView message) {
  if (closed_ || outlet_.stalled()) return;
  Result<bus::Body> body = bus::decode(message);
  if (!body.ok() && body.error().code() == Code::kTooLarge)
    return refuse(bus::request_in(message), body.error());
  if (!body.ok()) return fail(body.error().message());
  if (const auto* hello = std::get_if<bus::Hello>(&*body); hello && wait_for_key(*hello)) return;
  if (!greeted_) return greet(std::move(*body));
  if (const auto* piece = std::get_if<bus::Piece>(&*body)) return take_piece(*piece);
  take(std::move(*body), message.size());
}

void SyncApiSession::take_piece(const bus::Piece& piece) {
  upload_timer_.reset();
  const Result<std::optional<Bytes>> frame = upload_.add(piece);
  if (!frame.ok()) {
    const bool too_large = frame.error().code() == Code::kTooLarge;
    return close(too_large ? transport::kCloseTooLarge : transport::kCloseTryLater,
                 frame.error().message());
  }
  if (!*frame) {
    upload_timer_ = ports_.executor.after(tuning::kUploadPause, [this] {
      close(transport::kCloseTryLater, "timed out waiting for the next piece of an upload");
    });
    return on_part();
  }
  Result<bus::Body> body = bus::decode(**frame);
  if (!body.ok()) return fail(body.error().message());
  if (!bus::may_be_uploaded(*body))
    return fail("only update, create and maintain can be uploaded in pieces");
  // The upload has used up some of the client's timeout.
  if (const auto* const request = std::get_if<bus::Maintain>(&*body))
    send(bus::Provisional{.request = request->request});
  take(std::move(*body), (*frame)->size());
}

/// Only we know that a large message is still on its way, and its sender would give the line up.
void SyncApiSession::on_part() {
  const Duration now = ports_.clock.now();
  if (!greeted_ || now - told_ < tuning::kComing) return;
  told_ = now;
  send(bus::Ping{});
}

void SyncApiSession::greet(bus::Body body) {
  const auto* hello = std::get_if<bus::Hello>(&body);
  if (!hello) {
    const bus::RequestId request = bus::request_of(body);
    if (request == 0) return close(4401, "the first message must be hello");
    return refuse(request,
                  {Code::kUnauthenticated, "hello_first", "the first message must be hello"});
  }
  if (hello->version != bus::kProtocolVersion) {
    refuse(hello->request, {Code::kMalformed, "version",
                            "this host speaks version " + std::to_string(bus::kProtocolVersion) +
                                " of the sync-api, not " + std::to_string(hello->version)});
    return;
  }
  Result<access::Verified> who = ports_.logins.verify(claim_in(*hello));
  if (!who.ok()) {
    log_rejection("rejected the hello of a sync-api client", who.error().message());
    refuse(hello->request, who.error());
    if (who.error().code() == Code::kUnauthenticated) close(4401, "no valid token");
    return;
  }
  who_ = std::move(*who);
  // What it wrote there may still arrive, and may have been given up since.
  if (!hello->session.empty()) events_.on_returned(hello->session);
  if (!admit(hello->request)) return;
  hello_timer_.reset();
  greeted_ = true;
  takes_pieces_ = std::ranges::find(hello->features, bus::kPieces) != hello->features.end();
  takes_deadlines_ = std::ranges::find(hello->features, bus::kDeadlines) != hello->features.end();
  takes_stamps_ = std::ranges::count(hello->features, bus::kStamps) > 0;
  takes_partial_ = std::ranges::find(hello->features, bus::kPartial) != hello->features.end();
  takes_warnings_ = std::ranges::find(hello->features, bus::kWarnings) != hello->features.end();
  takes_read_paths_ = std::ranges::find(hello->features, bus::kReadPaths) != hello->features.end();
  takes_lost_grants_ = std::ranges::count(hello->features, bus::kLostGrants) > 0;
  app_version_ = bus::app_version_in(hello->features);
  connection_->let_in();
  expiry_.watch(who_.until_ms);
  welcome(hello->request);
  // Whoever keeps the invitations hears who is there now.
  post(std::string(bus::kRooms), bus::Hello{.identity = who_.identity});
}

bool SyncApiSession::admit(bus::RequestId hello) {
  if (ports_.quotas == nullptr) return true;
  Result<Handle> counted = ports_.quotas->connect(who_.identity, this, ports_.clock.now());
  if (counted.ok()) {
    quota_.keep(*std::move(counted));
    return true;
  }
  refuse(hello, counted.error());
  close(transport::kCloseTryLater, counted.error().message());
  return false;
}

/// The identity stays; a new token takes the old one's place.
void SyncApiSession::greet_again(const bus::Hello& hello) {
  if (who_.token != nullptr && !hello.token.empty()) {
    Result<access::Verified> who = ports_.logins.verify(claim_in(hello));
    if (!who.ok()) return refuse(hello.request, who.error());
    if (who->identity != who_.identity)
      return refuse(hello.request,
                    {Code::kUnauthenticated, "other_identity",
                     "the new token is for " + who->identity + ", but this session is for " +
                         who_.identity + ": reconnect"});
    // Rooms know what the old one granted.
    if (*who->token != *who_.token)
      return close(transport::kCloseRestart, "the new token has different grants: reconnect");
    who_ = std::move(*who);
    expiry_.watch(who_.until_ms);
  }
  welcome(hello.request);
}

access::Claim SyncApiSession::claim_in(const bus::Hello& hello) const {
  return {.identity = hello.identity.empty() ? outside_.identity : hello.identity,
          .token = hello.token.empty() ? outside_.token : hello.token};
}

bool SyncApiSession::wait_for_key(const bus::Hello& hello) {
  key_wait_ = ports_.verifier.fetch_key(claim_in(hello), [this, hello] {
    intake_.hold(false);
    greeted_ ? greet_again(hello) : greet(hello);
  });
  if (key_wait_) intake_.hold(true);
  return static_cast<bool>(key_wait_);
}

void SyncApiSession::welcome(bus::RequestId request) {
  Value limits = Value::object({{"message_bytes", transport::tuning::kMessageBytesMax},
                                {"upload_bytes", ports_.uploads.frame_bytes_max}});
  if (who_.until_ms != std::numeric_limits<std::int64_t>::max())
    limits.set("token_ms", who_.until_ms - ports_.clock.wall_ms());
  if (takes_deadlines_) limits.set("time_ms", ports_.clock.wall_ms());
  if (who_.token != nullptr && who_.token->grants != access::grants_of(who_.proof))
    limits.set("grants", access::write_grants(who_.token->grants));
  send(bus::Welcome{.request = request,
                    .identity = who_.identity,
                    .session = name_,
                    .limits = std::move(limits),
                    .features = {std::string(bus::kUploads), std::string(bus::kCompaction),
                                 std::string(bus::kTentative), std::string(bus::kPartial),
                                 std::string(bus::kWhole), std::string(bus::kMoves),
                                 std::string(bus::kStamps), bus::release_feature()}});
}

void SyncApiSession::take(bus::Body body, std::size_t bytes) {
  std::visit(
      [&](auto& message) {
        using M = std::decay_t<decltype(message)>;
        if constexpr (std::is_same_v<M, bus::Subscribe>) {
          const auto kind = message.live ? Asked::Kind::kFollow : Asked::Kind::kOther;
          message.takes_partial = takes_partial_;
          ask_object(std::move(body), kind);
        } else if constexpr (std::is_same_v<M, bus::Create>) {
          access::complete_new_rules(bus::rules_in(message.access), who_.token != nullptr);
          message.created_ms = last_created_ms_ =
              std::max(ports_.clock.wall_ms(), last_created_ms_ + 1);
          ask_object(std::move(body), Asked::Kind::kFollow);
        } else if constexpr (bus::ObjectRequest<M>) {
          if constexpr (std::is_same_v<M, bus::SetAccess>) access::add_version(message.access);
          ask_object(std::move(body), Asked::Kind::kOther);
        } else if constexpr (std::is_same_v<M, bus::List>) {
          ask(std::string(bus::kRooms), Asked::Kind::kOther, std::move(body));
        } else if constexpr (std::is_same_v<M, bus::WatchList>) {
          has_lists_ = true;
          message.takes_stamps = takes_stamps_;
          ask(std::string(bus::kLists), Asked::Kind::kOther, std::move(body));
        } else if constexpr (std::is_same_v<M, bus::UnwatchList>) {
          post(std::string(bus::kLists), std::move(body));
        } else if constexpr (std::is_same_v<M, bus::Update>) {
          take_update(std::move(message));
        } else if constexpr (std::is_same_v<M, bus::Unsubscribe>) {
          take_unsubscribe(message);
        } else if constexpr (std::is_same_v<M, bus::Presence> || std::is_same_v<M, bus::Event> ||
                             std::is_same_v<M, bus::HandleActions> ||
                             std::is_same_v<M, bus::Answer>) {
          take_on_channel(message.channel, std::move(body));
        } else if constexpr (std::is_same_v<M, bus::Hello>) {
          greet_again(message);
        } else if constexpr (std::is_same_v<M, bus::Ping>) {
          const std::int64_t time_ms = takes_deadlines_ ? ports_.clock.wall_ms() : 0;
          send(bus::Pong{.nonce = message.nonce, .time_ms = static_cast<std::uint64_t>(time_ms)});
        } else if constexpr (!std::is_same_v<M, bus::Pong>) {
          const bus::RequestId request = bus::request_of(body);
          if (request != 0)
            refuse(request, {Code::kMalformed, "unknown_message",
                             "this host does not accept \"" + std::string(bus::name_of(body)) +
                                 "\" messages"});
        }
      },
      body);
  intake_.wrote(bytes);
}

void SyncApiSession::take_update(bus::Update update) {
  if (update.sequence == 0) return fail("invalid update sequence 0: sequences start at 1");
  const auto found = channels_.find(update.channel);
  const auto refuse_update = [&](Code code, std::string reason, std::string message) {
    send(bus::UpdateRefused{.channel = update.channel,
                            .sequence = update.sequence,
                            .code = code,
                            .reason = std::move(reason),
                            .message = std::move(message)});
  };
  if (found == channels_.end()) {
    return refuse_update(Code::kUnavailable, "unsubscribed",
                         "this channel has no subscription: subscribe again");
  }
  Following& following = found->second;
  if (update.sequence < following.next_sequence) return;  // Again.
  if (update.sequence > following.next_sequence)
    return refuse_update(Code::kConflict, "gap", "the update before this one did not arrive");
  ++following.next_sequence;
  post(following.url, std::move(update));
}

/// To the room that the channel stands for; with a request id it is a question.
void SyncApiSession::take_on_channel(bus::Channel channel, bus::Body body) {
  const auto found = channels_.find(channel);
  const bus::RequestId request = bus::request_of(body);
  if (found == channels_.end()) {
    if (request != 0)
      refuse(request, {Code::kUnavailable, "unsubscribed",
                       "this channel has no subscription: subscribe again"});
  } else if (request != 0) {
    ask(found->second.url, Asked::Kind::kOther, std::move(body));
  } else {
    post(found->second.url, std::move(body));
  }
}

void SyncApiSession::take_unsubscribe(const bus::Unsubscribe& unsubscribe) {
  const auto found = channels_.find(unsubscribe.channel);
  if (found != channels_.end()) {
    const std::string url = found->second.url;
    if (unsubscribe.request == 0) {
      if (left_channels_.size() == tuning::kLeftChannels) left_channels_.clear();
      if (found->second.next_sequence > 1) left_channels_[url] = found->first;
      end_channel(url);
      leave(url);
    } else {
      ask(url, Asked::Kind::kUnsubscribe, unsubscribe);
    }
  } else if (unsubscribe.request != 0) {
    send(bus::Done{.request = unsubscribe.request});
  }
}

void SyncApiSession::ask_object(bus::Body body, Asked::Kind kind) {
  if (bus::is_maintenance(body, bus::maintenance_op::kListAll) || bus::asks_about_tenants(body))
    return ask(std::string(bus::kRooms), kind, std::move(body));
  std::string& url = *bus::url_in(body);
  Result<std::string> canonical = bus::object_url(url);
  if (!canonical.ok()) return refuse(bus::request_of(body), canonical.error());
  std::string to = ports_.bus.unalias(std::move(*canonical));
  url = to;
  ask(std::move(to), kind, std::move(body));
}

void SyncApiSession::ask(std::string to, Asked::Kind kind, bus::Body body) {
  const bus::RequestId request = bus::request_of(body);
  if (request == 0) return fail("invalid request id 0: ids start at 1");
  if (request <= last_request_)
    return refuse(request, {Code::kUnavailable, "repeated",
                            "the request id must be larger than the previous one: retry"});
  last_request_ = request;
  if (asked_.size() >= tuning::kRequestsMax || channels_.size() >= tuning::kChannelsMax)
    return refuse(request, {Code::kTooFast, "too many requests or subscriptions are open"});
  // The room counts a new subscription's updates anew, on a new channel; the old one ends here. An
  // object that exists is not created, and whoever follows it goes on.
  if (kind == Asked::Kind::kFollow && !std::holds_alternative<bus::Create>(body)) end_channel(to);
  const bool may_take_long =
      std::holds_alternative<bus::Create>(body) || std::holds_alternative<bus::Edit>(body) ||
      std::holds_alternative<bus::File>(body) || std::holds_alternative<bus::WatchList>(body) ||
      std::holds_alternative<bus::SetSchema>(body) || std::holds_alternative<bus::Maintain>(body);
  asked_.emplace(request, Asked{.kind = kind, .url = to});
  if (may_take_long) report_progress(request, ports_.clock.now() + tuning::kProgressMost);
  if (auto* const file = std::get_if<bus::File>(&body)) return files_.send(std::move(*file));
  post(to, std::move(body));
}

void SyncApiSession::report_progress(bus::RequestId request, Duration until) {
  asked_.at(request).progress =
      ports_.executor.after(tuning::kProgressEvery, [this, request, until] {
        if (ports_.clock.now() < until) report_progress(request, until);
        send(bus::Provisional{.request = request});
      });
}

void SyncApiSession::post(const std::string& to, bus::Body body) {
  bus::Message message{.from = address_,
                       .to = to,
                       .identity = who_.identity,
                       .token = who_.token,
                       .plain = false,
                       .body = std::move(body),
                       .app_version = app_version_};
  holding_ ? held_.push_back(std::move(message)) : quota_.send(std::move(message));
}

void SyncApiSession::tell_flow(bool congested) {
  // Rooms answer at once, also that they are gone.
  std::vector<std::string> urls;
  for (const auto& [channel, following] : channels_) urls.push_back(following.url);
  if (has_lists_) urls.emplace_back(bus::kLists);
  for (const std::string& url : urls) post(url, bus::Flow{.congested = congested});
}

void SyncApiSession::send(const bus::Body& body) {
  if (closed_) return;
  SharedBytes frame = share(bus::encode(body));
  if (!takes_pieces_) return outlet_.send(std::move(frame));
  const std::size_t bytes = frame->size();
  for (const SharedBytes& piece : bus::cut_frame(std::move(frame), bus::kFramePieceBytes))
    outlet_.send(piece, bytes);
}

void SyncApiSession::send(const FrameCache::Frame& frame) {
  if (!takes_pieces_) return outlet_.send(frame.whole);
  for (const SharedBytes& piece : frame.pieces) outlet_.send(piece, frame.whole->size());
}

void SyncApiSession::send_subscribed(bus::Subscribed subscribed) {
  if (!takes_read_paths_) subscribed.read_paths.clear();
  if (!takes_pieces_ || subscribed.missing.size() != 1 ||
      subscribed.missing[0].update->size() <= bus::kFramePieceBytes)
    return send(std::move(subscribed));
  const SharedBytes state = outlet_.share_state(subscribed.missing[0].update);
  const auto [head, tail] = encode_around_state(std::move(subscribed), state->size());
  const std::size_t bytes = head->size() + state->size() + tail->size();
  for (const SharedBytes& buffer : {head, state, tail}) {
    for (ByteView rest = *buffer; !rest.empty();) {
      const ByteView piece = rest.first(std::min(rest.size(), bus::kFramePieceBytes));
      rest = rest.subspan(piece.size());
      outlet_.send_joined(piece_header(buffer == tail && rest.empty(), piece.size()),
                          {buffer, piece}, bytes);
    }
  }
}

void SyncApiSession::refuse(bus::RequestId request, const Error& error) {
  if (request == 0) return fail(error.message());
  send(bus::Refused{.request = request,
                    .code = error.code(),
                    .reason = std::string(error.reason()),
                    .message = error.message(),
                    .rule = {}});
}

void SyncApiSession::fail(const std::string& why) {
  send(bus::Refused{
      .request = 0, .code = Code::kMalformed, .reason = "malformed", .message = why, .rule = {}});
  close(4400, why.substr(0, 100));
}

// ---- from the bus ----

void SyncApiSession::deliver(bus::Message message) {
  if (closed_) return deliver_to_nobody(message);
  if (const std::string* const why = wait_for_space_in(message.body))
    quota_.notify({Code::kTooFast, bus::kTenantFull, *why}, "changes wait on the device");
  if (bus::request_of(message.body) != 0) {
    deliver_answer(std::move(message));
  } else {
    deliver_news(std::move(message));
  }
}

void SyncApiSession::deliver_shared(const bus::Message& message) {
  const auto channel = channel_of_.find(message.from);
  if (channel == channel_of_.end()) return;
  if (const auto* updated = std::get_if<bus::Updated>(&message.body)) {
    send(ports_.frames.encode(*updated, channel->second));
  } else if (const auto* presence = std::get_if<bus::Presence>(&message.body)) {
    send(ports_.frames.encode(*presence, channel->second));
  } else {
    deliver(message);
  }
}

void SyncApiSession::deliver_answer(bus::Message message) {
  if (std::holds_alternative<bus::Provisional>(message.body)) return send(message.body);
  const auto found = asked_.find(bus::request_of(message.body));
  if (found == asked_.end()) return;
  std::optional<bus::Body> answer = files_.receive(std::move(message.body));
  if (!answer) return;
  message.body = *std::move(answer);
  const Asked asked = std::move(found->second);
  asked_.erase(found);
  if (auto* created = std::get_if<bus::Created>(&message.body)) {
    created->channel = open_channel(asked.url);
  } else if (auto* subscribed = std::get_if<bus::Subscribed>(&message.body)) {
    subscribed->channel = asked.kind == Asked::Kind::kFollow ? open_channel(asked.url) : 0;
    return send_subscribed(std::move(*subscribed));
  } else if (asked.kind == Asked::Kind::kUnsubscribe) {
    end_channel(asked.url);
  } else if (asked.kind == Asked::Kind::kFollow && !channel_of_.contains(asked.url)) {
    // Refused; a subscription from before would go on without a channel.
    leave(asked.url);
  }
  if (auto* done = std::get_if<bus::Done>(&message.body); done != nullptr && !takes_warnings_)
    done->warnings.clear();
  send(message.body);
}

void SyncApiSession::deliver_news(bus::Message message) {
  // To an identity, wherever it is: no subscription is needed for these.
  if (std::holds_alternative<bus::Invitation>(message.body) ||
      std::holds_alternative<bus::Offer>(message.body) ||
      std::holds_alternative<bus::Declined>(message.body) || message.from == bus::kLists)
    return send(message.body);
  const auto found = channel_of_.find(message.from);
  if (found == channel_of_.end()) return deliver_late_refusal(std::move(message));
  if (bus::Channel* channel = bus::channel_in(message.body)) *channel = found->second;
  if (const auto* updated = std::get_if<bus::Updated>(&message.body))
    return send(ports_.frames.encode(*updated, found->second));
  if (const auto* refused = std::get_if<bus::Refused>(&message.body))
    log_rejection("left out a message of a sync-api client", refused->message);
  if (auto* asked = std::get_if<bus::Asked>(&message.body); asked != nullptr && !takes_deadlines_)
    asked->deadline_ms = 0;
  auto* const ended = std::get_if<bus::Unsubscribed>(&message.body);
  if (ended != nullptr && ended->reason == bus::kNoGrant) {
    ended->code = takes_lost_grants_ ? Code::kNotFound : Code::kDenied;
    if (!takes_lost_grants_) ended->reason = "denied";
  }
  if (ended != nullptr || std::holds_alternative<bus::Deleted>(message.body)) {
    end_channel(message.from);
    // The room knows, but an Authorizer on the way would go on checking the subscription.
    leave(message.from);
  }
  send(message.body);
}

/// A client leaves its channel at the first rejection. With the others, it undoes all at once.
void SyncApiSession::deliver_late_refusal(bus::Message message) {
  auto* const refused = std::get_if<bus::UpdateRefused>(&message.body);
  const auto left = left_channels_.find(message.from);
  if (refused == nullptr || left == left_channels_.end()) return;
  refused->channel = left->second;
  send(message.body);
}

void SyncApiSession::deliver_to_nobody(const bus::Message& message) {
  const auto found = asked_.find(bus::request_of(message.body));
  if (found == asked_.end() || std::holds_alternative<bus::Provisional>(message.body)) return;
  const std::string url = found->second.url;
  asked_.erase(found);
  // Also where it was refused: a subscription from before has no channel, and would go on.
  post(url, bus::Unsubscribe{});
  end();
}

/// Unless another subscription is asked for: by now the room counts that one.
void SyncApiSession::leave(const std::string& url) {
  const bool returns = std::ranges::any_of(asked_, [&](const auto& asked) {
    return asked.second.kind == Asked::Kind::kFollow && asked.second.url == url;
  });
  if (!returns) post(url, bus::Unsubscribe{});
}

bus::Channel SyncApiSession::open_channel(const std::string& url) {
  end_channel(url);
  left_channels_.erase(url);
  channel_of_[url] = ++last_channel_;
  channels_[last_channel_] = Following{.url = url};
  return last_channel_;
}

void SyncApiSession::end_channel(const std::string& url) {
  const auto found = channel_of_.find(url);
  if (found == channel_of_.end()) return;
  channels_.erase(found->second);
  channel_of_.erase(found);
}

// ---- the end ----

void SyncApiSession::on_closed(const transport::Close&) {
  closed_ = true;
  hello_timer_.reset();
  key_wait_.reset();
  upload_timer_.reset();
  expiry_.stop();
  // The client sends unacknowledged updates again on its next connection.
  for (const bus::Message& unsent : quota_.abandon()) {
    if (std::holds_alternative<bus::Update>(unsent.body)) continue;
    asked_.erase(bus::request_of(unsent.body));
    post(unsent.to, bus::Unsubscribe{});
  }
  // Rooms that are still opening for us would go on to tell us everything: wait for their answers.
  std::erase_if(asked_,
                [](const auto& asked) { return asked.second.kind != Asked::Kind::kFollow; });
  std::vector<std::string> urls;
  for (const auto& [url, channel] : channel_of_) urls.push_back(url);
  channel_of_.clear();
  channels_.clear();
  for (const std::string& url : urls) post(url, bus::Unsubscribe{});
  files_.close(last_request_);
  if (has_lists_) post(std::string(bus::kLists), bus::Unsubscribe{});
  if (greeted_) post(std::string(bus::kRooms), bus::Unsubscribe{});
  end();
}

void SyncApiSession::end() {
  if (asked_.empty()) events_.on_ended();
}

}  // namespace syncline::host

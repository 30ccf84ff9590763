// Requests to a room: subscriptions, presence, reads, the end.
#include "room/room.hpp"

#include <algorithm>

#include "access/warnings.hpp"
#include "base/log.hpp"
#include "bus/address.hpp"
#include "room/edits.hpp"
#include "room/precondition.hpp"
#include "room/subdocuments.hpp"
#include "room/tuning.hpp"

namespace syncline::room {

Error unsubscribed(const std::string& url) {
  return {Code::kUnavailable, "unsubscribed",
          "this session is not subscribed to " + url + " (any more): subscribe again"};
}

Room::Room(Ports ports, RoomEvents& events, ObjectState state)
    : ports_(ports),
      events_(events),
      state_(std::move(state)),
      log_(ports_, state_, *this),
      subscribers_(state_),
      gate_(state_.head, log_.outputs(), ports.clock, ports.counters, ports.policy),
      public_(state_.head.is_public()) {}

Room::~Room() = default;

void Room::receive(bus::Message message) {
  const Turn turn(*this);
  // It is for whatever takes this object's place once its end is stored.
  if (life_ == Life::kDeleted && std::holds_alternative<bus::Create>(message.body))
    return log_.outputs().push(std::move(message));
  if (state_.placeholder && !state_.stored) {
    if (!message.plain) return answer_as_missing(std::move(message));
    state_.placeholder = access::role_on(message.token.get(), url()) < access::Role::kWriter;
  }
  if (!log_.outputs().stored())
    if (const Result<void> passed = gate_.ask(message); !passed.ok())
      return refuse(message, passed.error(), gate_.rule(message));
  if (life_ == Life::kOpen || std::holds_alternative<bus::Unsubscribe>(message.body))
    return dispatch(message);
  if (life_ == Life::kDeleted) return refuse(message, Error(Code::kGone, url() + " was deleted"));
  const bool failed = life_ == Life::kFailed;
  refuse(message,
         failed ? Error(Code::kUnavailable, "storage", url() + " could not be stored; try again")
                : Error(Code::kUnavailable, "shutdown", "the hub is shutting down"));
}

void Room::answer_as_missing(bus::Message message) {
  if (!std::holds_alternative<bus::Create>(message.body)) {
    if (bus::request_of(message.body) != 0) refuse(message, missing(url()));
    return;
  }
  // The readers reconnect, and are then judged by the new object's rules.
  end_members(bus::Unsubscribed{.code = Code::kUnavailable, .reason = "created"});
  events_.on_replaced(*this);
  subscribers_.send(std::move(message));
}

void Room::dispatch(const bus::Message& message) {
  if (message.precondition) {
    const bool reads = may(access::Action::kRead, message.identity, message.token.get());
    if (const Result<void> held = check_precondition(message, state_, reads); !held.ok())
      return refuse(message, held.error());
  }
  std::visit(
      [&](const auto& body) {
        using M = std::decay_t<decltype(body)>;
        if constexpr (std::is_same_v<M, bus::Subscribe>)
          subscribe(message, body);
        else if constexpr (std::is_same_v<M, bus::Unsubscribe>)
          unsubscribe(message, body);
        else if constexpr (std::is_same_v<M, bus::Update>)
          update(message, body);
        else if constexpr (std::is_same_v<M, bus::Presence>)
          presence(message, body);
        else if constexpr (std::is_same_v<M, bus::Event>)
          event(message, body);
        else if constexpr (std::is_same_v<M, bus::Read>)
          read(message, body);
        else if constexpr (std::is_same_v<M, bus::Describe>)
          describe(message, body);
        else if constexpr (std::is_same_v<M, bus::Edit>)
          edit(message, body);
        else if constexpr (std::is_same_v<M, bus::Invite>)
          invite(message, body);
        else if constexpr (std::is_same_v<M, bus::Delete>)
          remove(message, body);
        else if constexpr (std::is_same_v<M, bus::SetAccess>)
          set_access(message, body);
        else if constexpr (std::is_same_v<M, bus::HandleActions>)
          handle(message, body);
        else if constexpr (std::is_same_v<M, bus::Execute>)
          execute(message, body);
        else if constexpr (std::is_same_v<M, bus::Answer>)
          answer(message, body);
        else if constexpr (std::is_same_v<M, bus::Kick>)
          kick(message, body);
        else if constexpr (std::is_same_v<M, bus::Transfer>)
          transfer(message, body);
        else if constexpr (std::is_same_v<M, bus::TakeOver>)
          take_over(message, body);
        else if constexpr (std::is_same_v<M, bus::Decline>)
          decline(message, body);
        else if constexpr (std::is_same_v<M, bus::Heard>)
          heard(message, body);
        else if constexpr (std::is_same_v<M, bus::Create>)
          create_again(message, body);
        else if constexpr (std::is_same_v<M, bus::Flow>)
          flow(message, body);
        else if constexpr (std::is_same_v<M, bus::Hello>)
          renew_token(message);
        else if constexpr (std::is_same_v<M, bus::Lacks>)
          say(message.from, bus::Lacks{.state_vector = state_.doc->state_vector().encode()});
        else
          SYNCLINE_CHECK(false, "the gate lets only messages to rooms pass");
      },
      message.body);
}

// ---- coming and going --------------------------------------------------------------------------

void Room::create(const bus::Message& message, std::optional<crdt::Update> initial) {
  const Turn turn(*this);
  const std::string& author = message.identity;
  access::log_warnings(url(), state_.head.rules, ports_.policy);
  // Whose client ids a first state has is open: an imported one was written by others, who go on.
  Bytes first;
  if (initial) {
    first = state_.doc->apply(*initial, {}, crdt::Relay::kYes).update;
    // judge_creation() has checked it against the schema.
    if (state_.guard) state_.guard->watch(*state_.doc);
  }
  if (!first.empty()) {
    share_rights(rooms_of_subdocuments(*initial, url(), message.token.get()),
                 {author, message.token});
    state_.authorship.record(*initial, {}, author);
    log_update(std::move(first), author, 0);
    log_.outputs().push(ChangeOutput{.seq = state_.seq});
  } else {
    log_head(author);
  }
  answer_created(message);
  for (const Invited& invited : state_.head.invited)
    announce(invited.identity, bus::Invitation{.url = url(), .from = invited.from});
}

void Room::create_again(const bus::Message& message, const bus::Create& request) {
  const Head& head = state_.head;
  // Whoever made it may have given it away since, and is among the invited then.
  const access::Subject caller = head.subject(message.identity, message.token.get());
  const bool repeated = !head.nonce.empty() && request.nonce == head.nonce &&
                        (caller.owner || caller.invited) &&
                        may(access::Action::kSubscribe, message.identity, message.token.get());
  if (repeated) return answer_created(message);
  refuse(message, Error(Code::kConflict, "exists", "there is an object at " + url() + " already"));
}

void Room::answer_created(const bus::Message& message) {
  const MemberId id = join(message).id;
  say(message.from, bus::Created{.request = bus::request_of(message.body),
                                 .epoch = state_.head.epoch,
                                 .access = state_.head.rules.print(),
                                 .owner = state_.head.owner,
                                 .position = position()});
  activate(id);
}

void Room::subscribe(const bus::Message& message, const bus::Subscribe& request) {
  if (const Result<void> judged = gate_.judge(message); !judged.ok())
    return knock(message, judged.error());
  const Head& head = state_.head;
  crdt::StateVector theirs;
  if (!request.state_vector.empty()) {
    Result<crdt::StateVector> decoded = crdt::StateVector::decode(request.state_vector);
    if (!decoded.ok()) return refuse(message, decoded.error());
    theirs = std::move(*decoded);
  }
  bus::Subscribed answer{.request = request.request,
                         .access = head.rules.print(),
                         .owner = head.owner,
                         .epoch = head.epoch,
                         .position = position(),
                         .state_vector = state_.doc->state_vector().encode(),
                         .durable = head.durable,
                         .schema = head.schema};
  answer.may_write = access::name(write_verdict(message.identity, message.token.get()).verdict);

  const auto& since = request.since;
  const bool current = since && since->incarnation == head.incarnation && since->seq == state_.seq;
  const bool resumes = since && since->incarnation == head.incarnation &&
                       since->seq <= state_.seq && state_.tail.covers(since->seq);
  answer.complete = current || resumes;
  if (resumes) {
    answer.missing = state_.tail.parts(since->seq, state_.seq);
    for (bus::Part& part : answer.missing)
      part.update = without_deleted(std::move(part.update), *state_.doc);
  } else if (!current) {
    answer.missing.push_back({{}, share(state_.doc->encode_state_as_update_v1(theirs))});
  }

  if (const Invited* invited = head.find_invited(message.identity);
      invited != nullptr && invited->pending && request.live) {
    std::ranges::find(state_.head.invited, message.identity, &Invited::identity)->pending = false;
    log_head(message.identity);
    announce_over(message.identity, bus::Invitation{.url = url()});
  }
  if (!request.live) return say(message.from, std::move(answer));
  Member& member = join(message);
  member.had_content = !theirs.empty();
  say(message.from, std::move(answer));
  activate(member.id);
}

void Room::unsubscribe(const bus::Message& message, const bus::Unsubscribe& request) {
  leave(message.from);
  if (request.request != 0) say(message.from, bus::Done{.request = request.request});
}

Member& Room::join(const bus::Message& message) {
  leave(message.from);
  Member& member = subscribers_.add(message);
  member.verdict = write_verdict(message.identity, message.token.get());
  watch_the_clock();
  return member;
}

void Room::leave(const bus::Address& session) {
  const Member* const member = subscribers_.find(session);
  if (member == nullptr) return;
  parked_ -= member->parked.size();
  const MemberId id = member->id;
  subscribers_.remove(*member);
  if (handlers_.erase(id) != 0) give_up_questions(id);
  const std::vector<crdt::PresenceState> gone = presence_.leave(session, ports_.clock.now());
  if (gone.empty()) return;
  subscribers_.relay(session, bus::Presence{.awareness = share(crdt::encode_presence(gone))});
}

void Room::flow(const bus::Message& message, const bus::Flow& request) {
  Member* member = subscribers_.find(message.from);
  if (member == nullptr) return;
  if (request.congested) {
    member->congested = true;
    member->catching_up = false;
  } else if (member->congested) {
    catch_up(*member);
  }
}

// ---- what is relayed and never stored -----------------------------------------------------------

void Room::presence(const bus::Message& message, const bus::Presence& frame) {
  const Member* const member = subscribers_.find(message.from);
  if (member == nullptr) return;
  // A frame without content is a Yjs client's query.
  if (!frame.awareness) return member->congested ? void() : send_presence(*member);
  const Result<std::vector<crdt::PresenceState>> states = crdt::decode_presence(*frame.awareness);
  if (!states.ok()) return refuse(message, states.error());
  using Returning = Presence::Returning;
  const Returning returning = !member->plain        ? Returning::kNo
                              : member->had_content ? Returning::kLikely
                                                    : Returning::kIfKnown;
  const Presence::Received received =
      presence_.receive(message.from, message.identity, *states, ports_.clock.now(), returning);
  if (!received.changed.empty())
    subscribers_.relay(received.raised ? bus::Address() : message.from,
                       bus::Presence{.awareness = share(crdt::encode_presence(received.changed))});
  if (received.over_limit)
    refuse(message,
           Error(Code::kTooLarge, "presence: a state was left out because this connection or " +
                                      url() + " holds too many, or too large ones"));
}

void Room::event(const bus::Message& message, const bus::Event& event) {
  const bool subscribed = subscribers_.find(message.from) != nullptr;
  if (subscribed) {
    // Behind what its sender wrote before: "I changed it, look".
    log_.outputs().push(ActionOutput{
        [this, sender = message.from,
         heard = bus::Event{.name = event.name, .value = event.value, .by = message.identity}] {
          subscribers_.relay(sender, heard);
        }});
  }
  if (event.request == 0) return;
  if (!subscribed) return refuse(message, unsubscribed(url()));
  say(message.from, bus::Done{.request = event.request});
}

// ---- questions ----------------------------------------------------------------------------------

void Room::read(const bus::Message& message, const bus::Read& request) {
  Result<Value> value = read_value(*state_.doc, request);
  if (!value.ok()) return refuse(message, value.error());
  say(message.from,
      bus::ValueReply{
          .request = request.request, .value = std::move(*value), .version = version_of(state_)});
}

void Room::describe(const bus::Message& message, const bus::Describe& request) {
  say(message.from, bus::ValueReply{.request = request.request,
                                    .value = description(message.identity),
                                    .version = version_of(state_)});
}

Value Room::description(const std::string& identity) {
  const Head& head = state_.head;
  // Encoding takes long for a large object, and who asks again and again must not hold up others.
  if (measured_at_ != position()) measured_bytes_ = state_.doc->encode_state_as_update_v1().size();
  measured_at_ = position();
  Value::Object clocks;
  const crdt::StateVector state_vector = state_.doc->state_vector();
  for (const auto& [client, clock] : state_vector.clocks())
    clocks.emplace_back(std::to_string(client), clock);
  Value::Array invited;
  for (const Invited& one : head.all_invited()) invited.emplace_back(one.identity);
  Value::Array declined;
  for (const Declined& one : head.declined)
    if (one.to == identity)
      declined.push_back(
          Value::object({{"by", one.by}, {"what", one.what}, {"reason", one.reason}}));
  const bool offered = head.is_on_offer(ports_.clock.wall_ms());
  Value out = Value::object({{"url", head.url},
                             {"owner", head.owner},
                             {"access", head.rules.print()},
                             {"parent", head.parent ? Value(head.parent->url) : Value()},
                             {"epoch", head.epoch},
                             {"incarnation", head.incarnation},
                             {"seq", state_.seq},
                             {"durable", head.durable},
                             {"schema", head.schema},
                             {"created_ms", head.created_ms},
                             {"invited", std::move(invited)},
                             {"offered_to", offered ? Value(head.offered->to) : Value()},
                             {"declined", std::move(declined)},
                             {"subscribers", subscribers_.size()},
                             {"bytes", measured_bytes_},
                             {"state_vector", std::move(clocks)},
                             {"roots", describe_roots(*state_.doc)}});
  const access::Warnings warnings = access::warnings_of(head.rules, ports_.policy);
  if (!warnings.empty()) out.set("warnings", Value::Array(warnings.begin(), warnings.end()));
  return out;
}

// ---- the end -----------------------------------------------------------------------------------

void Room::remove(const bus::Message& message, const bus::Delete& request) {
  life_ = Life::kDeleted;
  state_.head.deleted_ms = ports_.clock.wall_ms();
  const crdt::StateVector written = state_.doc->state_vector();
  for (const auto& [client, clock] : written.clocks())
    if (state_.head.buried.size() < kBuriedClients) state_.head.buried.set(client, clock);
  log_head(message.identity);
  say(message.from, bus::Done{.request = request.request});
  log_.outputs().push(ActionOutput{[this] {
    end_members(bus::Deleted{.url = url()});
    if (state_.head.durable) log_.drop_content();
    events_.on_deleted(*this);
  }});
}

// ---- unloading ----------------------------------------------------------------------------------

bool Room::idle() const {
  return subscribers_.empty() && log_.outputs().settled() && !log_.folding() &&
         life_ == Life::kOpen;
}

void Room::close(std::function<void()> done) {
  SYNCLINE_CHECK(!on_closed_, "a room is closed once");
  const Turn turn(*this);
  if (life_ == Life::kOpen) life_ = Life::kClosing;
  on_closed_ = std::move(done);
  log_.outputs().push(ActionOutput{[this] {
    end_members(bus::Unsubscribed{.code = Code::kUnavailable, .reason = "shutdown"});
    if (auto closed = std::exchange(on_closed_, nullptr)) closed();
  }});
}

}  // namespace syncline::room

// Requests to a room: subscriptions, presence, reads, the end.
#include "room/room.hpp"

#include <algorithm>

#include "access/warnings.hpp"
#include "base/log.hpp"
#include "bus/address.hpp"
#include "crdt/rewrite.hpp"
#include "room/edits.hpp"
#include "room/history/history.hpp"
#include "room/precondition.hpp"
#include "room/subdocuments.hpp"
#include "room/tuning.hpp"

namespace syncline::room {
namespace {

/// Whether handling `message` may read the document's structs outside of with_document().
bool needs_structs(const bus::Message& message) {
  if (message.precondition) return true;
  // A Yjs client that has nothing answers sync step 1 with an empty update.
  if (const auto* update = std::get_if<bus::Update>(&message.body))
    return update->update && update->update->size() > 2;
  return std::holds_alternative<bus::SetAccess>(message.body) ||
         std::holds_alternative<bus::Compact>(message.body) ||
         std::holds_alternative<bus::Invite>(message.body) ||
         std::holds_alternative<bus::Kick>(message.body) ||
         std::holds_alternative<bus::Transfer>(message.body);
}

/// Whether handling `message` may add a version or read one.
bool concerns_history(const bus::Message& message) {
  return needs_structs(message) || std::holds_alternative<bus::Edit>(message.body) ||
         std::holds_alternative<bus::History>(message.body);
}

std::size_t payload_bytes(const bus::Body& body) {
  if (const auto* update = std::get_if<bus::Update>(&body); update != nullptr && update->update)
    return update->update->size();
  if (const auto* frame = std::get_if<bus::Presence>(&body); frame != nullptr && frame->awareness)
    return frame->awareness->size();
  return 0;
}

}  // namespace

Error unsubscribed(const std::string& url) {
  return {Code::kUnavailable, "unsubscribed",
          "this session is not subscribed to " + url + ": subscribe again"};
}

Error outdated_copy(const std::string& url, Code code) {
  return {code, bus::kCompacted,
          "this copy is from before " + url + " was compacted, and would duplicate its content"};
}

Room::Room(Ports ports, RoomEvents& events, ObjectState state)
    : ports_(ports),
      events_(events),
      state_(std::move(state)),
      log_(ports_, state_, *this),
      subscribers_(state_),
      gate_(state_.head, log_.outputs(), ports.clock, ports.counters, ports.policy),
      public_(state_.head.is_public()) {
  if (state_.snapshot_bytes == 0) return;
  const crdt::StateVector stored = state_.doc->state_vector();
  for (const auto& [client, clock] : stored.clocks())
    unread_units_ = std::min<std::uint64_t>(unread_units_ + clock, encoding::kMaxSafeInteger);
}

Room::~Room() {
  if (nearly_full_) --ports_.counters.objects_nearly_full;
  if (ports_.workers == nullptr || jobs_.running() || !is_large()) return;
  // Freeing a large document takes long too.
  state_.guard.reset();
  ports_.workers->run(ports_.executor, [doc = std::shared_ptr(std::move(state_.doc))] {}, {})
      .release();
}

void Room::receive(bus::Message message) {
  const Turn turn(*this);
  if (jobs_.free()) return process(std::move(message), false);
  const std::size_t bytes = payload_bytes(message.body);
  jobs_.defer([this, waiting = std::move(message)]() mutable { process(std::move(waiting), true); },
              bytes);
}

void Room::process(bus::Message message, bool deferred) {
  if (life_ == Life::kReplaced) return subscribers_.send(std::move(message));
  // It is for whatever takes this object's place once its end is stored.
  if (life_ == Life::kDeleted && std::holds_alternative<bus::Create>(message.body))
    return log_.outputs().push(std::move(message));
  if (state_.placeholder && !state_.stored) {
    if (!message.plain) return answer_as_missing(std::move(message));
    state_.placeholder = access::role_on(message.token.get(), url()) < access::Role::kWriter;
  }
  if (deferred || !log_.outputs().stored())
    if (const Result<void> passed = gate_.ask(message); !passed.ok())
      return refuse(message, passed.error(), gate_.rule(message));
  if (life_ == Life::kOpen || std::holds_alternative<bus::Unsubscribe>(message.body))
    return dispatch(message);
  refuse(message, ended());
}

Error Room::ended() const {
  if (life_ == Life::kDeleted) return {Code::kGone, url() + " was deleted"};
  if (life_ == Life::kFailed)
    return {Code::kUnavailable, "storage", url() + " could not be stored; try again"};
  return {Code::kUnavailable, "shutdown", "the hub is shutting down"};
}

void Room::answer_as_missing(bus::Message message) {
  if (!std::holds_alternative<bus::Create>(message.body)) {
    if (bus::request_of(message.body) != 0) refuse(message, missing(url()));
    return;
  }
  // The readers reconnect, and are then judged by the new object's rules.
  end_members(bus::Unsubscribed{.code = Code::kUnavailable, .reason = "created"});
  life_ = Life::kReplaced;
  events_.on_replaced(*this);
  subscribers_.send(std::move(message));
}

void Room::dispatch(const bus::Message& message) {
  if (unread_units_ > 0 && needs_structs(message)) return materialize(message);
  if (!history_switched_ && concerns_history(message)) {
    history_switched_ = switch_history();
    if (!history_switched_) return start_history(message);
  }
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
        else if constexpr (std::is_same_v<M, bus::Inspect>)
          inspect(message, body);
        else if constexpr (std::is_same_v<M, bus::Edit>)
          edit(message, body);
        else if constexpr (std::is_same_v<M, bus::History>)
          ask_history(message, body);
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
        else if constexpr (std::is_same_v<M, bus::Compact>)
          compact(message, body);
        else if constexpr (std::is_same_v<M, bus::IdMapRequest>)
          id_map(message, body);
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
  access::log_warnings(url(), state_.head.rules, ports_.policy);
  struct FirstState {
    Bytes update;
    std::vector<std::string> subdocuments;
  };
  const auto apply_initial = [this, decoded = std::make_shared<std::optional<crdt::Update>>(
                                        std::move(initial))](const bus::Message& request) {
    FirstState first;
    if (!*decoded) return first;
    first.subdocuments = rooms_of_subdocuments(**decoded, url(), request.token.get());
    // No client id gets a holder: an imported state was written by others, who may go on.
    state_.authorship.record(**decoded, {}, request.identity);
    first.update = state_.doc->apply(std::move(**decoded), {}, crdt::Relay::kYes).update;
    // judge_creation() has checked it against the schema.
    if (state_.guard) state_.guard->watch(*state_.doc);
    return first;
  };
  const bool large = std::get<bus::Create>(message.body).state.size() >= ports_.offload_bytes;
  with_document(large, message, apply_initial,
                [this](const bus::Message& request, FirstState first) {
                  history_switched_ = switch_history();
                  // The creation is a version even if the object starts empty.
                  if (first.update.empty() && log_.recording())
                    first.update = crdt::encode_update_v1({});
                  if (first.update.empty()) {
                    log_head(request.identity);
                  } else {
                    share_rights(first.subdocuments, {request.identity, request.token});
                    log_update(std::move(first.update), request.identity, 0);
                    log_.outputs().push(ChangeOutput{.seq = state_.seq});
                  }
                  answer_created(request);
                  for (const Invited& invited : state_.head.invited)
                    announce(invited.identity, bus::Invitation{.url = url(), .from = invited.from});
                });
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
  // The creator's copy has the first IDs, even if it repeats its request after a compaction.
  const bus::Position created =
      state_.head.is_compacted() ? bus::Position{state_.head.origin().incarnation, 0} : position();
  say(message.from, bus::Created{.request = bus::request_of(message.body),
                                 .epoch = state_.head.epoch,
                                 .access = state_.head.rules.print(),
                                 .owner = state_.head.owner,
                                 .position = created});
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
  const auto is_retired = [this](const auto& of) { return state_.is_retired(of.first); };
  if (message.plain && std::ranges::any_of(theirs.clocks(), is_retired))
    return refuse(message, outdated_copy(url(), Code::kGone));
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
                       since->seq <= state_.seq && state_.tail.covers(since->seq) &&
                       (since->seq > head.base_seq || !head.is_compacted());
  answer.complete = current || resumes;
  const bool had_content = !theirs.empty();
  if (current) return answer_subscribed(message, std::move(answer), had_content);
  const bool encoded = !resumes && !had_content && encoded_.is_current(state_);
  with_document(
      !encoded && is_large(), message,
      [this, theirs = std::move(theirs),
       after = resumes ? std::optional(since->seq)
                       : std::nullopt](const bus::Message&) -> std::vector<bus::Part> {
        if (!after && theirs.empty()) return {{{}, encoded_.get(state_)}};
        if (!after) return {{{}, share(state_.doc->encode_state_as_update_v1(theirs))}};
        std::vector<bus::Part> parts = state_.tail.parts(*after, state_.seq);
        for (bus::Part& part : parts)
          part.update = without_deleted(std::move(part.update), *state_.doc);
        return parts;
      },
      [this, answer = std::move(answer), had_content](const bus::Message& asked,
                                                      std::vector<bus::Part> parts) mutable {
        keep_encoded_state();
        answer.missing = std::move(parts);
        answer_subscribed(asked, std::move(answer), had_content);
      });
}

void Room::answer_subscribed(const bus::Message& message, bus::Subscribed answer,
                             bool had_content) {
  const Head& head = state_.head;
  const auto& request = std::get<bus::Subscribe>(message.body);
  if (const Invited* invited = head.find_invited(message.identity);
      invited != nullptr && invited->pending && request.live) {
    std::ranges::find(state_.head.invited, message.identity, &Invited::identity)->pending = false;
    log_head(message.identity);
    announce_over(message.identity, bus::Invitation{.url = url()});
  }
  if (!request.live) return say(message.from, std::move(answer));
  Member& member = join(message);
  member.had_content = had_content;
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
  if (!presence_.made()) return;
  std::vector<crdt::PresenceState> removed = presence_.make().leave(session, ports_.clock.now());
  if (log_.replicated()) ports_.replicator->on_presence(url(), removed);
  relay_presence(session, std::move(removed));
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
  Presence::Received received = presence_.make().receive(message.from, message.identity, *states,
                                                         ports_.clock.now(), returning);
  if (log_.replicated()) ports_.replicator->on_presence(url(), received.changed);
  relay_presence(received.raised ? bus::Address() : message.from, std::move(received.changed));
  if (received.over_limit)
    refuse(message,
           Error(Code::kTooLarge, "presence: a state was left out because this connection or " +
                                      url() + " holds too many, or too large ones"));
}

void Room::relay_presence(const bus::Address& sender, std::vector<crdt::PresenceState> changed) {
  if (changed.empty()) return;
  if (!presence_batch_) {
    presence_batch_ = std::make_unique<PresenceBatch>();
    // The task runs after the input that is ready now, so an idle hub adds no delay.
    ports_.executor.post([weak = weak_from_this()] {
      const auto self = weak.lock();
      if (!self) return;
      const Turn turn(*self);
      self->flush_presence();
    });
  }
  presence_batch_->add(sender, std::move(changed));
  if (presence_batch_->full()) flush_presence();
}

void Room::flush_presence() {
  if (const auto batch = std::move(presence_batch_))
    subscribers_.relay(batch->sender(),
                       bus::Presence{.awareness = share(crdt::encode_presence(batch->states()))});
}

void Room::event(const bus::Message& message, const bus::Event& event) {
  const bool subscribed = subscribers_.find(message.from) != nullptr;
  if (subscribed) {
    // Behind what its sender wrote before: "I changed it, look".
    log_.outputs().push(ActionOutput{
        [this, sender = message.from,
         heard = bus::Event{.name = event.name, .value = event.value, .by = message.identity}] {
          flush_presence();
          subscribers_.relay(sender, heard);
          if (log_.replicated()) ports_.replicator->on_event(url(), heard);
        }});
  }
  if (event.request == 0) return;
  if (!subscribed) return refuse(message, unsubscribed(url()));
  say(message.from, bus::Done{.request = event.request});
}

// ---- questions ----------------------------------------------------------------------------------

void Room::read(const bus::Message& message, const bus::Read& request) {
  with_document(
      is_large(), message,
      [this](const bus::Message& asked) {
        return read_reply(*state_.doc, std::get<bus::Read>(asked.body));
      },
      [this, id = request.request](const bus::Message& asked, Result<Value> value) {
        if (!value.ok()) return refuse(asked, value.error());
        say(asked.from,
            bus::ValueReply{
                .request = id, .value = std::move(*value), .version = version_of(state_)});
      });
}

void Room::describe(const bus::Message& message, const bus::Describe& request) {
  with_document(
      is_large(), message,
      [this](const bus::Message&) {
        return Extent{.bytes = encoded_.get(state_)->size(),
                      .content_bytes = crdt::usage_of(*state_.doc).content_bytes,
                      .roots = describe_roots(*state_.doc)};
      },
      [this, id = request.request](const bus::Message& asked, Extent extent) {
        keep_encoded_state();
        say(asked.from, bus::ValueReply{.request = id,
                                        .value = description(asked.identity, std::move(extent)),
                                        .version = version_of(state_)});
      });
}

Value Room::description(const std::string& identity, Extent extent) const {
  const Head& head = state_.head;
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
                             {"bytes", extent.bytes},
                             {"content_bytes", std::min(extent.content_bytes, extent.bytes)},
                             {"auto_compact", head.auto_compact},
                             {"history", has_history()},
                             {"state_vector", std::move(clocks)},
                             {"roots", std::move(extent.roots)}});
  const access::Warnings warnings = access::warnings_of(head.rules, ports_.policy);
  if (!warnings.empty()) out.set("warnings", Value::Array(warnings.begin(), warnings.end()));
  return out;
}

// ---- the end -----------------------------------------------------------------------------------

void Room::remove(const bus::Message& message, const bus::Delete& request) {
  life_ = Life::kDeleted;
  state_.head.deleted_ms = ports_.clock.wall_ms();
  state_.head.bury(state_.doc->state_vector(), state_.compactions.retired_runs());
  if (state_.stored) log_.record_event(EventKind::kDeleted, message.identity);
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
  return subscribers_.empty() && log_.outputs().settled() && !log_.folding() && jobs_.free() &&
         life_ == Life::kOpen && (!history_ || history_->idle());
}

void Room::close(std::function<void()> done) {
  when_free([this, done = std::move(done)] {
    SYNCLINE_CHECK(!on_closed_, "a room is closed once");
    if (life_ == Life::kOpen) life_ = Life::kClosing;
    on_closed_ = done;
    log_.outputs().push(ActionOutput{[this] {
      end_members(bus::Unsubscribed{.code = Code::kUnavailable, .reason = "shutdown"});
      if (auto closed = std::exchange(on_closed_, nullptr)) closed();
    }});
  });
}

}  // namespace syncline::room

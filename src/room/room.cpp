// How a room dispatches requests, and how sessions subscribe to it.
#include "room/room.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "access/warnings.hpp"
#include "bus/app_version.hpp"
#include "room/deletion_request.hpp"
#include "room/lists/list_entry.hpp"
#include "room/lists/query_row.hpp"
#include "room/protected_marks.hpp"
#include "room/write/precondition.hpp"

namespace syncline::room {
namespace {

/// Whether handling `message` may read the document's structs outside of a job.
bool needs_structs(const bus::Message& message) {
  if (message.precondition) return true;
  // A Yjs client that has nothing answers sync step 1 with an empty update.
  if (const auto* update = std::get_if<bus::Update>(&message.body))
    return update->update && update->update->size() > 2;
  return std::holds_alternative<bus::SetAccess>(message.body) ||
         std::holds_alternative<bus::SetSchema>(message.body) ||
         std::holds_alternative<bus::Compact>(message.body) ||
         std::holds_alternative<bus::Invite>(message.body) ||
         std::holds_alternative<bus::SetMember>(message.body) ||
         std::holds_alternative<bus::Kick>(message.body) ||
         std::holds_alternative<bus::Transfer>(message.body);
}

/// Whether handling `message` may read the structs at all. Deleting and leaving never do.
bool may_wake(const bus::Message& message) {
  if (const auto* subscribe = std::get_if<bus::Subscribe>(&message.body))
    return subscribe->state_vector.size() > 1 || !subscribe->only.is_null();
  return needs_structs(message) || std::holds_alternative<bus::Read>(message.body) ||
         std::holds_alternative<bus::Edit>(message.body) ||
         std::holds_alternative<bus::Describe>(message.body) ||
         std::holds_alternative<bus::Inspect>(message.body) ||
         std::holds_alternative<bus::History>(message.body);
}

/// Whether handling `message` may add a version or read one.
bool concerns_history(const bus::Message& message) {
  return needs_structs(message) || std::holds_alternative<bus::Edit>(message.body) ||
         std::holds_alternative<bus::History>(message.body);
}

template <typename M>
concept ChangesPeople = requires(stored::Head& head, const Requester& by, const M& request) {
  change_people(head, by, request);
};

std::size_t payload_bytes(const bus::Body& body) {
  if (const auto* update = std::get_if<bus::Update>(&body); update != nullptr && update->update)
    return update->update->size();
  if (const auto* frame = std::get_if<bus::Presence>(&body); frame != nullptr && frame->awareness)
    return frame->awareness->size();
  if (const auto* file = std::get_if<bus::File>(&body); file != nullptr && file->bytes)
    return file->bytes->size();
  return 0;
}

}  // namespace

Room::Room(Ports ports, RoomEvents& events, stored::ObjectState state)
    : ports_(ports),
      events_(events),
      state_(std::move(state)),
      log_(ports_, state_, *this),
      subscribers_(state_),
      gate_(state_.head, log_.outputs(), ports.clock, ports.counters, ports.policy),
      writes_(services_, presence_,
              [this](const auto& urls, const Namer& by) { share_rights(urls, by); }),
      schema_changes_(services_, writes_,
                      {std::bind_front(&Room::end_subscription, this),
                       std::bind_front(&Room::rights_changed, this)}),
      public_(state_.head.is_public()) {
  state_.set_tenant(ports_.tenant_of(url()));
}

Room::~Room() {
  if (ports_.workers == nullptr || jobs_.running() || !jobs_.is_large()) return;
  // Other work is waiting for this memory.
  if (ports_.memory != nullptr && ports_.memory->is_evicting()) return;
  // Freeing a large document takes long too.
  state_.guard.reset();
  ports_.workers->run(ports_.executor, [doc = std::shared_ptr(std::move(state_.doc))] {}, {})
      .release();
}

void Room::receive(bus::Message&& message) {
  const Turn turn(*this);
  if (jobs_.free()) return process(std::move(message), false);
  const std::size_t bytes = payload_bytes(message.body);
  jobs_.defer([this, waiting = std::move(message)]() mutable { process(std::move(waiting), true); },
              bytes);
}

void Room::process(bus::Message&& message, bool deferred) {
  if (life_ == Life::kReplaced) return subscribers_.send(std::move(message));
  // It is for the object's next room, once fail() has ended this one.
  if (life_ == Life::kFailed && is_deletion_request(message))
    return log_.outputs().stored() ? subscribers_.send(std::move(message))
                                   : log_.outputs().push(std::move(message));
  // It is for whatever takes this object's place once its end is stored.
  if (life_ == Life::kDeleted && std::holds_alternative<bus::Create>(message.body))
    return log_.outputs().push(std::move(message));
  const bool is_unwritten = state_.head.owner.empty() && !state_.stored;
  if (is_unwritten && std::holds_alternative<bus::Create>(message.body))
    return give_way(std::move(message));
  if (state_.placeholder && !state_.stored && !message.plain) {
    if (bus::request_of(message.body) != 0) services_.refuse(message, missing(url()));
    return;
  }
  if (deferred || !log_.outputs().stored())
    if (const Result<void> passed = gate_.ask(message); !passed.ok())
      return services_.refuse(message, passed.error(), gate_.rule(message));
  if (life_ == Life::kOpen || std::holds_alternative<bus::Unsubscribe>(message.body))
    return dispatch(message);
  services_.refuse(message, services_.ended());
}

void Room::give_way(bus::Message message) {
  // The members reconnect, and are then judged by the new object's rules.
  end_members(bus::Unsubscribed{.code = Code::kUnavailable, .reason = "created"});
  life_ = Life::kReplaced;
  events_.on_replaced(*this);
  subscribers_.send(std::move(message));
}

void Room::dispatch(const bus::Message& message) {
  if (jobs_.is_unread() && (may_wake(message) || gate_.reads_data(message)) &&
      !state_.memory->wake(*state_.doc))
    return wake_after_eviction(message);
  if (jobs_.is_unread() && (needs_structs(message) || gate_.reads_data(message)))
    return materialize(message);
  if (concerns_history(message) && !history_.follow_configuration())
    return history_.record_baseline(message, [this](const auto& waiting) { dispatch(waiting); });
  if (message.precondition) {
    const bool reads = gate_.may(access::Action::kRead, message.identity, message.token.get());
    const auto sight = gate_.sight(message.identity, message.token.get());
    if (const Result<void> held = check_precondition(message, state_, reads, sight.get());
        !held.ok())
      return services_.refuse(message, held.error());
  }
  if (const Result<void> fits = writes_.tenant_space().check_request(message.body); !fits.ok())
    return services_.refuse(message, fits.error());
  const auto* const event = std::get_if<bus::Event>(&message.body);
  const auto* const edit = std::get_if<bus::Edit>(&message.body);
  // These two stand for a short subscription.
  if ((event != nullptr && event->standalone) || (edit != nullptr && edit->import))
    accept_invitation(message.identity);
  std::visit(
      [&](const auto& body) {
        using M = std::decay_t<decltype(body)>;
        if constexpr (std::is_same_v<M, bus::Subscribe>)
          subscribe(message, body);
        else if constexpr (std::is_same_v<M, bus::Unsubscribe>)
          unsubscribe(message, body);
        else if constexpr (std::is_same_v<M, bus::Update>)
          writes_.update(message, body);
        else if constexpr (std::is_same_v<M, bus::Edit>)
          writes_.edit(message, body);
        else if constexpr (std::is_same_v<M, bus::SetSchema>)
          schema_changes_.receive(message, body);
        else if constexpr (std::is_same_v<M, bus::Presence> || std::is_same_v<M, bus::Event>)
          presence_.receive(message, body);
        else if constexpr (std::is_same_v<M, bus::Read>)
          reads_.read(message);
        else if constexpr (std::is_same_v<M, bus::Describe>)
          reads_.describe(message, history_.is_configured(), files_);
        else if constexpr (std::is_same_v<M, bus::Inspect>)
          body.op == kQueryRowOp ? answer_query_row(services_, list_notices_, message)
                                 : reads_.inspect(message, body, presence_.states());
        else if constexpr (std::is_same_v<M, bus::IdMapRequest>)
          reads_.id_map(message, body);
        else if constexpr (std::is_same_v<M, bus::History>)
          history_.ask(message, body);
        else if constexpr (std::is_same_v<M, bus::File>)
          files_.receive(message);
        else if constexpr (std::is_same_v<M, bus::Maintain>)
          events_.on_maintenance(services_, message);
        else if constexpr (std::is_same_v<M, bus::SetAccess>)
          set_access(message, body);
        else if constexpr (ChangesPeople<M>)
          finish_change(
              message,
              change_people(state_.head, {message.identity, ports_.clock.wall_ms(), ports_.policy},
                            body));
        else if constexpr (std::is_same_v<M, bus::HandleActions>)
          calls_.handle(message, body);
        else if constexpr (std::is_same_v<M, bus::Execute>)
          calls_.execute(message, body);
        else if constexpr (std::is_same_v<M, bus::Answer>) {
          if (const auto granted = calls_.answer(message, body)) admit(*granted);
        } else if constexpr (std::is_same_v<M, bus::Delete>)
          remove(message, body);
        else if constexpr (std::is_same_v<M, bus::Compact>)
          compact(message, body);
        else if constexpr (std::is_same_v<M, bus::Create>)
          create_again(message, body);
        else if constexpr (std::is_same_v<M, bus::Flow>)
          flow(message, body);
        else if constexpr (std::is_same_v<M, bus::Hello>)
          renew_token(message);
        else if constexpr (std::is_same_v<M, bus::Lacks>)
          services_.send(message.from,
                         bus::Lacks{.state_vector = state_.doc->state_vector().encode()});
        else
          SYNCLINE_CHECK(false, "the gate lets only messages to rooms pass");
      },
      message.body);
}

void Room::wake_after_eviction(const bus::Message& message) {
  jobs_.expect(std::numeric_limits<std::uint64_t>::max());
  jobs_.run(
      true, message, [this](const bus::Message&) { return state_.memory->wake(*state_.doc); },
      [this](const bus::Message& waiting, bool fits) {
        fits ? dispatch(waiting) : writes_.reject(waiting, state_.memory->refuse());
      });
}

void Room::materialize(const bus::Message& message) {
  // Measuring saves the first write from doing so.
  jobs_.run(
      jobs_.is_large(), message, [this](const bus::Message&) { return writes_.measure(); },
      [this](const bus::Message& waiting, bool /*has_room*/) {
        jobs_.mark_read();
        dispatch(waiting);
      });
}

// ---- subscriptions ------------------------------------------------------------------------------

void Room::create(const bus::Message& message, std::optional<crdt::Update> initial) {
  const Turn turn(*this);
  access::log_warnings(url(), state_.head.rules, ports_.policy);
  // A new object needs no baseline.
  history_.follow_configuration();
  writes_.create(message, std::move(initial), [this](const bus::Message& request) {
    list_notices_.entry_changed();
    if (!jobs_.is_large()) access::log_data_warnings(url(), state_.head.rules, *state_.doc);
    answer_created(request);
    for (const stored::Invited& invited : state_.head.invited)
      if (!access::is_group(invited.identity))
        announce({invited.identity, bus::Invitation{.url = url(), .from = invited.from}});
  });
}

void Room::create_again(const bus::Message& message, const bus::Create& request) {
  const stored::Head& head = state_.head;
  // Whoever made it may have given it away since, and is among the invited then.
  const access::Subject caller = head.subject(message.identity, message.token.get(), ports_.policy);
  const bool repeated =
      !head.nonce.empty() && request.nonce == head.nonce && (caller.owner || caller.invited) &&
      gate_.may(access::Action::kSubscribe, message.identity, message.token.get());
  const Result<void> allowed =
      repeated ? bus::check_app_version(message.app_version, head.min_app_version, url())
               : Error(Code::kConflict, "exists", "there is an object at " + url() + " already");
  allowed.ok() ? answer_created(message) : services_.refuse(message, allowed.error());
}

void Room::answer_created(const bus::Message& message) {
  // The creator's copy has the first IDs, even if it repeats its request after a compaction.
  const bus::Position created =
      state_.head.is_compacted() ? bus::Position{state_.head.origin().incarnation, 0} : position();
  services_.send(message.from, bus::Created{.request = bus::request_of(message.body),
                                            .epoch = state_.head.epoch,
                                            .access = state_.head.rules.print(),
                                            .owner = state_.head.owner,
                                            .position = created});
  if (!gate_.may(access::Action::kSubscribe, message.identity, message.token.get()))
    return join_write_only(message);
  const Member& member = join(message);
  // The creator has the whole first state, which the rules may not let it keep.
  if (end_if_view_changed(member)) return;
  // A creator assumes that a preset lets it write everything, but the hub's rules may not.
  const stored::Head& head = state_.head;
  if (member.verdict.verdict == access::Verdict::kByPath && head.rules.print().is_string())
    services_.send(message.from, bus::Changed{.epoch = head.epoch,
                                              .owner = head.owner,
                                              .access = head.rules.print(),
                                              .may_write = "paths"});
  activate(member.id);
}

void Room::subscribe(const bus::Message& message, const bus::Subscribe& request) {
  if (const Result<void> judged = gate_.judge(message); !judged.ok())
    return calls_.request_join(message, judged.error());
  const stored::Head& head = state_.head;
  if (const Result<void> recent =
          bus::check_app_version(message.app_version, head.min_app_version, url());
      request.live && !recent.ok())
    return services_.refuse(message, recent.error());
  crdt::StateVector theirs;
  if (!request.state_vector.empty()) {
    Result<crdt::StateVector> decoded = crdt::StateVector::decode(request.state_vector);
    if (!decoded.ok()) return services_.refuse(message, decoded.error());
    theirs = std::move(*decoded);
  }
  const auto is_retired = [this](const auto& of) { return state_.is_retired(of.first, of.second); };
  if (message.plain && std::ranges::any_of(theirs.clocks(), is_retired))
    return services_.refuse(message, outdated_copy(url(), Code::kGone));
  if (const Result<void> fits = check_protected_marks(theirs, state_); message.plain && !fits.ok())
    return services_.refuse(message, fits.error());
  if (access::role_on(message.token.get(), url()) >= access::Role::kWriter)
    state_.placeholder = false;
  Result<std::shared_ptr<const access::Sight>> found = reads_.sight_of_subscriber(message, theirs);
  if (!found.ok()) return services_.refuse(message, found.error());
  const std::shared_ptr<const access::Sight> sight = *std::move(found);
  crdt::StateVector clocks = state_.doc->state_vector();
  if (sight) clocks.set(sight->mark(), access::kViewMarkUnits);
  bus::Subscribed answer{.request = request.request,
                         .access = head.rules.print(),
                         .owner = head.owner,
                         .epoch = head.epoch,
                         .position = position(),
                         .state_vector = clocks.encode(),
                         .durable = head.durable,
                         .schema = head.schema};
  if (sight) answer.read_paths = sight->read_paths();
  answer.may_write =
      access::name(gate_.write_verdict(message.identity, message.token.get()).verdict);

  // Only the mark in its state vector shows that a position is that of the same view.
  const std::optional<bus::Position> since = sight && theirs.empty() ? std::nullopt : request.since;
  const bool current = since && since->incarnation == head.incarnation && since->seq == state_.seq;
  const bool resumes = since && since->incarnation == head.incarnation &&
                       since->seq <= state_.seq && state_.tail.covers(since->seq) &&
                       (since->seq > head.base_seq || !head.is_compacted());
  answer.complete = current || resumes;
  const bool had_content = !theirs.empty();
  if (current) return answer_subscribed(message, std::move(answer), had_content, sight);
  const bool is_whole = !resumes && !had_content;
  jobs_.run(
      is_whole && !sight ? reads_.is_whole_state_costly() : jobs_.is_large(), message,
      [this, sight, theirs = std::move(theirs),
       seq = resumes ? std::optional(since->seq) : std::nullopt](const bus::Message&) {
        return reads_.missing(theirs, seq, sight.get());
      },
      [this, answer = std::move(answer), had_content, sight](const bus::Message& asked,
                                                             std::vector<bus::Part> parts) mutable {
        reads_.keep_whole_state();
        answer.missing = std::move(parts);
        answer_subscribed(asked, std::move(answer), had_content, sight);
      });
}

void Room::accept_invitation(const std::string& identity) {
  const stored::Invited* const invited = state_.head.invited.find(identity);
  if (invited == nullptr || !invited->pending) return;
  state_.head.invited.set({identity, invited->from, false, invited->role});
  services_.log_head(identity);
  announce({identity, bus::Invitation{.url = url()}, true});
}

void Room::answer_subscribed(const bus::Message& message, bus::Subscribed answer, bool had_content,
                             std::shared_ptr<const access::Sight> sight) {
  const auto& request = std::get<bus::Subscribe>(message.body);
  if (!request.live) return services_.send(message.from, std::move(answer));
  accept_invitation(message.identity);
  Member& member = join(message);
  member.had_content = had_content;
  member.sight = views_.share(std::move(sight));
  if (message.plain && had_content) {
    crdt::StateVector theirs = crdt::StateVector::decode(request.state_vector).value();
    if (stored::Templates::is_candidate(theirs))
      member.arrived_with = std::make_shared<const crdt::StateVector>(std::move(theirs));
  }
  services_.send(message.from, std::move(answer));
  activate(member.id);
}

void Room::unsubscribe(const bus::Message& message, const bus::Unsubscribe& request) {
  leave(message.from);
  if (request.request != 0) services_.send(message.from, bus::Done{.request = request.request});
}

Member& Room::join(const bus::Message& message) {
  leave(message.from);
  Member& member = subscribers_.add(message);
  member.verdict = gate_.write_verdict(message.identity, message.token.get());
  watch_the_clock();
  return member;
}

void Room::join_write_only(const bus::Message& message) {
  Member& creator = join(message);
  creator.sight = views_.share(gate_.sight(message.identity, message.token.get()));
  creator.write_only = true;
  // Its acknowledgements name only this position, so they do not count the changes of others.
  creator.position = creator.told = state_.seq;
  gate_.pass_updates_of(message.from);
}

void Room::activate(stored::MemberId id) {
  log_.outputs().push(ActionOutput{[this, id, position = state_.seq] {
    Member* const member = subscribers_.find(id);
    if (member == nullptr) return;
    Subscribers::activate(*member, position);
    presence_.send_to(*member);
  }});
}

void Room::leave(const bus::Address& session) {
  Member* const member = subscribers_.find(session);
  if (member == nullptr) return;
  if (member->write_only) gate_.pass_updates_of({});
  writes_.drop_pending(*member);
  const stored::MemberId id = member->id;
  subscribers_.remove(*member);
  calls_.remove_handler(id);
  presence_.remove(session);
}

void Room::flow(const bus::Message& message, const bus::Flow& request) {
  Member* member = subscribers_.find(message.from);
  if (member == nullptr || member->write_only) return;
  if (request.congested) {
    member->congested = true;
    member->catching_up = false;
  } else if (member->congested) {
    catch_up(*member);
  }
}

void Room::catch_up(Member& member) {
  if (subscribers_.catch_up(member)) return presence_.send_to(member);
  // The tail no longer reaches back to it: it gets everything, as of now, once that is durable.
  member.catching_up = true;
  jobs_.run(
      member.sight ? jobs_.is_large() : reads_.is_whole_state_costly(),
      [this, sight = member.sight] { return reads_.missing({}, {}, sight.get()).front().update; },
      [this, id = member.id](const SharedBytes& state) {
        reads_.keep_whole_state();
        log_.outputs().push(ActionOutput{[this, id, seq = state_.seq, state] {
          Member* const slow = subscribers_.find(id);
          if (slow == nullptr || !std::exchange(slow->catching_up, false)) return;
          subscribers_.catch_up(*slow, seq, state);
          presence_.send_to(*slow);
        }});
      });
}

}  // namespace syncline::room

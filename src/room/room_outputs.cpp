// What leaves a room: in order, when the log is durable up to where it depends on, and never from
// inside the room's own loops.
#include <algorithm>
#include <utility>

#include "room/history/history.hpp"
#include "room/room.hpp"
#include "room/tuning.hpp"

namespace syncline::room {

// ---- turns --------------------------------------------------------------------------------------

Room::Turn::Turn(Room& room) : room_(room.shared_from_this()) { ++room_->turns_; }

Room::Turn::~Turn() {
  if (room_->turns_ == 1) room_->finish_turn();
  --room_->turns_;
}

void Room::finish_turn() {
  // A recipient may answer at once. The answer joins this turn, and its outputs come behind.
  for (bool more = true; more;) {
    jobs_.run_deferred();
    flush();
    if (life_ == Life::kOpen && jobs_.free() && std::exchange(written_, false)) {
      watch_growth();
      flush();
    }
    if (life_ == Life::kOpen && jobs_.free() && log_.fold_due()) {
      start_fold();
      flush();
    }
    std::vector<bus::Message> outbox = subscribers_.take_outbox();
    more = !outbox.empty() || (!jobs_.running() && !jobs_.free());
    for (bus::Message& message : outbox) ports_.bus.send(std::move(message));
  }
  if (idle()) events_.on_idle(*this);
}

// ---- output commit ------------------------------------------------------------------------------

void Room::say(const bus::Address& to, bus::Body body) {
  log_.outputs().push(bus::Message{.from = url(), .to = to, .body = std::move(body)});
}

void Room::refuse(const bus::Message& message, const Error& error, std::string rule) {
  if (const bus::Update* update = std::get_if<bus::Update>(&message.body)) {
    say(message.from, bus::UpdateRefused{.sequence = update->sequence,
                                         .code = error.code(),
                                         .reason = std::string(error.reason()),
                                         .message = error.message(),
                                         .rule = std::move(rule),
                                         .epoch = state_.head.epoch});
  } else {
    say(message.from, bus::Refused{.request = bus::request_of(message.body),
                                   .code = error.code(),
                                   .reason = std::string(error.reason()),
                                   .message = error.message(),
                                   .rule = std::move(rule)});
  }
}

void Room::edit_outbox(const OutboxEdit& edit, std::function<void()> done) {
  // A room that is ending drops `done` only after its last append.
  if (life_ != Life::kOpen) return log_.outputs().push(ActionOutput{[unused = std::move(done)] {}});
  if (edit(state_.head.outbox)) log_head({});
  log_.outputs().push(ActionOutput{std::move(done)});
}

void Room::on_durable() { const Turn turn(*this); }

bool Room::prefers_large_batches() const { return subscribers_.size() >= kLingerMembers; }

void Room::on_append_failed(const Error& error) {
  when_free([this, error] {
    flush();
    fail(error);
  });
}

void Room::flush() {
  while (log_.outputs().ready()) {
    // An action may change what a running job reads.
    if (jobs_.running() && std::holds_alternative<ActionOutput>(log_.outputs().front())) break;
    Output output = log_.outputs().pop();
    if (const ChangeOutput* change = std::get_if<ChangeOutput>(&output)) {
      subscribers_.acknowledge(*change);
      continue;
    }
    subscribers_.deliver();
    if (auto* message = std::get_if<Boxed<bus::Message>>(&output)) {
      subscribers_.send(std::move(**message));
    } else {
      std::get<ActionOutput>(output).run();
    }
  }
  subscribers_.deliver();
}

void Room::activate(MemberId id) {
  log_.outputs().push(ActionOutput{[this, id, position = state_.seq] {
    Member* const member = subscribers_.find(id);
    if (member == nullptr) return;
    Subscribers::activate(*member, position);
    send_presence(*member);
  }});
}

void Room::send_presence(const Member& member) {
  const std::vector<crdt::PresenceState> states = presence_->states(ports_.clock.now());
  if (!states.empty())
    subscribers_.send(member.session,
                      bus::Presence{.awareness = share(crdt::encode_presence(states))});
}

// ---- slow members -------------------------------------------------------------------------------

void Room::catch_up(Member& member) {
  if (subscribers_.catch_up(member)) return send_presence(member);
  // The tail no longer reaches back to it: it gets everything, as of now, once that is durable.
  member.catching_up = true;
  with_document(
      !encoded_.is_current(state_) && is_large(), [this] { return encoded_.get(state_); },
      [this, id = member.id](const SharedBytes& state) {
        keep_encoded_state();
        log_.outputs().push(ActionOutput{[this, id, seq = state_.seq, state] {
          Member* const slow = subscribers_.find(id);
          if (slow == nullptr || !std::exchange(slow->catching_up, false)) return;
          subscribers_.catch_up(*slow, seq, state);
          send_presence(*slow);
        }});
      });
}

// ---- the log failed -----------------------------------------------------------------------------

void Room::fail(const Error& error) {
  life_ = Life::kFailed;
  // What the disk said, and where it is, is for the log.
  const Error told =
      error.reason() == storage::kClusterFault
          ? error
          : Error(Code::kInternal, "storage",
                  "the change could not be stored and was discarded: see the hub's log, and try "
                  "again");
  while (!log_.outputs().empty()) {
    Output output = log_.outputs().pop();
    bus::UpdateRefused refusal{.code = told.code(),
                               .reason = std::string(told.reason()),
                               .message = told.message(),
                               .epoch = subscribers_.released_epoch()};
    if (const ChangeOutput* change = std::get_if<ChangeOutput>(&output)) {
      const Member* const author = subscribers_.find(change->author);
      if (author == nullptr || change->sequence == 0) continue;
      refusal.sequence = change->sequence;
      subscribers_.send(author->session, std::move(refusal));
    } else if (const auto* boxed = std::get_if<Boxed<bus::Message>>(&output)) {
      const bus::Message* const message = &**boxed;
      if (const auto* refused = std::get_if<bus::UpdateRefused>(&message->body)) {
        refusal.sequence = refused->sequence;
        subscribers_.send(message->to, std::move(refusal));
      } else if (const bus::RequestId request = bus::request_of(message->body); request != 0) {
        // An answer, or a request that waits here for the object's end.
        const bool answers = message->from == url();
        subscribers_.send(answers ? message->to : message->from,
                          bus::Refused{.request = request,
                                       .code = refusal.code,
                                       .reason = refusal.reason,
                                       .message = refusal.message});
      }
    }
  }
  // Messages that still wait for their turn are rejected without delay.
  log_.outputs() = {};
  end_members(bus::Unsubscribed{.code = Code::kUnavailable, .reason = "storage"});
  events_.on_failed(*this, error);
  log_.end_fold_waits();
  if (auto closed = std::exchange(on_closed_, nullptr)) closed();
}

void Room::end_members(const bus::Body& farewell) {
  parked_ = 0;
  handlers_.clear();
  const auto questions = std::exchange(questions_, {});
  for (const auto& [id, question] : questions)
    subscribers_.send(
        question.request.from,
        bus::Refused{
            .request = bus::request_of(question.request.body),
            .code = Code::kUnavailable,
            .reason = "handler_gone",
            .message = url() + ": the session that was handling the request has unsubscribed"});
  if (history_) history_->abort_queries(ended());
  subscribers_.remove_all(farewell);
}

// ---- folding ------------------------------------------------------------------------------------

void Room::fold(std::function<void()> done) {
  when_free([this, done = std::move(done)] {
    if (!log_.can_fold()) return done();
    log_.when_folded(done);
    if (!log_.folding()) start_fold();
  });
}

void Room::start_fold() {
  log_.begin_fold();
  with_document(
      is_large(), [this] { return encode_snapshot(state_); },
      [this](Bytes snapshot) {
        if (state_.head.history) return archive_history(std::move(snapshot));
        log_.store_snapshot(std::move(snapshot));
      });
}

void Room::on_snapshot_stored(const Result<void>& result) {
  when_free([this, result] { log_.finish_fold(result); });
}

}  // namespace syncline::room

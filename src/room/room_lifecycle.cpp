// A room's turns, the release of its outputs, its folds, and its end.
#include <algorithm>
#include <set>
#include <utility>

#include "room/deletion_request.hpp"
#include "room/room.hpp"
#include "storage/contents.hpp"
#include "stored/tombstone.hpp"

namespace syncline::room {

// ---- turns --------------------------------------------------------------------------------------

Room::Turn::Turn(Room& room) : room_(room.shared_from_this()) { ++room_->turns_; }

Room::Turn::~Turn() {
  if (room_->turns_ == 1) room_->finish_turn();
  --room_->turns_;
}

std::function<void()> Room::bind_turn(std::function<void()> task) {
  return [weak = weak_from_this(), task = std::move(task)] {
    const auto self = weak.lock();
    if (!self) return;
    const Turn turn(*self);
    task();
  };
}

// A writer is acknowledged during the job, and its next query must find the notice sent.
void Room::before_job() {
  if (life_ != Life::kFailed) list_notices_.publish();
}

void Room::finish_turn() {
  // A recipient may answer at once. The answer joins this turn, and its outputs come behind.
  for (bool more = true; more;) {
    jobs_.run_deferred();
    if (!jobs_.running() && life_ != Life::kFailed) list_notices_.publish();
    flush();
    if (life_ == Life::kOpen && jobs_.free() && writes_.is_compaction_due()) {
      compact_automatically();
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
  if (!jobs_.running()) {
    writes_.trim_tail();
    state_.memory->settle(state_, reads_.kept_bytes());
  }
  if (idle()) events_.on_idle(*this);
}

// ---- output commit ------------------------------------------------------------------------------

void Room::edit_outbox(const stored::OutboxEdit& edit, std::function<void()> done) {
  // A room that is ending drops `done` only after its last append.
  if (life_ != Life::kOpen) return log_.outputs().push(ActionOutput{[unused = std::move(done)] {}});
  if (edit(state_.head.outbox)) services_.log_head({});
  log_.outputs().push(ActionOutput{std::move(done)});
}

void Room::on_durable() { const Turn turn(*this); }

std::optional<Duration> Room::linger_time() const {
  if (subscribers_.size() < kLingerMembers) return std::nullopt;
  return std::min(kLingerPerMember * static_cast<Duration::rep>(subscribers_.size()), kLingerMax);
}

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
      // A deletion waits here only for fail().
      if (!is_deletion_request(**message)) subscribers_.send(std::move(**message));
    } else {
      std::get<ActionOutput>(output).run();
    }
  }
  subscribers_.deliver();
}

// ---- the end ------------------------------------------------------------------------------------

void Room::remove(const bus::Message& message, const bus::Delete& request) {
  if (!log_.outputs().stored()) log_.outputs().push(message);
  life_ = Life::kDeleted;
  // An older hub may have added them.
  if (!state_.doc->subdocs().empty()) state_.head.is_childless = false;
  const stored::Deleter by{message.identity, ports_.clock.wall_ms(),
                           state_.stored ? ports_.recorder : nullptr};
  state_.head = stored::tombstone_of(std::move(state_.head), stored::writers_of(state_), by);
  services_.log_head(message.identity);
  list_notices_.entry_changed();
  services_.send(message.from, bus::Done{.request = request.request});
  log_.outputs().push(ActionOutput{[this] {
    end_members(bus::Deleted{.url = url()});
    if (state_.head.durable) log_.drop_content();
    events_.on_deleted(*this);
  }});
}

void Room::end_replica(ReplicaEnd reason) {
  if (life_ != Life::kOpen) return;
  life_ = Life::kClosing;
  log_.outputs().push(ActionOutput{[this, reason] {
    if (reason == ReplicaEnd::kRebuild) {
      // A Yjs client cannot drop content, so it must not come back with its copy. Other clients
      // notice the new incarnation and rebuild theirs.
      for (const auto& [session, member] : subscribers_)
        if (member.plain)
          subscribers_.send(session, bus::Unsubscribed{.code = Code::kConflict,
                                                       .reason = "changes were undone: reload"});
    }
    if (reason == ReplicaEnd::kDeleted) {
      end_members(bus::Deleted{.url = url()});
    } else {
      end_members(bus::Unsubscribed{.code = Code::kUnavailable, .reason = "reloading"});
    }
    life_ = Life::kReplaced;
    events_.on_replaced(*this);
  }});
}

bool Room::idle() const {
  return subscribers_.empty() && log_.outputs().settled() && !log_.folding() && jobs_.free() &&
         life_ == Life::kOpen && history_.idle() && files_.idle();
}

bool Room::between_requests() const {
  return life_ == Life::kOpen && jobs_.free() && !log_.folding() && calls_.idle() &&
         history_.idle() && files_.idle();
}

bool Room::let_query_read_storage() {
  const bool is_stored =
      life_ == Life::kOpen && jobs_.free() && log_.known_durably() && log_.outputs().settled();
  if (is_stored) list_notices_.note_read();
  return is_stored;
}

void Room::close(const char* reason, std::function<void()> done) {
  when_free([this, reason, done = std::move(done)] {
    if (life_ == Life::kOpen) life_ = Life::kClosing;
    // The hub may stop while the room closes for a move.
    on_closed_ = [earlier = std::move(on_closed_), done] {
      if (earlier) earlier();
      done();
    };
    log_.outputs().push(ActionOutput{[this, reason] {
      end_members(bus::Unsubscribed{.code = Code::kUnavailable, .reason = reason});
      if (auto closed = std::exchange(on_closed_, nullptr)) closed();
    }});
  });
}

void Room::fail(const Error& error) {
  life_ = Life::kFailed;
  const bool is_rejected =
      error.reason() != storage::kClusterFault && !storage::has_unknown_outcome(error);
  if (is_rejected && !log_.outputs().stored() && files_.is_deleting()) {
    // The deletions end first. The empty list waits for the storage's earlier calls.
    const auto resume = bind_turn([this, error] { on_append_failed(error); });
    return ports_.storage.list({}, {}, 0, [resume](const auto&) { resume(); });
  }
  // What the disk said, and where it is, is for the log.
  const Error told =
      error.reason() == storage::kClusterFault
          ? error
          : storage::storage_error(
                storage::has_unknown_outcome(error)
                    ? "the hub's disk failed, and the change may or may not be stored: see the "
                      "hub's log, and read the object after the hub's restart"
                    : "the change could not be stored and was discarded: see the hub's log, and "
                      "try again");
  // The deletions behind the failed write go to the object's next room, which answers them.
  std::set<std::pair<bus::Address, bus::RequestId>> passed_on;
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
      if (passed_on.contains({message->to, bus::request_of(message->body)})) continue;
      if (is_deletion_request(*message)) {
        if (!is_rejected) continue;
        passed_on.emplace(message->from, bus::request_of(message->body));
        subscribers_.send(*message);
      } else if (const auto* refused = std::get_if<bus::UpdateRefused>(&message->body)) {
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
  for (auto& [session, member] : subscribers_) writes_.drop_pending(member);
  calls_.abort();
  history_.abort();
  files_.abort();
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
  if (state_.memory->is_dominant()) reads_.drop_whole_state();
  state_.memory->settle(state_, reads_.kept_bytes());
  log_.begin_fold();
  jobs_.run(
      jobs_.is_large(), [this] { return stored::encode_snapshot(state_); },
      [this](Bytes snapshot) { history_.store_snapshot(std::move(snapshot)); });
}

void Room::on_snapshot_stored(const Result<void>& result) {
  when_free([this, result] { log_.finish_fold(result); });
}

}  // namespace syncline::room

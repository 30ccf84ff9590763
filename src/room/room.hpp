// Room: the authority of one object. It judges, orders, logs and fans out its updates, and is the
// only code that does.
//
// A message comes from the bus, through the gate. What it changes is integrated at once, in memory,
// and appended to the log; what it says goes to the outputs and leaves when the log is durable up
// to there (output commit). One change on its way: receive, update, judge, integrate, log_update;
// then on_durable, flush, deliver. RoomLog writes the log; Subscribers fans out.
//
// Work on a large document or update runs on a worker (with_document), while JobQueue holds back
// the messages that arrive.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/seldom.hpp"
#include "content/grain.hpp"
#include "room/capacity.hpp"
#include "room/encoded_state.hpp"
#include "room/gate.hpp"
#include "room/invitations.hpp"
#include "room/job_queue.hpp"
#include "room/judgement.hpp"
#include "room/object_state.hpp"
#include "room/ports.hpp"
#include "room/presence.hpp"
#include "room/presence_batch.hpp"
#include "room/replication.hpp"
#include "room/room_log.hpp"
#include "room/subdocuments.hpp"
#include "room/subscribers.hpp"
#include "room/tuning.hpp"

namespace syncline::room {

class History;
class Room;
struct PastVersion;

/// Hears of a room's life. None of these may destroy the room before it returns.
class RoomEvents {
 public:
  virtual ~RoomEvents() = default;
  /// Nobody is subscribed and nothing is under way (any more).
  virtual void on_idle(Room& room) = 0;
  /// The log failed: what is in memory is ahead of it and must be forgotten. Everybody was told.
  virtual void on_failed(Room& room, const Error& error) = 0;
  /// The object was deleted, durably. Everybody was told.
  virtual void on_deleted(Room& room) = 0;
  /// A placeholder (ObjectState::placeholder) gives way to an object that is being created.
  virtual void on_replaced(Room& room) = 0;
  /// Someone was invited, offered the object, or said no to, durably.
  virtual void on_notice(const std::string& identity, const Notice& notice) = 0;
  /// What someone was asked or told is over, durably.
  virtual void on_notice_over(const std::string& identity, const Notice& notice) = 0;
  /// The rooms of these subdocuments are to have its rights, unless they are somebody's own.
  /// `by`: who names them there.
  virtual void on_subdocuments(const Room& room, const std::vector<std::string>& urls,
                               const Namer& by) = 0;
  /// It has other rights, and so have its subdocuments.
  virtual void on_rights(const Room& room) = 0;
};

/// What a session is told that has to be subscribed for what it asks.
Error unsubscribed(const std::string& url);
/// The error for a state or an update from before a compaction.
Error outdated_copy(const std::string& url, Code code);

/// Identity; owned by shared_ptr, since storage and timers call back. Thread: the executor.
class Room final : public std::enable_shared_from_this<Room>, private RoomLog::Events {
 public:
  Room(Ports ports, RoomEvents& events, ObjectState state);
  ~Room();
  Room(const Room&) = delete;
  Room& operator=(const Room&) = delete;

  const std::string& url() const { return state_.head.url; }
  const Head& head() const { return state_.head; }
  const bus::Gate& gate() const { return gate_; }

  /// A message that passed the gate.
  void receive(bus::Message message);

  /// Runs `task` in a turn of this room: now, or after the running job and the messages that wait
  /// for it. The task is dropped if the room is destroyed first.
  void when_free(std::function<void()> task);

  /// The request that made this room: stores `state_`'s head, with the first state as update
  /// `initial` if there is one, and answers. REQUIRES: nothing was received yet.
  void create(const bus::Message& message, std::optional<crdt::Update> initial);

  /// What the hub says for all its objects is not what it was.
  void policy_changed();

  /// What its subdocuments have from it. One copy for all of them, until it changes.
  std::shared_ptr<const Heritage> heritage() const;
  /// Somebody named it as a subdocument of `parent`: it has the rights that hold there from here
  /// on. False: it is somebody's own. REQUIRES: called inside when_free().
  bool follow(const Origin& parent, std::shared_ptr<const Heritage> rights, const Namer& by);
  /// These rights hold in `parent` now, and here, if it has them from there.
  void inherit(const Origin& parent, std::shared_ptr<const Heritage> rights);

  // For a replicator (room_replication.cpp). Each REQUIRES: called inside when_free().
  /// Applies durable updates of other hosts without judging them, then calls `done`, unless the
  /// room has ended. REQUIRES: it is the last step of the task.
  void apply_remote(std::vector<bus::Part> updates, std::function<void(Unmerged)> done);
  void replace_rights(const Heritage& rights);
  /// Ends all subscriptions once the earlier writes are durable, and unloads the room.
  void end_replica(ReplicaEnd reason);
  /// The other host `identity` holds its awareness states as a session does.
  void add_remote_presence(const std::string& identity,
                           std::span<const crdt::PresenceState> states);
  void remove_remote_presence(const std::string& identity);
  void relay_remote_event(bus::Event event);

  /// Calls `done` once the edit and all earlier decisions are durable, or drops it if the room ends
  /// first. REQUIRES: called inside when_free().
  void edit_outbox(const OutboxEdit& edit, std::function<void()> done);

  /// Nobody subscribed, nothing under way.
  bool idle() const;
  /// May be forgotten when idle: the storage has it, or nothing was ever written.
  bool unloadable() const { return state_.head.durable; }
  /// The storage has its head, durably.
  bool known_durably() const { return log_.known_durably(); }

  /// Stores a snapshot, if anything was logged since the last one, then calls `done`.
  void fold(std::function<void()> done);
  /// Takes nothing any more (503 "shutdown"); tells the members; calls `done` when everything
  /// decided is durable.
  void close(std::function<void()> done);

  /// Ends the room as a failed append does, because another hub may own the object.
  void abandon(const Error& error) { log_.fail(error); }

  std::size_t members() const { return subscribers_.size(); }

 private:
  /// Whatever enters the room opens a turn. What it says leaves when the outermost one ends, so
  /// that an answer cannot come back into a loop. Keeps the room alive.
  class Turn {
   public:
    explicit Turn(Room& room);
    ~Turn();
    Turn(const Turn&) = delete;
    Turn& operator=(const Turn&) = delete;

   private:
    std::shared_ptr<Room> room_;
  };

  // Jobs (room_jobs.cpp).
  /// Calls `done(message, work(message))`: at once, or, if `large`, with `work` on a worker and a
  /// copy of `message`. Until `done`, the room changes nothing that `work` can see, so references
  /// to members stay valid. `work` may change the document, its guard, the authorship, the holders
  /// of client ids, `capacity_` and `encoded_`. It may read the rest of `state_` and `presence_`.
  /// It must not use the ports, the log or the subscribers. REQUIRES: inside a turn, as its last
  /// step.
  template <typename Work, typename Done>
  void with_document(bool large, const bus::Message& message, Work work, Done done);
  /// The same without a message: calls `done(work())`.
  template <typename Work, typename Done>
  void with_document(bool large, Work work, Done done);
  void start_job(std::function<void()> job, std::function<void()> done);
  /// Whether reading or encoding the whole document is a job for a worker.
  bool is_large();
  /// Reads the structs of a lazily loaded document, then dispatches `message`.
  void materialize(const bus::Message& message);
  /// Keeps `encoded_` for another kKeptStateFor.
  void keep_encoded_state();
  /// Calls when_free(task) after `delay`. A task that has been deferred is no longer cancelled.
  Handle after(Duration delay, std::function<void()> task);

  // Requests and fan-in (room.cpp).
  /// `deferred`: the message has waited since it passed the gate.
  void process(bus::Message message, bool deferred);
  void dispatch(const bus::Message& message);
  /// Why a room that is not open rejects requests.
  Error ended() const;
  /// Handles a sync-api request to a placeholder, which for its sender is no object.
  void answer_as_missing(bus::Message message);
  void subscribe(const bus::Message& message, const bus::Subscribe& subscribe);
  void answer_subscribed(const bus::Message& message, bus::Subscribed answer, bool had_content);
  void unsubscribe(const bus::Message& message, const bus::Unsubscribe& unsubscribe);
  void presence(const bus::Message& message, const bus::Presence& frame);
  /// Adds awareness changes to the batch that is relayed at the end of the executor's turn.
  void relay_presence(const bus::Address& sender, std::vector<crdt::PresenceState> changed);
  void flush_presence();
  void event(const bus::Message& message, const bus::Event& event);
  void read(const bus::Message& message, const bus::Read& read);
  void describe(const bus::Message& message, const bus::Describe& describe);
  void remove(const bus::Message& message, const bus::Delete& request);
  void create_again(const bus::Message& message, const bus::Create& request);
  void flow(const bus::Message& message, const bus::Flow& flow);
  void answer_created(const bus::Message& message);
  struct Extent {
    std::size_t bytes = 0;
    std::size_t content_bytes = 0;
    Value roots;
  };
  /// As `identity` sees it.
  Value description(const std::string& identity, Extent extent) const;

  // Compaction and growth (room_compaction.cpp).
  void compact(const bus::Message& message, const bus::Compact& request);
  /// Calls `done`, unless it is null, with the reply to `compact`. REQUIRES: as with_document().
  void start_compaction(std::string author, std::function<void(Value sizes)> done);
  void finish_compaction(Bytes snapshot, const std::string& author);
  void id_map(const bus::Message& message, const bus::IdMapRequest& request);
  /// After writes: compacts the object if that is due, or reports that it is nearly full.
  void watch_growth();

  // Subscribers, rules and access checks (room_inspect.cpp).
  void inspect(const bus::Message& message, const bus::Inspect& request);

  // Who is asked to come, and who owns it (room_people.cpp).
  void invite(const bus::Message& message, const bus::Invite& invite);
  /// Puts somebody on the list of invited; the caller logs the head. kTooLarge.
  Result<void> enlist(const Invited& invited);
  void kick(const bus::Message& message, const bus::Kick& request);
  void transfer(const bus::Message& message, const bus::Transfer& request);
  void take_over(const bus::Message& message, const bus::TakeOver& request);
  void decline(const bus::Message& message, const bus::Decline& request);
  void heard(const bus::Message& message, const bus::Heard& request);
  /// Whoever asked `by` for that has heard of the no, or somebody asks again; the caller logs the
  /// head.
  [[nodiscard]] std::optional<Declined> forget_declined(std::string_view what,
                                                        const std::string& by);
  /// REQUIRES: the head without it was logged. Should that fail, it is still to be told.
  void announce_forgotten(const std::optional<Declined>& no);
  /// The object is theirs from here on. The old owner stays among the invited, unless they `leave`.
  /// kTooLarge: nothing changed.
  Result<void> give_to(const std::string& identity, bool leave, const std::string& author);
  void replace_offer(std::optional<Offered> offered, const std::string& author);
  void uninvite(const std::string& identity, const bus::Message& message);
  /// Tells them, once it is durable.
  void announce(const std::string& identity, Notice notice);
  void announce_over(const std::string& identity, Notice notice);

  // What the owner's sessions answer (room_questions.cpp).
  /// A request that waits for an answer.
  struct Question {
    bus::Message request;
    std::string action;
    MemberId handler = 0;
    Handle timeout;
  };
  void handle(const bus::Message& message, const bus::HandleActions& request);
  void execute(const bus::Message& message, const bus::Execute& request);
  void knock(const bus::Message& message, const Error& denied);
  void answer(const bus::Message& message, const bus::Answer& answer);
  const Member* handler_of(const std::string& action) const;
  void ask(const Member& handler, const bus::Message& message, std::string action, Value value);
  /// The question, if it is open still; nobody answers it any more.
  std::optional<Question> close_question(std::uint64_t id);
  void admit(const bus::Message& message);
  /// Whoever was asked is gone.
  void give_up_questions(MemberId handler);

  // Who may write (room_rights.cpp).
  void set_access(const bus::Message& message, const bus::SetAccess& request);
  /// kConflict "epoch" where somebody changed owner or rules meanwhile; 0: whatever it is.
  Result<void> expect_epoch(std::uint64_t epoch) const;
  access::Circumstances circumstances() const;
  access::WriteVerdict write_verdict(const std::string& identity, const access::Token* token) const;
  bool may(access::Action action, const std::string& identity, const access::Token* token) const;
  /// Gives a member the rights of the token that `message` carries.
  void renew_token(const bus::Message& message);
  /// Time alone may have changed it.
  void renew_verdict(Member& member);
  /// Whoever sent the message gave other rights here: they hold for members and subdocuments.
  void rights_changed(const bus::Message& message);
  /// The head changed, or the hour: every member has the rights it has now, and hears of it.
  void renew_rights();
  void shut_out(const Member& member);
  void watch_the_clock();

  // Subdocuments (subdocuments.cpp).
  /// The rooms of subdocuments that were put in get the rights that hold here.
  void share_rights(const std::vector<std::string>& rooms, const Namer& by);
  /// The same for those that it has already, as it stops being everybody's.
  void share_rights_with_all(const std::shared_ptr<const access::Token>& token);
  void take_rights(std::shared_ptr<const Heritage> rights);

  Member& join(const bus::Message& message);
  void leave(const bus::Address& session);
  bus::Position position() const { return {state_.head.incarnation, state_.seq}; }

  // Writes (room_writes.cpp).
  void update(const bus::Message& message, const bus::Update& update);
  void edit(const bus::Message& message, const bus::Edit& edit);
  std::set<crdt::ClientId> reserve_shown_ids(const crdt::Update& update, const Member& member);
  Judgement judge_from(const Member& member, bool relayed, crdt::Update update,
                       const SharedBytes& tentative = nullptr);
  /// What has to be known of an update once the document has taken its contents over.
  struct Brought {
    crdt::StateVector before;        ///< where its clients stood
    std::vector<std::string> rooms;  ///< of its subdocuments
    crdt::IdSet collected;           ///< what others may hold, and is nothing here
  };
  Brought brought_by(const Member& member, bool relayed, const crdt::Update& update) const;
  /// What became of an update in the document.
  struct Integration {
    Judgement judgement;
    Brought brought;
    /// What the other subscribers are sent; empty if nothing changed.
    Bytes relay;
    /// Nothing was applied if one of these is set: the bytes that do not fit, or the violation.
    std::optional<std::size_t> excess;
    std::optional<schema::Violation> violation;
  };
  /// Applies what `judgement` accepts. Safe on a worker.
  Integration integrate(const Member& member, bool relayed, Judgement judgement, Random& random);
  /// Logs and answers an update that was integrated or rejected.
  void take(Member& member, std::uint64_t sequence, bool relayed, Integration integration);
  void finish_update(const bus::Message& message, Member& member, Result<Integration> result);
  /// What became of an edit in the document.
  struct EditResult {
    Result<Bytes> update;
    /// Set if rules, the schema or the size limit forbid it: the deciding rule, or "".
    std::optional<std::string> forbidden_by = {};
  };
  /// Checks and applies an edit. `reads`: the caller may read the object. Safe on a worker.
  EditResult integrate_edit(const bus::Message& message, const access::WriteVerdict& verdict,
                            bool reads, Random& random, content::Grain grain);
  /// Notes and logs what was applied: `relay` is what others are sent of it.
  void log_taken(const Member& member, const Judgement& judgement, Brought brought, Bytes relay);
  void log_gone(const crdt::IdSet& gone, const std::string& author);
  void take_deletions(const Member& member, crdt::Update deletions);
  bool take_ahead(Member& member, crdt::Update ready);
  /// Applies; `relay` is what others are sent. A violation of the schema: nothing was applied.
  std::optional<schema::Violation> apply(crdt::Update update, Bytes& relay, Random& random);
  std::optional<schema::Violation> take_back_violation(Random& random);
  void tell_refusal(const Member& member, std::uint64_t sequence, bus::UpdateRefused refusal);
  void refuse(const Member& member, std::uint64_t sequence, bus::UpdateRefused refusal);
  void park(Member& member, Parked parked);
  void give_up_parked(MemberId id, std::uint64_t sequence);
  void retry_parked();
  void log_update(Bytes update, const std::string& author, MemberId from);
  void log_head(const std::string& author);

  // History (room_history.cpp).
  /// Whether the configuration asks for one.
  bool has_history() const;
  /// REQUIRES: the head has a history mark.
  History& history();
  /// Starts or stops recording as configured. False: that needs start_history().
  bool switch_history();
  /// Records the current state as a version, then dispatches `message`.
  void start_history(const bus::Message& message);
  /// Archives recent changes if that is due, then stores the fold's `snapshot`.
  void archive_history(Bytes snapshot);
  void ask_history(const bus::Message& message, const bus::History& request);
  void revert(const bus::Message& message, const PastVersion& target);
  struct RevertResult {
    EditResult edit;
    std::vector<std::string> subdocuments = {};
    /// The error is that `target` cannot be read.
    bool damaged = false;
  };
  /// Checks and applies the change back to `target`, under the new ID `client`. Safe on a worker.
  RevertResult integrate_revert(const bus::Message& message, const PastVersion& target,
                                const access::WriteVerdict& verdict, crdt::ClientId client,
                                Random& random);

  // Outputs (room_outputs.cpp).
  /// Leaves once everything decided so far is durable.
  void say(const bus::Address& to, bus::Body body);
  void refuse(const bus::Message& message, const Error& error, std::string rule = {});
  void finish_turn();
  void flush();
  void activate(MemberId id);
  void send_presence(const Member& member);
  void catch_up(Member& member);
  void fail(const Error& error);
  void end_members(const bus::Body& farewell);
  void start_fold();

  // RoomLog::Events
  void on_durable() override;
  bool prefers_large_batches() const override;
  void on_append_failed(const Error& error) override;
  void on_snapshot_stored(const Result<void>& result) override;

  const Ports ports_;
  RoomEvents& events_;
  ObjectState state_;
  RoomLog log_;
  Subscribers subscribers_;
  RoomGate gate_;
  bool public_;  ///< Head::is_public() when rights changed last
  mutable std::shared_ptr<const Heritage> heritage_;  ///< null: not asked for since it changed
  Seldom<Presence> presence_;
  std::unique_ptr<PresenceBatch> presence_batch_;  ///< null: nothing to relay
  std::size_t parked_ = 0;                         ///< of all members
  std::set<MemberId> handlers_;                    ///< those who handle something
  std::map<std::uint64_t, Question> questions_;
  std::uint64_t last_question_ = 0;
  /// Runs while there are members and rules that depend on time.
  Handle clock_watch_;

  int turns_ = 0;
  Capacity capacity_{ports_.object_bytes};
  EncodedState encoded_;
  Handle encoded_timer_;
  /// The units of a loaded document whose structs may not have been read yet; 0 once they have.
  std::uint64_t unread_units_ = 0;
  bool large_ = false;
  /// The document has changed since watch_growth() ran.
  bool written_ = false;
  bool nearly_full_ = false;
  /// switch_history() has run since the configuration changed.
  bool history_switched_ = false;
  /// Null until it is needed.
  std::unique_ptr<History> history_;

  enum class Life { kOpen, kClosing, kDeleted, kReplaced, kFailed };
  Life life_ = Life::kOpen;
  std::function<void()> on_closed_;
  /// Last, so that a running job ends before the other fields are destroyed.
  JobQueue jobs_{ports_};
};

template <typename Work, typename Done>
void Room::with_document(bool large, Work work, Done done) {
  if (!large) return done(work());
  const auto result = std::make_shared<std::optional<decltype(work())>>();
  start_job([result, work = std::move(work)]() mutable { result->emplace(work()); },
            [result, done = std::move(done)]() mutable { done(std::move(**result)); });
}

template <typename Work, typename Done>
void Room::with_document(bool large, const bus::Message& message, Work work, Done done) {
  if (!large) return done(message, work(message));
  const auto copy = std::make_shared<const bus::Message>(message);
  with_document(
      true, [copy, work = std::move(work)]() mutable { return work(*copy); },
      [copy, done = std::move(done)](auto result) mutable { done(*copy, std::move(result)); });
}

}  // namespace syncline::room

// Room: the authority of one object. It authorizes, orders, logs and fans out its updates.
//
// A message comes from the bus, through the gate, and the room passes it to one of its parts:
// Writes, Reads, PresenceRelay, Calls, Files or HistoryRecorder. A change is applied in memory at
// once and appended to the log. What depends on it leaves when the log is durable up to there
// (output commit).
//
// The room itself keeps what joins the parts: subscriptions, rights, turns, and the object's life.
// A new feature gets a part of its own.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "room/events.hpp"
#include "room/files/files.hpp"
#include "room/history/recorder.hpp"
#include "room/lists/list_notices.hpp"
#include "room/members/calls.hpp"
#include "room/members/people.hpp"
#include "room/members/presence_relay.hpp"
#include "room/reads.hpp"
#include "room/services.hpp"
#include "room/write/schema_changes.hpp"
#include "room/write/writes.hpp"

namespace syncline::room {

/// Identity; owned by shared_ptr, since storage and timers call back. Thread: the executor.
class Room final : public std::enable_shared_from_this<Room>,
                   private RoomLog::Events,
                   private JobQueue::Turns {
 public:
  Room(Ports ports, RoomEvents& events, stored::ObjectState state);
  ~Room();
  Room(const Room&) = delete;
  Room& operator=(const Room&) = delete;

  const std::string& url() const { return state_.head.url; }
  const stored::Head& head() const { return state_.head; }
  const bus::Gate& gate() const { return gate_; }

  /// A message that passed the gate.
  void receive(bus::Message&& message);

  /// Runs `task` in a turn of this room: now, or after the running job and the messages that wait
  /// for it. The task is dropped if the room is destroyed first.
  void when_free(std::function<void()> task) { jobs_.when_free(std::move(task)); }

  /// The request that made this room: stores `state_`'s head, with the first state as update
  /// `initial` if there is one, and answers. REQUIRES: nothing was received yet.
  void create(const bus::Message& message, std::optional<crdt::Update> initial);

  /// What the hub says for all its objects is not what it was.
  void policy_changed();

  /// What its subdocuments have from it. One copy for all of them, until it changes.
  std::shared_ptr<const stored::Heritage> heritage() const;
  /// Somebody named it as a subdocument of `parent`: it has the rights that hold there from here
  /// on. False: it is somebody's own. REQUIRES: called inside when_free().
  bool follow(const stored::Origin& parent, std::shared_ptr<const stored::Heritage> rights,
              const Namer& by);
  /// These rights hold in `parent` now, and here, if it has them from there.
  void inherit(const stored::Origin& parent, std::shared_ptr<const stored::Heritage> rights);

  // For a replicator. Each REQUIRES: called inside when_free().
  Writes& writes() { return writes_; }
  PresenceRelay& presence() { return presence_; }
  void replace_rights(const stored::Heritage& rights);
  /// Ends all subscriptions once the earlier writes are durable, and unloads the room.
  void end_replica(ReplicaEnd reason);

  /// Calls `done` once the edit and all earlier decisions are durable, or drops it if the room ends
  /// first. REQUIRES: called inside when_free().
  void edit_outbox(const stored::OutboxEdit& edit, std::function<void()> done);

  /// Nobody subscribed, nothing under way.
  bool idle() const;
  /// Whether closing it now would fail no request. Appends and subscriptions may be open.
  bool between_requests() const;
  /// Whether the storage has all its changes, so that a query may read it there. If so, the room
  /// announces its next change.
  bool let_query_read_storage();
  /// May be forgotten when idle: the storage has it, or nothing was ever written.
  bool unloadable() const { return state_.head.durable; }
  /// The storage has its head, durably.
  bool known_durably() const { return log_.known_durably(); }

  /// Stores a snapshot, if anything was logged since the last one, then calls `done`.
  void fold(std::function<void()> done);
  /// Takes nothing any more (503 "shutdown"); tells the members the `reason`; calls `done` when
  /// everything decided is durable.
  void close(const char* reason, std::function<void()> done);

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

  // Requests and subscriptions (room.cpp).
  /// `deferred`: the message has waited since it passed the gate.
  void process(bus::Message&& message, bool deferred);
  /// Ends a Yjs room that no client has written to, and passes a `create` on to the table.
  void give_way(bus::Message message);
  void dispatch(const bus::Message& message);
  /// Reads the structs of a lazily loaded document, then dispatches `message`.
  void materialize(const bus::Message& message);
  /// Dispatches `message` if the structs fit into memory without the idle rooms.
  void wake_after_eviction(const bus::Message& message);
  void create_again(const bus::Message& message, const bus::Create& request);
  void answer_created(const bus::Message& message);
  void subscribe(const bus::Message& message, const bus::Subscribe& subscribe);
  void accept_invitation(const std::string& identity);
  void answer_subscribed(const bus::Message& message, bus::Subscribed answer, bool had_content,
                         std::shared_ptr<const access::Sight> sight);
  void unsubscribe(const bus::Message& message, const bus::Unsubscribe& unsubscribe);
  Member& join(const bus::Message& message);
  /// Adds a creator that may not subscribe. It gets only the answers to its own updates.
  void join_write_only(const bus::Message& message);
  /// Starts the fan-out to a member once its first reply has left.
  void activate(stored::MemberId id);
  void leave(const bus::Address& session);
  void flow(const bus::Message& message, const bus::Flow& flow);
  void catch_up(Member& member);
  bus::Position position() const { return {state_.head.incarnation, state_.seq}; }

  // Rights (room_rights.cpp).
  void set_access(const bus::Message& message, const bus::SetAccess& request);
  /// Logs a change of people or rules, announces it, and answers `message`.
  void finish_change(const bus::Message& message, const Result<PeopleChange>& change);
  /// Sends the notice once the head is durable.
  void announce(PeopleChange::Announcement announcement);
  /// Subscribes the sender of a join request that the owner has granted.
  void admit(const bus::Message& message);
  /// Gives a member the rights of the token that `message` carries.
  void renew_token(const bus::Message& message);
  /// Applies the rights that `message` has changed to the members and the subdocuments.
  void rights_changed(const bus::Message& message);
  /// Gives every member the rights that it has now, and tells it of a difference.
  void renew_rights();
  void shut_out(const Member& member);
  /// Ends the subscription if the member would get another part of the object now.
  bool end_if_view_changed(const Member& member);
  void end_subscription(const Member& member, bus::Unsubscribed farewell);
  void watch_the_clock();
  /// Passes the object's rights to all its subdocuments, when it stops being public.
  void share_rights_with_all(const std::shared_ptr<const access::Token>& token);
  void share_rights(const std::vector<std::string>& urls, const Namer& by);
  void take_rights(std::shared_ptr<const stored::Heritage> rights);

  // Compaction (room_compaction.cpp).
  void compact(const bus::Message& message, const bus::Compact& request);
  /// Tries again later if the hub lacks the memory. REQUIRES: as JobQueue::run().
  void compact_automatically();
  /// Calls `done` with the reply to `compact`, or no_memory(). REQUIRES: as JobQueue::run().
  void start_compaction(std::string author, std::function<void(Result<Value> sizes)> done);
  void finish_compaction(Bytes snapshot, const std::string& author);

  // Turns, folds and the end (room_lifecycle.cpp).
  std::function<void()> bind_turn(std::function<void()> task) override;
  void before_job() override;
  void finish_turn();
  void flush();
  void start_fold();
  void remove(const bus::Message& message, const bus::Delete& request);
  void fail(const Error& error);
  void end_members(const bus::Body& farewell);
  void on_durable() override;
  std::optional<Duration> linger_time() const override;
  void on_append_failed(const Error& error) override;
  void on_snapshot_stored(const Result<void>& result) override;

  const Ports ports_;
  RoomEvents& events_;
  stored::ObjectState state_;
  RoomLog log_;
  Subscribers subscribers_;
  RoomGate gate_;
  Views views_;
  Life life_ = Life::kOpen;
  const RoomServices services_{ports_, life_, state_, log_, subscribers_, gate_, jobs_, views_};

  Reads reads_{services_};
  PresenceRelay presence_{services_};
  Calls calls_{services_};
  Writes writes_;
  SchemaChanges schema_changes_;
  HistoryRecorder history_{services_, writes_};
  Files files_{services_};
  ListNotices list_notices_{services_, events_.list_topics()};

  /// Head::is_public() when the rights last changed.
  bool public_;
  /// Null until it is needed, and after a change.
  mutable std::shared_ptr<const stored::Heritage> heritage_;
  /// Runs while there are members and rules that depend on time.
  Handle clock_watch_;
  Handle compaction_retry_;
  int turns_ = 0;
  std::function<void()> on_closed_;
  /// Last, so that a running job ends before the other fields are destroyed.
  JobQueue jobs_{ports_, state_, *this};
};

}  // namespace syncline::room

// Syncer: the participant's side of the sync-api, without threads, sockets or clocks of its own:
// the façade, the simulator and the command hand them in.
//
// It always talks to a host through a connection: to a hub's over a WebSocket, to its own over a
// loopback.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/callback_scope.hpp"
#include "bus/edit_operations.hpp"
#include "storage/memory.hpp"
#include "sync/closed_copies.hpp"
#include "sync/flushes.hpp"
#include "sync/link.hpp"
#include "sync/offline/local_work.hpp"
#include "sync/losses.hpp"
#include "sync/rejected_entries.hpp"
#include "sync/replica.hpp"
#include "sync/replica_store.hpp"
#include "sync/requests.hpp"
#include "sync/status_watch.hpp"
#include "sync/talks.hpp"
#include "sync/files/transfers.hpp"
#include "sync/lists/watched_lists.hpp"

namespace syncline::sync {

template <typename T>
using Done = std::function<void(Result<T>)>;

struct CreateRequest {
  /// As bus::creation_access() returns it.
  Value access = {};
  std::vector<std::string> invite;
  bool durable = true;
  /// A JSON Schema (docs/guides/schemas.md) that the object has to keep to; null: none.
  Value schema = {};
  /// Whether typed forms in the initial value name kinds, if the syncer's options allow that.
  bool typed_forms = true;
  /// For open(): local edits may merge with an object that began with the same state.
  bool merges = false;
};

struct TransferRequest {
  /// Without asking the new owner: for whoever may administer the object.
  bool at_once = false;
  /// The old owner does not stay among the invited.
  bool leave = false;
  /// Only while the object has this epoch; 0: whatever it has.
  std::uint64_t if_epoch = 0;
};

struct SyncerHooks {
  std::function<void(const bus::Invitation&)> on_invitation;
  /// Somebody would like this identity to own an object.
  std::function<void(const bus::Offer&)> on_offer;
  /// Whoever this identity invited, or offered an object, said no. Told at every connection until
  /// heard() is called.
  std::function<void(const bus::Declined&)> on_declined;
  /// A local write was refused; the object was rebuilt without it.
  std::function<void(const std::string& url, const Error& error)> on_rejected;
  /// What others wrote does not keep to the object's schema. It stands: the room decides.
  std::function<void(const std::string& url, const Error& error)> on_violation;
  /// An object is followed no more: deleted, or access was taken away.
  std::function<void(const std::string& url, const Error& why)> on_ended;
  /// The host can be reached (null), or cannot any more.
  std::function<void(const Error* down)> on_connection;
  /// A quota or a full tenant delays this syncer's work. Without it, that is a warning.
  std::function<void(const Error& why)> on_throttled;
  /// An import left something out.
  std::function<void(const std::string& warning)> on_warning;
};

/// Hears of every message, for message sequence charts: its name as docs/reference/protocol.md has
/// it, and the object it is about, where it is about one.
using MessageTrace =
    std::function<void(bool sent, std::string_view message, const std::string& url)>;

/// Identity. Thread: its executor; every callback comes from a task of it, never from inside the
/// call that asked.
class Syncer final : private LinkEvents, private ReplicaContext {
 public:
  using Object = std::shared_ptr<object::LiveObject>;

  struct Options {
    LinkOptions link;
    /// False: requests fail with the first attempt to connect that fails (commands); true: they
    /// wait for a connection as long as for an answer.
    bool wait_for_host = true;
    SyncerHooks hooks;
    /// Where objects, queues and rejected edits are kept; null: in memory only. Must outlive the
    /// syncer.
    storage::Storage* storage = nullptr;
    /// Asked before edits are merged, rejected or renamed; null: never. REQUIRES: storage.
    ConflictHook on_conflict;
    /// Runs long work that touches nothing shared, while other threads may use the syncer but not
    /// destroy it. Null: such work is done in place.
    std::function<void(FunctionRef<void()>)> unlocked = {};
    /// Whether typed forms in written values name kinds.
    bool typed_forms = true;
    /// Whether a write that reorders a plain list fails.
    bool strict_lists = true;
    /// Whether `storage` is lost when the program ends.
    bool is_storage_volatile = false;
    /// Whether updates wait behind one that is unacknowledged for tuning::kSlowAck, and are merged.
    bool merge_when_slow = false;
    /// Whether the settled copies in `storage` start closed.
    bool load_on_demand = false;
    StorageHooks storage_hooks = {};
    /// Whether the host is in this process. Lists then show only its state.
    bool has_own_host = false;
    /// Null: files cannot be attached.
    bus::Sha256 sha256 = nullptr;
  };

  /// All must outlive the syncer.
  Syncer(Executor& executor, Clock& clock, Random& random, transport::Connector& connector,
         Options options);
  /// Ends all objects; open requests get kUnavailable, from inside.
  ~Syncer() override;
  Syncer(const Syncer&) = delete;
  Syncer& operator=(const Syncer&) = delete;

  const std::string& identity() const override { return identity_; }
  bool connected() const { return link_.up(); }

  /// From here on, `trace` hears of the messages; an empty one ends that.
  void trace_messages(MessageTrace trace) { message_trace_ = std::move(trace); }

  /// Runs `start`, which makes one request, and arms `withdrawal` while that request is unsent.
  void withdrawably(std::shared_ptr<Withdrawal> withdrawal, FunctionRef<void()> start);
  /// Ends all objects for the program, and calls none of its observers again. Local changes are
  /// still sent. May be called from a callback.
  void abandon();
  /// Returns the number of unacknowledged local changes of each object that has some.
  std::map<std::string, std::size_t> unacknowledged() const;

  /// Calls `done` once what is kept was read: the objects are there, and requests go out. What is
  /// asked before waits for it. The error is why nothing can be kept here, and every request's.
  void when_ready(Done<void> done);

  /// Creates an object owned by this identity. Errors: kConflict (exists), kMalformed, kDenied,
  /// kSchema (it would not begin as its schema says).
  ///
  /// With a storage: once the host answered, or, where that cannot be reached, once the object is
  /// stored here; it is then created at the host when that comes into reach.
  void create(const std::string& url, const Value& initial, CreateRequest request,
              Done<Object> done);
  /// As create, from a document (update v1): import.
  void create_from(const std::string& url, Bytes state, CreateRequest request, Done<Object> done);
  /// Gets a live copy; the same one for everybody who asks. Errors: kNotFound, kDenied, kGone.
  void subscribe(const std::string& url, Done<Object> done) { subscribe(url, {}, std::move(done)); }
  /// The same for the paths `only` (access/sight.hpp). A copy that has others is changed first,
  /// unless the host cannot be reached. Also kMalformed.
  void subscribe(const std::string& url, const Value& only, Done<Object> done);
  /// Subscribes, or creates the object if it does not exist (syncer_open.cpp). With a storage and
  /// no connection it begins here.
  void open(const std::string& url, const Value& initial, CreateRequest request, Done<Object> done);
  /// Where create_from failed: gets the object that is there already, for import. Fails with `why`
  /// where that has another cause, or nothing is there.
  void subscribe_existing(const std::string& url, const Error& why, Done<Object> done);
  /// Waits for what was written, then ends the copy here. With a storage it does not wait while no
  /// host can be reached: what was written and not acknowledged is listed as rejected. Answered
  /// once that is stored.
  void unsubscribe(const std::string& url, Done<void> done) {
    unsubscribe(url, StoredCopy::kDelete, std::move(done));
  }
  /// With kKeep and a data file, the wait ends in close() instead, so nothing is listed as
  /// rejected.
  enum class StoredCopy { kDelete, kKeep };
  void unsubscribe(const std::string& url, StoredCopy stored, Done<void> done);
  /// Ends the copy at once, if there is one, and deletes all that the storage has of the object.
  /// Answered once that is stored.
  void forget(const std::string& url, Done<void> done);
  /// Ends the program's object, and leaves its copy in the storage. Its edits are still sent.
  /// Answered once they are stored. Errors: kNotFound; kMalformed without a data file.
  void close(const std::string& url, Done<void> done);
  /// Deletes the object everywhere, or cancels a create() that was never sent. See also
  /// LocalWork::remove().
  void remove(const std::string& url, Done<void> done);

  // Whom it is about, and who answers for it (syncer_talks.cpp).
  void invite(const std::string& url, const std::string& identity, Done<void> done);
  void set_member(bus::SetMember request, Done<void> done);
  /// Sends `describe` or `inspect`, once the object is at the host.
  void query(bus::Body request, Done<Value> done);
  /// Ends an identity's subscriptions and keeps it out until it is invited again.
  void kick(const std::string& url, const std::string& identity, const std::string& reason,
            Done<void> done);
  /// Offers the object to another owner; to nobody (empty): takes the offer back. Errors: kDenied,
  /// kConflict ("epoch", "pending": somebody else has an offer already).
  void transfer(const std::string& url, const std::string& to, TransferRequest request,
                Done<void> done);
  /// Accepts what was offered. kDenied where nothing is (any more).
  void take_over(const std::string& url, Done<void> done);
  /// `what`: bus::kOwnership or bus::kInvitation.
  void decline(const std::string& url, std::string_view what, const std::string& reason,
               Done<void> done);
  /// Takes note of a no, so that it is not told again.
  void heard(const bus::Declined& declined);
  /// Has a method carried out by whoever handles it for the object. Errors: kUnavailable (nobody
  /// does), kTimeout, and what the method failed with.
  void execute(const std::string& url, const std::string& method, Value parameters,
               Done<Value> done);
  /// The same, or kTimeout "deadline" if the method has not started within `time`.
  void execute_within(Duration time, const std::string& url, const std::string& method,
                      Value parameters, Done<Value> done);
  /// Tells everybody else who follows the object. kUnavailable where it is not followed here now.
  void send_event(const std::string& url, const std::string& name, Value value, Done<void> done);
  /// Events, presence and questions of an object. `url` is canonical; it need not be followed yet.
  /// Where nobody listens, answers or shows themselves it goes with the object's copy.
  Talk& talk(const std::string& url);

  /// Gives an object another rule set: a preset's name or rules. `if_epoch`: only if the object
  /// has that epoch still (409 "epoch"); 0: whatever it has.
  void set_access(const std::string& url, Value access, std::uint64_t if_epoch, Done<void> done);
  /// Is answered once the local copy, if any, has the change. Errors: as edit().
  void set_schema(bus::SetSchema request, Done<SetSchemaResult> done);
  /// Rewrites an object to the size of its content. The value has `bytes_before` and `bytes_after`.
  void compact(const std::string& url, Done<Value> done);
  void set_auto_compact(const std::string& url, bool enabled, Done<void> done);

  WatchedLists& lists() { return lists_; }
  Attachments& attachments() { return local_.attachments(); }
  StatusWatch& status() { return status_; }
  /// Its calls fail at once while the host is out of reach: kUnavailable "offline".
  Transfers& transfers() { return transfers_; }

  /// Sends a `history` request (docs/reference/protocol.md#history).
  void history(const std::string& url, std::string op, Value arguments, Done<Value> done);

  /// Without a copy: the room answers.
  void read(const std::string& url, bus::Place place, Done<Value> done);
  void describe(const std::string& url, Done<Value> done);
  void list(const std::string& glob, const std::string& after, std::uint64_t limit,
            Done<std::vector<bus::Entry>> done);
  /// A conditional edit that writes is answered once the local copy, if any, has it.
  /// Errors: the hub's; bus::unknown_outcome().
  void edit(const std::string& url, bus::Place place, std::vector<bus::EditOp> ops,
            Done<bus::Edited> done);
  /// The whole object as update v1.
  void fetch(const std::string& url, Done<Bytes> done);

  /// Merges a document (update v1) into an object subscribed here. Errors: kNotFound (not
  /// subscribed), kMalformed, kDenied.
  Result<void> import(const std::string& url, Bytes update);

  /// Waits until every local change made so far is settled: acknowledged (durable, where the object
  /// is), refused, which on_rejected told, or waiting for a decision (rejected()). Errors: why the
  /// host does not want this syncer; kNotFound, once all else is settled, where it does not know an
  /// object that was written here.
  void flush(Done<void> done);

  /// Waits until an object is the same here and at the host: what others wrote is here, what was
  /// written here so far is there, or was refused. Errors: kUnavailable, at once, where the host
  /// cannot be reached now; kNotFound, where it is not followed here, or the host does not know it;
  /// what ended the copy; what it waits for a decision about.
  void catch_up(const std::string& url, Done<void> done) { catch_up(url, {}, std::move(done)); }
  /// The same, but if `seq` is given, the copy needs only the updates up to that number.
  void catch_up(const std::string& url, std::optional<std::uint64_t> seq, Done<void> done);

  /// Waits until every local change made so far is stored here, and survives a crash. Without a
  /// storage there is nothing to wait for.
  void save(Done<void> done);
  /// For a host in this process, whose storage stands in for the syncer's. As flush(), but fails
  /// with kInternal "storage" instead of waiting for a disk that rejects writes.
  void save_at_host(Done<void> done) { flushes_.add_save(replicas_, std::move(done)); }

  /// The objects that have a copy here, sorted.
  std::vector<std::string> urls() const;

  /// Local edits that wait for a decision. The program can repeat a rejected one on the object as
  /// it is now (REQUIRES for success: it is followed here) or discard it; what stopped syncing (id
  /// 0) goes on, asking again, or gives its local edits up. Errors: kNotFound, and what keeps an
  /// edit from being made.
  std::vector<RejectedEdit> rejected() const;
  void resume(const std::string& url, std::uint64_t id, Done<void> done);
  void discard(const std::string& url, std::uint64_t id, Done<void> done);
  /// Returns what would be lost if the storage were deleted now.
  Losses take_losses();
  /// Connects, and waits until the edits are sent and the hub has answered for each copy. It gives
  /// up when no copy has finished for `timeout`, and never fails: take_losses() has the result.
  void prepare_sign_out(Duration timeout, Done<void> done);
  /// As Link::reconnect(), and then waits until each copy has its new rights.
  void reconnect(Done<void> done);

 private:
  // LinkEvents
  void on_up(const bus::Welcome& welcome) override;
  void on_body(bus::Body body) override;
  void on_sent() override;
  bool has_unrepeatable_request() const override { return requests_.has_unrepeatable(); }
  void on_down(const Error& why, bool final) override;

  // ReplicaContext
  Executor& executor() override { return executor_; }
  Random& random() override { return random_; }
  access::Role role_on(const std::string& url) const override {
    return access::role_on(link_.grants(), url);
  }
  bool up() const override { return link_.up(); }
  bool busy() const override { return link_.busy(); }
  bool may_send(Replica& replica) override;
  Duration now() const override { return clock_.now(); }
  const ReplicaOptions& options() const override { return replica_options_; }
  void send(const bus::Body& body) override;
  void request(bus::Body body, Repeat repeat, Requests::Done done) override;
  void give_up_connection(const std::string& why) override;
  void on_open(Replica& replica, bus::Channel channel) override;
  void on_close(bus::Channel channel) override;
  void on_queued(Replica& replica) override;
  void on_settled(Replica& replica) override;
  void on_rejected(Replica& replica, const Error& error) override;
  void on_violation(Replica& replica, const Error& error) override;
  void on_ended(Replica& replica) override;
  std::int64_t wall_ms() const override { return clock_.wall_ms(); }
  bool has_data_file() const override {
    return options_.storage != nullptr && !options_.is_storage_volatile;
  }
  bool follows(const std::string& url) const override { return replicas_.contains(url); }
  bool has_copy(const std::string& url) const override { return follows(url) || is_closed(url); }
  const Error* damaged(const std::string& url) const override {
    return store_ ? store_->damaged(url) : nullptr;
  }
  std::shared_ptr<Journal> journal(const std::string& url) override;
  void on_created(Replica& replica) override;
  bool on_not_created(Replica& replica, const Error& error) override;
  RejectedEntries& rejected_entries() override { return rejected_; }
  void on_renamed(Replica& replica, const std::string& from) override;

  // What is kept (syncer_kept.cpp).
  struct Creating {
    Done<Object> done;
    /// Who asked for a copy meanwhile.
    std::vector<Done<Object>> subscribing = {};
    Handle timeout = {};
  };
  void open_store();
  void opened(const Result<void>& read);
  bool is_closed(const std::string& url) const { return closed_ && closed_->contains(url); }
  /// If `url` has a closed copy, loads it, calls `retry` or else `fail`, and returns true.
  bool load_first(const std::string& url, std::function<void()> retry, const Done<void>& fail);
  /// Returns the name under which `url` is listed as damaged, if it is.
  std::optional<std::string> damaged_name(const std::string& url) const;
  void discard_damaged(const std::string& name, Done<void> done);
  void forget_now(const std::string& name, const Done<void>& done);
  void create_kept(const std::string& url, std::unique_ptr<crdt::Doc> doc, bus::Create create,
                   Done<Object> done);
  /// Nobody answers now: the objects begin as local ones.
  void create_offline(const std::string& url);
  /// One prepare_sign_out(). It ends at `deadline`, unless fewer than `copies` are left by then.
  struct SignOut {
    Duration timeout;
    Duration connect_by;
    Duration deadline;
    std::size_t copies;
    /// The closed copies that are still to be compared with the hub.
    std::shared_ptr<std::vector<std::string>> closed;
    Done<void> done;
  };
  void continue_sign_out(SignOut wait);
  void resume_now(const std::string& url, std::uint64_t id, const Done<void>& done);
  /// Subscribes first. It waits for a first attempt to connect until `deadline`.
  void resume_closed(const std::string& url, std::uint64_t id, Duration deadline, Done<void> done);
  void await_subscriptions(Done<void> done);

  // What `local_` needs (syncer_local.cpp).
  LocalPorts local_ports();
  void after_attempt(std::function<void()> then);
  void end_attempt_waits();
  void sync_copy(const std::string& url, Done<void> done);
  /// If `url` has a stored deletion, calls `retry` once that is done, or else `fail`, and returns
  /// true.
  bool await_deletion(const std::string& url, std::function<void()> retry,
                      std::function<void()> fail);
  /// The closed copies that a sign-out must compare with the hub.
  std::vector<std::string> closed_copies_in_use();

  ReplicaContext& context() { return *this; }
  void remove_at_hub(const std::string& url, Done<void> done);
  /// Applies the options `strict_lists` and `typed_forms` to JSON operations.
  Result<void> prepare(std::vector<bus::EditOp>& ops) const;
  void warn_of_pending();
  void create_with(const std::string& url, std::unique_ptr<crdt::Doc> doc, Bytes state,
                   CreateRequest request, Done<Object> done);
  content::TypedForms typed_forms(const CreateRequest& request) const {
    return request.typed_forms ? replica_options_.typed_forms : content::TypedForms::kData;
  }
  /// Frees the replicas in `ended_`. Their copies stay as long as the program holds them.
  void retire_ended();
  void unsubscribe_now(const std::shared_ptr<Replica>& replica, Done<void> done);
  /// Applies the large state of an object that has no copy yet to `loaded_`, without the lock.
  void load_first_state(bus::Subscribed& subscribed);
  /// Gets the copy that is here, or else a new one with the paths `only`.
  void get_copy(const std::string& url, const Value& only, Done<Object> done);
  void subscribed(const std::string& url, const Value& only, Result<Answer> answer);
  /// As request(), for the program's own requests, which it can withdraw. They wait behind the
  /// creation of their object.
  void request_for_caller(bus::Body body, Repeat repeat, Requests::Done done);
  /// Wraps the next step of such a request, which stays withdrawable while it waits for that step.
  Done<void> withdrawable(Done<void> next);
  void send_request(const bus::Body& body);
  void request_file(bus::File request, Requests::Done done);
  /// Why it is of no use to wait for the host; null: it is.
  const Error* hopeless() const;
  /// A request whose answer says no more than that it was done.
  void request_done(bus::Body body, Repeat repeat, Done<void> done);
  /// The same about an object that may have begun here: not before it is shared, since somebody
  /// else's may have its URL. Then it fails, as long as nobody has decided.
  void request_of_shared(bus::Body body, Repeat repeat, Done<void> done);
  /// For a request that changes rules or owner: `done`, but not before the copy here knows of it.
  Done<void> once_in_force(const std::string& url, Done<void> done);
  void once_shared(const std::string& url, Done<void> then);
  void request_value(bus::Body body, Repeat repeat, Done<Value> done);
  /// Runs `task` in a turn of its own, if the syncer is still there then.
  void later(std::function<void()> task);
  void on_answer(bus::Body body);
  void to_replica(const bus::Body& body);
  std::shared_ptr<Replica> replica(const std::string& url) const;
  void trace(bool sent, const bus::Body& body) const;
  std::string url_of(const bus::Body& body) const;

  Executor& executor_;
  Clock& clock_;
  Random& random_;
  const std::string identity_;
  const Options options_;
  const ReplicaOptions replica_options_;
  /// Null without a storage.
  const std::unique_ptr<ReplicaStore> store_;
  /// Nothing before the store was read; then whether it could be.
  std::optional<Result<void>> ready_;
  std::vector<Done<void>> waiting_;
  std::map<std::string, Creating> creating_;
  RejectedEntries rejected_;
  Requests requests_;
  Link link_;
  /// Why there will be no connection any more.
  std::optional<Error> final_;
  /// Why the last attempt to connect failed, or the connection broke; nothing while it is up.
  std::optional<Error> down_;

  std::map<std::string, std::shared_ptr<Replica>> replicas_;
  /// Null without `store_`.
  const std::unique_ptr<ClosedCopies> closed_;
  std::unordered_map<bus::Channel, std::weak_ptr<Replica>> channels_;
  /// Those that had to wait for the connection, by URL.
  std::map<std::string, std::weak_ptr<Replica>> held_back_;
  /// Set while their updates go out ahead of a message that must not overtake them.
  bool is_releasing_ = false;
  Talks talks_;
  /// Those that an unsubscribe() is about to end.
  std::set<const Replica*> leaving_;
  /// Those that have ended in this turn.
  std::vector<std::shared_ptr<Replica>> ended_;
  /// The last ended copy at each URL. An entry goes some time after the copy's handles.
  std::map<std::string, std::weak_ptr<object::LiveObject>> last_copies_;
  std::size_t sweep_copies_at_ = 0;
  /// Why access ended, for objects that were last followed until then.
  std::map<std::string, Error> denied_;
  std::map<std::string, std::vector<Done<Object>>> subscribing_;
  Flushes flushes_;
  Transfers transfers_{executor_, std::bind_front(&Syncer::request_file, this)};
  /// Holds the attached files if there is no storage.
  storage::MemoryStorage memory_{executor_};
  LocalWork local_{local_ports(), transfers_};
  /// The calls of after_attempt(), and the timer that ends their wait.
  std::vector<std::function<void()>> attempt_waits_;
  Handle attempt_timer_;
  StatusWatch status_{executor_, replicas_, rejected_, local_.requests()};
  /// Repeats the questions of reconnect() about lost grants once.
  Handle grant_timer_;
  /// Whether the last prepare_sign_out() has left no copy behind, until take_losses().
  bool was_in_step_ = false;
  WatchedLists lists_{
      executor_,
      {std::bind_front(&Syncer::request_for_caller, this), std::bind_front(&Syncer::send, this)},
      local_};
  MessageTrace message_trace_;
  /// Of the request that is being made.
  std::shared_ptr<Withdrawal> withdrawal_;
  /// The result of load_first_state(), while its answer is handled.
  struct Loaded {
    std::unique_ptr<crdt::Doc> doc;
    SharedBytes state;
  } loaded_;
  /// Expires with the syncer, so that posted tasks know.
  CallbackScope scope_;
};

}  // namespace syncline::sync

// Syncer: creates, shares and subscribes to data objects; sends local changes and applies remote
// ones.
//
//     syncline::Syncer alice{{.identity = "hyperty://example.org/alice", .hub =
//     "ws://127.0.0.1:4455"}}; auto board = alice.create("comm://example.org/board", {{"title",
//     "Plan"}}).get(); board["title"] = "Plan B";
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "syncline/conflict.hpp"
#include "syncline/data_object.hpp"
#include "syncline/error.hpp"
#include "syncline/handle.hpp"
#include "syncline/peer.hpp"
#include "syncline/value.hpp"

namespace syncline {

namespace detail {
/// What Pending needs of a Syncer: waiting for it. Implemented in the façade.
class Waiter {
 public:
  virtual ~Waiter() = default;
  virtual bool wait(const std::function<bool()>& done, std::chrono::nanoseconds timeout) = 0;
};

template <typename T>
struct PendingState {
  std::unique_ptr<T> value;
  std::unique_ptr<Error> error;
  std::vector<std::function<void(PendingState&)>> then;
  bool done() const { return value || error; }
};
}  // namespace detail

/// Nothing: the result of operations that only succeed or fail.
struct Unit {};

/// The answer to a request, not here yet. Every request gets one: a value, or an error (kTimeout at
/// the latest).
template <typename T>
class [[nodiscard]] Pending {
 public:
  Pending(std::shared_ptr<detail::PendingState<T>> state, std::shared_ptr<detail::Waiter> waiter)
      : state_(std::move(state)), waiter_(std::move(waiter)) {}

  /// Waits for the answer; throws the Error it failed with, kTimeout when `timeout` passed (a large
  /// object on a slow line needs more),
  /// kUnavailable when the syncer was destroyed meanwhile. In poll mode it pumps the syncer.
  /// Forbidden in callbacks and observers of the same syncer, and inside transact() and read() of
  /// its objects, where it would wait for ever: it throws kConflict "inside" there.
  T get(std::chrono::milliseconds timeout = std::chrono::seconds(30)) {
    const auto state = state_;
    if (!waiter_->wait([state] { return state->done(); }, timeout))
      throw Error(Code::kTimeout, "no answer within " + std::to_string(timeout.count()) + " ms");
    if (state->error) throw Error(*state->error);
    return *state->value;
  }

 private:
  std::shared_ptr<detail::PendingState<T>> state_;
  std::shared_ptr<detail::Waiter> waiter_;
};

struct SyncerOptions {
  /// Who this syncer is: `hyperty://domain/name`. May be empty where `data` or a token says it.
  std::string identity{};
  /// The hub to share through, `ws://host:port`, or `wss://host` where a proxy speaks TLS for it.
  /// Empty: this syncer hosts the objects it creates.
  std::string hub{};
  /// A file that keeps objects across restarts; empty: in memory only. One process at a time.
  ///
  /// Beside a hub it holds this syncer's copies, what was written to them and not acknowledged yet,
  /// and its identity: objects are created, read and written whether or not the hub was ever
  /// reached, survive kill -9 and power loss (see save()), and go up once when it is. Every object
  /// in it is followed from the start, until unsubscribe(). A backup of it may be put back at any
  /// time.
  ///
  /// Without a hub it holds the objects hosted here.
  std::string data{};
  /// Address to accept other syncers of this machine on, "127.0.0.1:0" picks a port; empty:
  /// reachable in this process only. Nobody proves who they are there: for others, run a hub.
  /// REQUIRES: a loopback address, no hub.
  std::string listen{};
  /// A token for hubs that ask for one.
  std::string token{};
  /// Gets a token, in place of `token`: for each connection, and before the one in use ends, so
  /// that the syncer stays connected. Runs on the syncer's thread, which waits for it. When it
  /// throws, that attempt to connect failed.
  std::function<std::string()> new_token{};
  /// Asked where edits meet that the program wants to decide about itself (conflict.hpp). REQUIRES:
  /// a hub.
  ConflictHook on_conflict{};
  /// True: everything runs inside poll() and get(), on the caller's thread (games, GUIs).
  bool poll = false;
  /// Makes this syncer a peer, which shares `peer://` objects without a hub. `data` then names a
  /// directory, which also holds the peer's key; without one, the key is new at each start.
  /// REQUIRES: no hub and no identity.
  std::optional<PeerOptions> peer{};
};

struct CreateOptions {
  /// "owner", "open", "private", or a rule set.
  Value access = "owner";
  /// Who may read a private object, and is told of this one.
  std::vector<std::string> invite{};
  /// False: lives in the host's memory only; acknowledgements say so.
  bool durable = true;
  /// A JSON Schema that the object has to keep to, for good (docs/guides/schemas.md); null: none. A
  /// write that breaks it throws kSchema at its line; the room refuses what comes otherwise.
  Value schema{};
};

struct TransferOptions {
  /// Changes the owner without asking the new one: for whoever may administer the object.
  bool at_once = false;
  /// The old owner loses what only the invited may do. Otherwise they stay among the invited: of a
  /// private object they are a reader from then on, until the new owner kicks them.
  bool leave = false;
  /// Only while the object has this epoch; 0: whatever it has.
  std::uint64_t if_epoch = 0;
};

/// The stored size of an object before and after Syncer::compact().
struct CompactResult {
  std::uint64_t bytes_before = 0;
  std::uint64_t bytes_after = 0;
};

/// Somebody lets this identity read an object.
struct InvitationNotice {
  std::string url{};
  std::string from{};
  friend bool operator==(const InvitationNotice&, const InvitationNotice&) = default;
};
/// Somebody would like this identity to own an object.
struct OfferNotice {
  std::string url{};
  std::string from{};
  /// When the offer ends, in milliseconds since 1970.
  std::uint64_t until_ms = 0;
  friend bool operator==(const OfferNotice&, const OfferNotice&) = default;
};
/// `by` said no to what this identity asked: "ownership" or "invitation".
struct DeclinedNotice {
  std::string url{};
  std::string what{};
  std::string by{};
  std::string reason{};
  friend bool operator==(const DeclinedNotice&, const DeclinedNotice&) = default;
};
/// What somebody told everybody else who follows an object.
struct EventNotice {
  std::string url{};
  std::string name{};
  Value value{};
  std::string by{};
};
/// One of the others who are here, and what they say of themselves: a name, a cursor.
struct Presence {
  std::uint64_t session = 0;
  Value state{};
};

/// What somebody asks of an object, to be answered once: at once or later, from any thread, within
/// 30 s. Copies are the same question.
class Question {
 public:
  const std::string& url() const;
  /// Who asks.
  const std::string& by() const;
  /// What a method is given; null for a subscription.
  const Value& value() const;

  /// The method's result; for a subscription: they are let in.
  void answer(Value result = {}) const;
  void refuse(const std::string& reason) const;
  void refuse(const Error& error) const;

 private:
  friend class Syncer;
  struct State;
  explicit Question(std::shared_ptr<State> state) : state_(std::move(state)) {}
  std::shared_ptr<State> state_;
};

/// A participant's end of the sync-api. Identity. Thread: any; callbacks run on the syncer's own
/// thread, or inside poll(), and other threads' calls wait for them: whoever calls the syncer or
/// its objects while holding a mutex that a callback locks waits for ever. A forked child must not
/// use it. Destroying it waits shortly for what was written to be acknowledged,
/// then ends all its objects: their handles stay readable and throw kUnavailable on writes. That is
/// forbidden in its own callbacks and observers, and inside transact() and read() of its objects:
/// it ends the program.
class Syncer {
 public:
  /// Throws kMalformed for an identity or URL that is not one, kConflict where the data file is in
  /// use ("in_use", naming the process), holds what somebody else shares through a hub
  /// ("other_identity"), or was used with a hub and now without, or the other way round
  /// ("other_use"). Objects hosted here keep their owners, whoever opens their file.
  explicit Syncer(SyncerOptions options);
  ~Syncer();
  Syncer(const Syncer&) = delete;
  Syncer& operator=(const Syncer&) = delete;

  const std::string& identity() const;
  /// Where other syncers reach the objects hosted here, `ws://127.0.0.1:PORT`; empty when not
  /// listening.
  std::string address() const;
  bool connected() const;

  /// Creates an object owned by this identity; null begins empty. Errors: kConflict (exists),
  /// kMalformed (also a schema that is none), kSchema (it would not begin as its schema says),
  /// kDenied. With `data` and no hub in reach the object begins here and goes up later; if there is
  /// another one at its URL by then, on_conflict decides.
  Pending<DataObject> create(const std::string& url, const Value& initial = Value::object(),
                             CreateOptions options = {});
  /// Gets a live copy; at once, as it was last seen, where `data` has it. Errors: kNotFound,
  /// kDenied, kGone.
  Pending<DataObject> subscribe(const std::string& url);
  /// Ends the copy here, once the hub has what was written to it. With `data` and no hub in reach
  /// it ends at once, and what the hub lacks is in parked(). Without `data` it ends after a while
  /// all the same, and kTimeout says that something is lost.
  Pending<Unit> unsubscribe(const std::string& url);
  /// Deletes the object everywhere. One that began here, and that no hub has confirmed, is
  /// forgotten where none can be reached.
  Pending<Unit> remove(const std::string& url);
  /// Lets an identity read a private object, and tells it.
  Pending<Unit> invite(const std::string& url, const std::string& identity);
  /// Ends an identity's subscriptions, with the reason, and keeps it out until it is invited again.
  Pending<Unit> kick(const std::string& url, const std::string& identity,
                     const std::string& reason = {});
  /// Offers an object to another owner, who has 24 h to accept; until then nothing changes. To
  /// nobody (""): takes the offer back. Errors: kDenied, kConflict ("pending": somebody else has an
  /// offer already; "epoch").
  Pending<Unit> transfer(const std::string& url, const std::string& to,
                         TransferOptions options = {});
  /// Subscribes, as subscribe() does.
  Pending<DataObject> accept(const InvitationNotice& invitation);
  /// Takes the object over. Errors: kDenied where it is not offered any more.
  Pending<Unit> accept(const OfferNotice& offer);
  /// Says no; whoever asked hears the reason, at once or when they are back.
  Pending<Unit> decline(const InvitationNotice& invitation, const std::string& reason = {});
  Pending<Unit> decline(const OfferNotice& offer, const std::string& reason = {});
  /// Gives an object another rule set: "owner", "open", "private", or rules
  /// (docs/guides/access.md). `if_epoch`: only while the object has that epoch; 0: whatever it has.
  /// Errors: kDenied, kMalformed, kConflict ("epoch").
  Pending<Unit> set_access(const std::string& url, Value access, std::uint64_t if_epoch = 0);
  /// Rewrites an object to the size of its content. Open copies carry on by themselves; Yjs clients
  /// must reload (docs/guides/high-rate-data.md). Needs the right `administer`. Errors: kDenied,
  /// kNotFound; kMalformed "unknown_message" from a hub of version 0.1.
  Pending<CompactResult> compact(const std::string& url);
  /// Lets the hub compact an object whenever most of it is history. Errors: as compact().
  Pending<Unit> set_auto_compact(const std::string& url, bool enabled);
  /// Has a method of an object carried out by its owner's program, and brings the result. Errors:
  /// kDenied, kUnavailable (nobody there handles it), kTimeout, and what the method failed with.
  Pending<Value> execute(const std::string& url, const std::string& method, Value parameters = {});
  /// Carries out a method of an object that this identity owns and follows, until the handle is
  /// destroyed. Of several callbacks the last is called. What it throws is the caller's error. The
  /// hub knows of it once a later catch_up() of the object is done.
  Handle on_execute(const std::string& url, const std::string& method,
                    std::function<void(const Question&)> callback);
  /// Decides who may subscribe, where the rules of an object that this identity owns and follows
  /// let only the invited: whoever is let in is invited. Without it the rules alone decide.
  Handle on_subscribe(const std::string& url, std::function<void(const Question&)> callback);

  /// Tells everybody else who follows an object now; nothing is stored. Errors: kDenied,
  /// kUnavailable (it is not followed here now).
  Pending<Unit> send_event(const std::string& url, const std::string& name, Value value = {});
  Handle on_event(const std::string& url, std::function<void(const EventNotice&)> callback);
  /// What the others see of this syncer at an object while it is connected; null: nothing. Throws
  /// kTooLarge above 64 KiB of JSON.
  void set_presence(const std::string& url, Value state);
  /// The others who are at an object followed here.
  std::vector<Presence> presence(const std::string& url) const;
  /// Calls `callback` with the others whenever one of them comes, goes or changes.
  Handle on_presence(const std::string& url,
                     std::function<void(const std::vector<Presence>&)> callback);

  /// Waits until every local change made so far, objects created offline among them, is
  /// acknowledged (durable, where the object is), refused, or waits for a decision (parked()).
  /// Errors: why the hub does not want this syncer (kUnauthenticated, …); kNotFound where it does
  /// not know an object that was written here, which stays as it is (docs/guides/offline.md).
  Pending<Unit> flush();
  /// Waits until an object is the same here and at the hub: what others wrote is here, what was
  /// written here so far is there, or was refused. Errors: kUnavailable, at once, where the hub
  /// cannot be reached now; kNotFound where it is not followed here, or the hub does not know it;
  /// what ended the copy (kGone, kDenied); kConflict where it waits for a decision.
  Pending<Unit> catch_up(const std::string& url);
  /// Waits until every local change made so far is in `data` and survives kill -9 and power loss.
  /// Errors: kInternal "storage" (it goes on trying).
  Pending<Unit> save();
  /// The URLs of the objects followed here, sorted; with `data` also those of earlier runs. A
  /// syncer that hosts names all it hosts, as far as it may read them.
  Pending<std::vector<std::string>> objects();

  /// Local edits that wait for a decision: refused ones, and objects that stopped syncing.
  std::vector<Parked> parked() const;
  /// Makes a parked edit anew on the object as it is now; an object that stopped syncing goes on,
  /// and on_conflict is asked again. Errors: kNotFound (no longer parked; the object is not
  /// subscribed), and what keeps the edit from being made.
  Pending<Unit> resume(const Parked& parked);
  /// Forgets a parked edit; an object that stopped syncing goes on without its local edits. One
  /// that was created here at a URL that is taken ends (kConflict "dropped"): subscribe() gets the
  /// other.
  Pending<Unit> drop(const Parked& parked);

  // What the hub has for this identity comes with the connection. What comes before anybody listens
  // is told to the first who does; by then it may be over.

  /// Calls `callback` for each invitation that arrives.
  Handle on_invitation(std::function<void(const InvitationNotice&)> callback);
  /// Calls `callback` for each object that this identity is offered.
  Handle on_offer(std::function<void(const OfferNotice&)> callback);
  /// Calls `callback` when somebody declined what this identity asked, also while it was away.
  Handle on_declined(std::function<void(const DeclinedNotice&)> callback);
  /// Calls `callback` for a local write that the room refused; the object was rebuilt without it.
  /// With `data` the edit is parked.
  Handle on_refused(std::function<void(const std::string& url, const Error& error)> callback);

  /// Calls `callback` for a change by others that does not keep to the object's schema. It stands:
  /// the room decides, and local edits that it does not know yet may be part of the matter.
  Handle on_violation(std::function<void(const std::string& url, const Error& error)> callback);

  /// Runs what is due, in poll mode: timers, arrived messages, observers. Within an observer or
  /// transact() nothing is due before that is over.
  void poll();

 private:
  friend void trace_messages(Syncer& syncer,
                             std::function<void(bool, std::string_view, const std::string&)> trace);
  Handle handle_action(const std::string& url, const std::string& action,
                       std::function<void(const Question&)> callback);
  class Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace syncline

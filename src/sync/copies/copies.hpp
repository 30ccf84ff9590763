// Copies: one record and one state for each URL of a syncer, and the calls that change that state.
// README.md says what each call does in each state.
#pragma once

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <vector>

#include "sync/flushes.hpp"
#include "sync/replica.hpp"
#include "sync/replica_store.hpp"
#include "sync/session.hpp"

namespace syncline::sync {

class LocalWork;
class StatusWatch;
class Talks;

using Object = std::shared_ptr<object::LiveObject>;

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
  /// For an offline open() of an object that the hub has listed: it is never created again.
  bool must_exist = false;
};

/// Keeps only an error of Copies::refresh() that may pass. A copy that has ended, or that the hub
/// turns away, accepts no write that could be lost.
Result<void> unless_final(const Result<void>& refreshed);

/// The program's calls take a URL as it was typed, and the others a canonical one.
/// Identity. Thread: its syncer's executor.
class Copies {
 public:
  enum class State {
    kAbsent,
    kSubscribing,
    kCreating,
    kOpen,
    kLeaving,
    kClosed,
    kLoading,
    kDeleting,
    kDamaged,
    kEnded,
  };
  enum class Purpose { kCreate, kSubscribe, kOther };
  enum class StoredCopy { kDelete, kKeep };
  /// One of those that keep a copy open: the program's subscription, or a hold.
  using User = std::uint64_t;
  static constexpr User kSubscriber = 0;

  /// All must outlive it. The constructor uses none.
  struct Ports {
    const Options& options;
    ReplicaContext& context;
    Session& session;
    /// Null without a storage.
    ReplicaStore* store;
    Flushes& flushes;
    Talks& talks;
    LocalWork& local;
    StatusWatch& status;
  };
  explicit Copies(const Ports& ports) : ports_(ports), session_(ports.session) {}

  /// Reads the store, and then starts the link.
  void start();
  /// Ends all objects for the program, and calls none of its observers again. Local changes are
  /// still sent. May be called from a callback.
  void abandon();
  /// The first and the last step of the syncer's end: writes fail; the calls that wait fail.
  void detach();
  void fail_all(const Error& why);

  // ---- states (copies.cpp)
  State state_of(const std::string& url) const;
  Result<std::string> canonical(const std::string& typed) const;
  /// Returns null unless the copy is in memory.
  std::shared_ptr<Replica> replica(const std::string& url) const { return record(url).replica; }
  /// The same for a URL as it was typed.
  std::shared_ptr<Replica> find(const std::string& typed) const;
  /// All replicas, in the order of their URLs.
  auto replicas() const {
    return records_ | std::views::values | std::views::transform(&Record::replica) |
           std::views::filter([](const auto& replica) { return replica != nullptr; });
  }
  /// Whether the copy is stored, but not in memory.
  bool is_closed(const std::string& url) const;
  bool has_copy(const std::string& url) const { return record(url).replica || is_closed(url); }
  const Error* damaged(const std::string& url) const;
  std::vector<std::string> closed_urls() const;
  /// The sorted URLs of all copies, except those with a stored deletion.
  std::vector<std::string> urls() const;
  /// The number of copies that are being read.
  std::size_t loading() const { return loading_; }
  /// That, and those that are about to leave memory.
  std::size_t in_transit() const {
    return loading_ + unwanted_.size() - std::min(unwanted_.size(), borrowed_.size());
  }
  /// As ReplicaStore::seq_of(), or 0 without a storage.
  std::uint64_t stored_seq(const std::string& url) const {
    return ports_.store != nullptr ? ports_.store->seq_of(url) : 0;
  }
  /// As Session::Hooks has it.
  std::string awaited_creation(const bus::Body& request) const;

  // ---- waiting
  /// Calls back in a later turn, once the store is read. If that has failed, so does every call.
  void when_ready(Done<void> done);
  /// Calls `then` with the canonical URL once the store is read, and a closed copy is loaded. It
  /// may do so at once. kCreate loads nothing. A deletion delays the call, except for kOther, and
  /// fails it if it stays stored. The copy may turn out to be damaged().
  void when_usable(const std::string& typed, Purpose purpose,
                   const std::function<void(const std::string& url)>& then, const Fail& fail);
  /// Calls back once an object that has begun here is at the host, or at once. It fails if another
  /// object has its URL, until the program has resolved that conflict.
  void once_shared(const std::string& typed, Done<void> then);
  /// Waits until an object is the same here and at the host. With `seq`, the copy needs only the
  /// updates up to that number. Errors: kUnavailable, at once, if the host is out of reach;
  /// kNotFound if there is no copy, or the host lacks the object; what has ended or holds the copy.
  void catch_up(const std::string& typed, Done<void> done, std::optional<std::uint64_t> seq = {});
  /// The same for any copy, also a closed one, but it does not wait for local edits. It succeeds
  /// without a copy.
  void refresh(const std::string& typed, Done<void> done, std::optional<std::uint64_t> seq = {});
  /// Until the handle ends, the copy is not unloaded by itself.
  Handle borrow(const std::string& url);
  /// Waits until every local change so far survives a crash, if there is a storage.
  void save(Done<void> done);

  // ---- opening (opening.cpp)
  /// Creates an object owned by this identity. With a storage and no host in reach, it is answered
  /// once it is stored here. Errors: kConflict ("exists", "deleting"), kMalformed, kDenied,
  /// kSchema.
  void create(const std::string& typed, const Value& initial, CreateRequest request,
              Done<Object> done);
  /// The same from a document (update v1).
  void create_from(const std::string& typed, Bytes state, CreateRequest request, Done<Object> done);
  /// Gets a live copy; the same one for every caller. It has the last paths `only`
  /// (access/sight.hpp) of each user, unless the host is out of reach. Errors: kNotFound, kDenied,
  /// kGone, kMalformed.
  void subscribe(const std::string& typed, Done<Object> done, const Value& only = {},
                 User user = kSubscriber);
  /// Subscribes, or creates the object if it does not exist or the device is offline.
  void open(const std::string& typed, const Value& initial, CreateRequest request,
            Done<Object> done);
  /// Merges a document (update v1) into an open copy. Errors: kNotFound, kMalformed, kDenied.
  Result<void> import(const std::string& typed, const Bytes& update);
  /// Stores a whole and current copy of an object, and leaves it closed unless it is open.
  void download(const std::string& url, const Done<void>& done);
  /// Applies the large state of an object without a copy, outside the lock. The handle must live
  /// while the answer is handled.
  Handle preload(const bus::Subscribed& subscribed);

  // ---- ending (copies.cpp); each is answered once the change is stored
  /// Ends a hold. If that was the last user, it ends the copy once no edit can be lost by that.
  void release(const std::string& typed, User user);
  /// This and close() end only the subscription of a copy that is held.
  /// Waits for what was written, and ends the copy. With a storage it does not wait offline: with
  /// kDelete, unacknowledged edits are listed as rejected; kKeep ends in close().
  void unsubscribe(const std::string& typed, Done<void> done,
                   StoredCopy stored = StoredCopy::kDelete);
  /// Ends the program's object, and leaves its copy in the storage. Its edits are still sent.
  /// Errors: kNotFound; kMalformed without a data file.
  void close(const std::string& typed, Done<void> done);
  /// Ends the copy at once, if there is one, and deletes all that the storage has of the object.
  void forget(const std::string& typed, Done<void> done);
  /// Deletes the object everywhere, or cancels a create() that was never sent.
  void remove(const std::string& typed, Done<void> done);
  /// Ends the program's object with `why`, and leaves its copy and its unsent edits in the store.
  void shelve(const std::string& url, const Error& why);

  // ---- closed copies; each REQUIRES is_closed(), and calls back in a later turn
  /// Gives the copy its replica, which is unloaded again unless the program opens it.
  void load(const std::string& url, Done<void> done);
  /// Reads the copy, and leaves it closed.
  void peek(const std::string& url, std::function<void(const Result<Kept>&)> done);
  /// Deletes the copy with its edits, unless it was opened meanwhile or `is_meant` returns false.
  void erase(const std::string& url, Done<void> done, std::function<bool()> is_meant = nullptr);

  // ---- events, as in LinkEvents and ReplicaContext
  void on_up();
  void on_down();
  /// The hub has deleted the object.
  void on_deleted(Replica& replica);
  void on_settled(const Replica& replica);
  void on_created(const Replica& replica);
  bool on_not_created(const Replica& replica, const Error& error);
  void on_renamed(Replica& replica, const std::string& from);
  void on_ended(Replica& replica);

 private:
  struct Creating {
    /// The create(), and then those that have asked for a copy meanwhile.
    std::vector<Done<Object>> calls;
    Handle timeout;
  };
  struct Reading {
    std::vector<std::function<void(const Result<Kept>&)>> peeks;
    std::vector<Done<void>> loads;
  };
  struct Record {
    std::shared_ptr<Replica> replica;
    /// The paths of each, which may be null.
    std::map<User, Value> users;
    /// Whether an unsubscribe() or close() is about to end the replica's object.
    bool is_leaving = false;
    /// The calls that wait for the answer to a first subscription, for a creation, or for the
    /// store.
    std::vector<Done<Object>> subscribers;
    std::unique_ptr<Creating> creating;
    std::unique_ptr<Reading> reading;
    /// For catch_up(): the last object that has ended here, and the error if that was a denial.
    std::weak_ptr<object::LiveObject> last_object;
    std::optional<Error> denial;

    bool is_blank() const;
  };

  const Record& record(const std::string& url) const;
  /// Drops the record if it says nothing.
  void prune(const std::string& url);
  void set_replica(const std::string& url, std::shared_ptr<Replica> replica);
  std::shared_ptr<Replica> add(const std::string& url, std::unique_ptr<crdt::Doc> doc);
  std::unique_ptr<Creating> take_creating(const std::string& url);
  void skip_caches_at_start();
  void opened(const Result<void>& read);
  void await_deletion(const std::string& url, std::function<void()> retry,
                      std::function<void()> fail);
  void retire_ended();
  enum class OwnEdits { kAwait, kIgnore };
  void await_updates(const std::string& url, Done<void> done, std::optional<std::uint64_t> seq,
                     OwnEdits own);

  void create_with(const std::string& typed, std::unique_ptr<crdt::Doc> doc, Bytes state,
                   CreateRequest request, Done<Object> done);
  void create_stored(std::unique_ptr<crdt::Doc> doc, bus::Create create, Done<Object> done);
  void create_offline(const std::string& url);
  void get_copy(const std::string& typed, const Value& only, std::optional<User> user,
                const Done<Object>& done);
  /// Returns the paths of all users.
  Value selection_of(const std::string& url) const;
  /// Returns whether others still use the copy.
  bool remove_user(Replica& replica, User user);
  void subscribed(const std::string& url, const Value& only, Result<Answer> answer);
  content::TypedForms typed_forms(const CreateRequest& request) const;

  bool is_leaving(const Replica& replica) const { return record(replica.url()).is_leaving; }
  void unsubscribe_now(Replica& replica, const Done<void>& done);
  void forget_now(const std::string& typed, const Done<void>& done);
  void remove_at_hub(const std::string& url, const Done<void>& done);
  /// Returns the name under which the object is listed as damaged, if it is.
  std::optional<std::string> damaged_name(const std::string& typed) const;
  void discard_damaged(const std::string& name, Done<void> done);

  Replica& restore(const std::string& url, const Kept& kept);
  Reading& read(const std::string& url);
  void loaded(const std::string& url, const Result<Kept>& kept);
  void unload_later(const std::string& url);
  bool is_idle(const Replica& replica) const;
  void unload(Replica& replica);

  const Ports ports_;
  Session& session_;
  /// Nothing before the store was read; then whether it could be.
  std::optional<Result<void>> ready_;
  std::vector<Done<void>> awaiting_store_;
  std::map<std::string, Record> records_;
  /// The size of `records_` at which those of expired objects are dropped.
  std::size_t sweep_at_ = 0;
  std::size_t loading_ = 0;
  /// The replicas whose objects the program does not have. Each is unloaded once it is idle.
  std::set<std::string> unwanted_;
  /// Those that may have become idle in this turn, and those that must stay.
  std::set<std::string> unload_due_;
  std::multiset<std::string> borrowed_;
  /// The time of the last creation. Each gets a later one.
  std::int64_t created_ms_ = 0;
  /// The replicas that have ended in this turn.
  std::vector<std::shared_ptr<Replica>> ended_;
  /// The result of preload().
  std::unique_ptr<crdt::Doc> preloaded_;
};

}  // namespace syncline::sync

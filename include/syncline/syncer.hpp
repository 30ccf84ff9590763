// Syncer: creates, shares and subscribes to data objects; sends local changes and applies remote
// ones.
//
//     syncline::Syncer alice{{.identity = "hyperty://example.org/alice", .hub = "ws://host:4455"}};
//     auto board = alice.open("comm://example.org/board", {{"title", "Plan"}}).get();
//     board["title"] = "Plan B";
#pragma once

#include <chrono>
#include <functional>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "syncline/callback.hpp"
#include "syncline/conflict.hpp"
#include "syncline/data_object.hpp"
#include "syncline/edit.hpp"
#include "syncline/error.hpp"
#include "syncline/handle.hpp"
#include "syncline/hold.hpp"
#include "syncline/live_list.hpp"
#include "syncline/peer.hpp"
#include "syncline/pending.hpp"
#include "syncline/sync_status.hpp"
#include "syncline/value.hpp"
#include "syncline/versions.hpp"

namespace syncline {

namespace detail {
struct Holding;
struct ListState;
struct TokenRequestState;
}  // namespace detail

/// A syncer's request for a token. Copies refer to the same request. Only the first answer counts,
/// and none after its connection or syncer has ended. Thread: any.
class TokenRequest {
 public:
  explicit TokenRequest(std::shared_ptr<detail::TokenRequestState> state)
      : state_(std::move(state)) {}

  void answer(std::string token) const;
  /// Fails the connection attempt with kUnauthenticated, or with `error`. The syncer tries again.
  void refuse(const std::string& reason) const;
  void refuse(const Error& error) const;

 private:
  std::shared_ptr<detail::TokenRequestState> state_;
};

struct SyncerOptions {
  /// The syncer's identity, `hyperty://domain/name`. May be empty if `data` or the token names it.
  std::string identity{};
  /// The hub's address: `ws://host:port`, or `wss://host` for TLS. If it is empty, this
  /// syncer hosts the objects that it creates.
  std::string hub{};
  /// A file that keeps objects across restarts; empty for memory only. One process at a time can
  /// open it.
  ///
  /// With a hub, it holds the identity, the local copies and all unacknowledged edits. Objects can
  /// then be created, read and written offline, and each edit is sent once. Its objects stay
  /// subscribed until unsubscribe(). A backup of the file may be restored at any time.
  ///
  /// Without a hub, it holds the hosted objects.
  std::string data{};
  /// A loopback address on which to accept other syncers; "127.0.0.1:0" picks a port. Clients are
  /// not authenticated. Needs an empty `hub`.
  std::string listen{};
  /// A token for hubs that ask for one.
  std::string token{};
  /// Returns a token, instead of `token`. The syncer calls it on its own thread, for each
  /// connection and before the current token expires. If it throws, that connection attempt fails.
  /// Other threads can read and write meanwhile, except in poll mode.
  std::function<std::string()> new_token{};
  /// Decides about concurrent and rejected edits (conflict.hpp). Needs a hub.
  ConflictHook on_conflict{};
  /// True: everything runs inside poll() and get(), on the caller's thread (games, GUIs).
  bool poll = false;
  /// Makes this syncer a peer, which shares `peer://` objects without a hub. `data` then names a
  /// directory, which also holds the peer's key; without one, the key is new at each start.
  /// REQUIRES: no hub and no identity.
  std::optional<PeerOptions> peer{};
  /// Whether large messages to and from `hub`, or the clients of `listen`, may be compressed. On a
  /// fast network, large objects open sooner without.
  bool compression = true;
  /// If false, a written object with the member "$type" is data, and never names a stored kind.
  bool typed_forms = true;
  /// A write or transaction that reorders a plain list throws kMalformed "strict_lists", and
  /// changes nothing. Use an OrderedList or a Tree (docs/reference/merging.md#strict-lists). False
  /// allows it, at the risk of the edits that others make meanwhile.
  bool strict_lists = true;
  /// Must be true.
  bool strict_defaults = true;
  /// The version of this program (docs/guides/new-version.md). An object with a higher minimum
  /// ends, or fails to open, with kDenied "upgrade_required". `data` keeps its unsent edits for the
  /// upgraded program.
  std::uint64_t app_version = 0;
  /// As `new_token`, but it may return at once and answer later. It needs `identity`, or else
  /// `token` or `new_token`, which then only serve the constructor to find the identity.
  Callback<void(const TokenRequest&)> async_token{};

  // The options from here to `load_on_demand` need a hub.

  /// An HTTP proxy: `http://host:port`, or `http://user:password@host:port` with a percent-encoded
  /// login. "env" reads `https_proxy`, `http_proxy` and `no_proxy`. Empty: a direct connection.
  std::string proxy{};
  /// Names and values of further HTTP headers for the WebSocket handshake.
  std::vector<std::pair<std::string, std::string>> headers{};
  /// 32 random bytes that encrypt `data`; empty for a plain file. See also rekey_data().
  Value::Binary data_key{};
  /// If true, an object's edits wait while an earlier one is unacknowledged for a second. Edits
  /// that have waited, also offline, are sent without the values that they overwrite themselves.
  /// Other clients, history and rules never see those values.
  bool merge_when_slow = false;
  /// How long changes may wait to share one write to `data`. A crash can lose the unsent edits of
  /// that time. save() and the destructor write at once.
  std::chrono::milliseconds save_interval{0};
  /// If true, the copies in `data` stay closed until subscribe() or open() asks for them, except
  /// those with unsent edits. A closed copy takes no memory and gets no updates.
  bool load_on_demand = false;

  // These three take no other value.
  bool strict_resume = true;
  int edition = 1;
  bool local_first = true;
};

/// Changes the `data_key` of a closed data file. An empty key means a plain file, so this also
/// converts. A copy replaces the file in one step; after an error the file is as it was.
///
/// Throws kNotFound; kMalformed for a key of the wrong size; kConflict "wrong_key",
/// "not_encrypted", "in_use" or "other_use"; kInternal if the file is damaged or the copy cannot be
/// written.
void rekey_data(const std::string& path, const Value::Binary& old_key,
                const Value::Binary& new_key);

/// The identities that an object has invited, and those that it has banned.
struct ObjectMembers {
  struct Member {
    std::string identity{};
    std::optional<std::string> role{};
    friend bool operator==(const Member&, const Member&) = default;
  };
  struct Kick {
    std::string identity{};
    std::string reason{};
    friend bool operator==(const Kick&, const Kick&) = default;
  };

  std::vector<Member> members{};
  /// nullopt without the right `administer`.
  std::optional<std::vector<Kick>> kicked{};
};

struct CreateOptions {
  /// "owner", "open", "private", "members", or a rule set. Null is "members" on a hub with tokens,
  /// and otherwise "owner".
  Value access{};
  /// Identities to invite. Each may read a private object, and is notified.
  std::vector<std::string> invite{};
  /// If false, the host keeps the object in memory only.
  bool durable = true;
  /// A JSON Schema that the object must always satisfy (docs/guides/schemas.md), or null. A write
  /// that violates it throws kSchema.
  Value schema{};
  /// As SyncerOptions::typed_forms, for the initial value. Either can turn them off.
  bool typed_forms = true;
  /// The lowest SyncerOptions::app_version that may subscribe.
  std::uint64_t min_app_version = 0;
  /// The first members, as for set_member(). They need the right `administer`. If one is invalid,
  /// nothing is created.
  std::vector<ObjectMembers::Member> members{};
};

/// The paths of a partial subscription, such as `{"/rooms/kitchen", "/players/*/name"}`.
struct SelectedPaths {
  /// Selects the whole object. An empty vector selects nothing.
  SelectedPaths() = default;
  SelectedPaths(std::initializer_list<std::string> list) : paths(list) {}
  // NOLINTNEXTLINE(google-explicit-constructor): it stands for a list
  SelectedPaths(std::vector<std::string> list) : paths(std::move(list)) {}

  std::optional<std::vector<std::string>> paths;
};

struct SubscribeOptions {
  /// The part of the object to subscribe to (docs/guides/partial.md).
  SelectedPaths only{};
};

struct UnsubscribeOptions {
  /// If true, the copy stays in the data file (docs/guides/offline.md); if false, it is deleted.
  bool keep = true;
};

struct RevertOptions {
  /// The members to restore, such as `{"/text"}`. A path has only map keys.
  SelectedPaths only{};
};

struct TransferOptions {
  /// Transfers without waiting for acceptance. Needs the right to administer the object.
  bool at_once = false;
  /// If false, the previous owner is added to the invited, and so can still read a private object.
  bool leave = false;
  /// The epoch that the object must have; 0 accepts any.
  std::uint64_t if_epoch = 0;
};

/// The stored size of an object before and after Syncer::compact().
struct CompactResult {
  std::uint64_t bytes_before = 0;
  std::uint64_t bytes_after = 0;
};

/// An invitation of this identity to an object.
struct InvitationNotice {
  std::string url{};
  std::string from{};
  friend bool operator==(const InvitationNotice&, const InvitationNotice&) = default;
};
/// An offer to this identity to own an object.
struct OfferNotice {
  std::string url{};
  std::string from{};
  /// When the offer ends, in milliseconds since 1970.
  std::uint64_t until_ms = 0;
  friend bool operator==(const OfferNotice&, const OfferNotice&) = default;
};
/// `by` has declined this identity's offer or invitation. `what` is "ownership" or "invitation".
struct DeclinedNotice {
  std::string url{};
  std::string what{};
  std::string by{};
  std::string reason{};
  friend bool operator==(const DeclinedNotice&, const DeclinedNotice&) = default;
};
/// An event that another subscriber has sent.
struct EventNotice {
  std::string url{};
  std::string name{};
  Value value{};
  std::string by{};
};
/// The presence of another subscriber, such as its name and cursor.
struct Presence {
  std::uint64_t session = 0;
  Value state{};
};

/// Whether a syncer can reach its hub.
struct ConnectionStatus {
  bool connected = false;
  /// Why it cannot. A syncer that has been connected keeps trying, also with a rejected token.
  /// Before its first connection, it gives up if the hub rejects its identity or a fixed `token`.
  /// With `new_token` it tries again, unless the token is another identity's.
  std::optional<Error> error{};
};

/// Returns the URL of the object that Yjs providers open under this room name. Throws kMalformed.
std::string room_url(std::string_view name);

/// An incoming method call or join request. Answer it once, within 30 s. Copies refer to the same
/// request. Thread: any.
class Question {
 public:
  const std::string& url() const;
  /// The caller's identity.
  const std::string& by() const;
  /// The method's parameters; null for a join request.
  const Value& value() const;

  /// Returns the method's result, or admits the caller.
  void answer(Value result = {}) const;
  void refuse(const std::string& reason) const;
  void refuse(const Error& error) const;

 private:
  friend class Syncer;
  struct State;
  explicit Question(std::shared_ptr<State> state) : state_(std::move(state)) {}
  std::shared_ptr<State> state_;
};

/// One identity's connection to a hub. It reconnects by itself.
///
/// Thread: any. Callbacks run on the syncer's own thread, or inside poll(), and calls from other
/// threads wait for them. So do not call the syncer or its objects while you hold a mutex that a
/// callback locks. A forked child must not use the syncer.
///
/// The destructor waits up to 2 s for acknowledgements, and logs a warning if it then drops writes.
/// It ends all objects: they stay readable, and writes throw kUnavailable. Other threads may use
/// objects, handles and requests meanwhile.
///
/// A syncer may be destroyed in its own callback or coroutine, or inside transact() or read(). The
/// destructor then ends its objects and requests at once, and no callback runs afterwards. A
/// background thread sends the last writes and closes the data file. The program's exit waits for
/// that, and so does a new syncer with `data` or `listen`, unless it starts in that same callback.
class Syncer {
 public:
  /// Throws kMalformed for an invalid identity or URL, or an "unknown_edition". Throws kConflict if
  /// the data file is "in_use", belongs to an "other_identity", or was made for an "other_use":
  /// with a hub and now without, or the reverse. The reason is "wrong_key" if `data_key` is wrong
  /// or missing, and "not_encrypted" if it is given for a plain file.
  ///
  /// With an identity provider's token, and no identity in the options or the data file, it waits
  /// for the hub to name the identity. It then also throws kUnauthenticated, kUnavailable or
  /// kTimeout.
  ///
  /// With an identity only in the data file, the token must be that identity's. If the hub is
  /// needed to tell, it waits up to 3 s. Throws kUnauthenticated if `new_token` returns an empty
  /// token, and the hub requires one.
  explicit Syncer(SyncerOptions options);
  ~Syncer();
  Syncer(const Syncer&) = delete;
  Syncer& operator=(const Syncer&) = delete;
  /// Objects, handles and requests stay valid. Calls on the moved-from syncer throw kUnavailable.
  Syncer(Syncer&& other) noexcept = default;
  Syncer& operator=(Syncer&& other) noexcept = default;

  const std::string& identity() const;
  /// Returns `ws://127.0.0.1:PORT` if `listen` is set, and otherwise an empty string.
  std::string address() const;
  bool connected() const;
  /// Connects without waiting for the pause, or shows the hub a new token from the token function.
  /// Call it when the user's groups or grants have changed. Later requests and the open objects
  /// then have the new rights. Errors: kUnavailable, kTimeout;
  /// kUnauthenticated for a rejected token, which leaves a live connection as it is.
  Pending<Unit> reconnect();
  /// Calls `callback` with the status once that is known, and then whenever it changes.
  Handle on_connection(Callback<void(const ConnectionStatus&)> callback);
  /// The unsent and the rejected work of all objects, including closed ones. A write counts at
  /// once.
  SyncStatus sync_status() const;
  /// Calls `callback` with that status in a later turn, and then whenever it changes.
  Handle on_sync_status(Callback<void(const SyncStatus&)> callback);

  // The default options are not `{}`, which g++ before 12.3 destroys twice in a co_await.

  /// Subscribes to an object, and creates it with `initial` and `options` if it does not exist. If
  /// clients race, one creates it. With `data` this works offline: the edits merge with an object
  /// that was opened with the same `initial`, and on_conflict decides about any other. Errors:
  /// kDenied, kMalformed, kSchema.
  Pending<DataObject> open(const std::string& url, const Value& initial = Value::object(),
                           CreateOptions options = CreateOptions());
  /// Creates an object that this identity owns. With `data` this works offline, and on_conflict
  /// decides if the URL turns out to be in use. Errors: kConflict "exists", kDenied, kMalformed
  /// (also for an invalid schema), kSchema.
  Pending<DataObject> create(const std::string& url, const Value& initial = Value::object(),
                             CreateOptions options = CreateOptions());
  /// Returns a live copy. One that `data` has is returned at once, in its last known state. Errors:
  /// kNotFound, kDenied, kGone.
  Pending<DataObject> subscribe(const std::string& url);
  /// The same for a part of the object. Each call of subscribe() or open() sets the paths of the
  /// one copy, and waits for their content unless the hub is out of reach. A whole copy in `data`
  /// stays whole until forget(). Also kMalformed.
  Pending<DataObject> subscribe(const std::string& url, const SubscribeOptions& options);
  /// As subscribe(), but it counts: the copy has the paths of all its holders, and ends once it is
  /// neither held nor subscribed. So several screens can share an object.
  Pending<Hold> hold(const std::string& url, const SubscribeOptions& options = SubscribeOptions());
  /// Opens the object if it is closed, runs `function` on it as one transaction, and closes it
  /// again. With `data` this works offline, and completes when the edit is saved. Errors: those of
  /// subscribe() and save(); kUnavailable offline without a copy; what `function` throws.
  Pending<Unit> change(const std::string& url, ChangeFunction function);
  /// The same for many objects, in one turn and one write to `data`. The hub accepts or rejects
  /// each edit separately. Returns the objects that have failed; the others are changed.
  Pending<std::vector<ChangeFailure>> change_all(std::vector<std::string> urls,
                                                 ChangeFunction function);
  /// Ends the program's object once the hub has its edits; a subscribe() or open() before then
  /// keeps it. Offline, a syncer without `data` gives up after a while with kTimeout, and the edits
  /// are lost. One with `data` does not wait then. The copy stays in that file, and its edits go
  /// out later; forget() deletes it. An object that is held stays open until its last hold ends.
  Pending<Unit> unsubscribe(const std::string& url);
  /// With `keep`, it ends the program's object at once, and completes when that is saved. Its
  /// unsent edits still go out, and subscribe() gives a new object, also offline. Also kMalformed
  /// with a hub but no `data`; the errors of save(). Without `keep`, it waits as unsubscribe(url)
  /// does, and then deletes the copy. Edits that the hub lacks become rejected edits.
  Pending<Unit> unsubscribe(const std::string& url, const UnsubscribeOptions& options);
  /// Ends the local copy at once, and deletes it from `data` with its unsent and rejected edits and
  /// its files. It also works offline, for a closed or damaged copy, and without one. The hub's
  /// object stays. Errors: kMalformed without a hub; those of save().
  Pending<Unit> forget(const std::string& url);
  /// Deletes the object for all subscribers. Offline, it cancels a create() that was never sent.
  /// With `data`, it also stores the deletion of an object that the device has
  /// from the hub. That spares a newer object at the URL. Errors: kNotFound, kDenied, kGone.
  Pending<Unit> remove(const std::string& url);
  /// Lets an identity read a private object, and notifies it.
  Pending<Unit> invite(const std::string& url, const std::string& identity);
  /// Invites an identity or "group:NAME" with a role, or changes its role (docs/guides/access.md).
  /// Needs the right `administer`. Errors: kDenied; kMalformed for an invalid or unknown role.
  Pending<Unit> set_member(const std::string& url, const std::string& identity,
                           const std::optional<std::string>& role);
  /// Takes away an identity's invitation and role. It neither bans nor lifts a ban. Needs the right
  /// `administer`, except for a member that removes itself.
  Pending<Unit> remove_member(const std::string& url, const std::string& identity);
  Pending<ObjectMembers> members(const std::string& url);
  /// Asks the hub whether this identity may do `action`, such as "write", at the JSON pointer
  /// `path`. The answer is false if it may not read the object.
  Pending<bool> can(const std::string& url, const std::string& action,
                    const std::string& path = std::string());
  /// Ends an identity's subscriptions, with the reason, and keeps it out until it is invited again.
  Pending<Unit> kick(const std::string& url, const std::string& identity,
                     const std::string& reason = {});
  /// Offers ownership for 24 h. An empty `to` withdraws the offer. Errors: kDenied, kConflict
  /// ("pending" if another identity has an offer; "epoch").
  Pending<Unit> transfer(const std::string& url, const std::string& to,
                         TransferOptions options = {});
  /// Subscribes, as subscribe() does.
  Pending<DataObject> accept(const InvitationNotice& invitation);
  /// Takes over ownership. Errors: kDenied if the offer has ended.
  Pending<Unit> accept(const OfferNotice& offer);
  /// Declines. The sender is notified with the reason, when it is next connected.
  Pending<Unit> decline(const InvitationNotice& invitation, const std::string& reason = {});
  Pending<Unit> decline(const OfferNotice& offer, const std::string& reason = {});
  /// Replaces the access rules with "owner", "open", "private", "members" or a rule set
  /// (docs/guides/access.md). A nonzero `if_epoch` is the epoch that the object must have. Errors:
  /// kDenied, kMalformed, kConflict "epoch".
  Pending<Unit> set_access(const std::string& url, Value access, std::uint64_t if_epoch = 0);
  /// Replaces the schema and edits the content in one step, or changes nothing
  /// (docs/guides/new-version.md). A null `schema` removes it. Needs the rights to administer and
  /// to read everything. It is never sent twice. Errors: kSchema if the result does not fit;
  /// kMalformed; kConflict "epoch"; those of edit().
  Pending<SetSchemaResult> set_schema(const std::string& url, Value schema,
                                      SetSchemaOptions options = SetSchemaOptions());
  /// Rewrites an object to the size of its content. Open copies carry on by themselves; Yjs clients
  /// must reload (docs/guides/high-rate-data.md). Needs the right `administer`. Errors: kDenied,
  /// kNotFound.
  Pending<CompactResult> compact(const std::string& url);
  /// Lets the hub compact an object whenever most of it is history. Errors: as compact().
  Pending<Unit> set_auto_compact(const std::string& url, bool enabled);
  /// Calls a method in the owner's program. Errors: kDenied, kUnavailable (no handler), kTimeout,
  /// and the handler's own.
  Pending<Value> execute(const std::string& url, const std::string& method, Value parameters = {});
  /// The same, but the method does not start later than `deadline` after this call. Otherwise the
  /// error is kTimeout "deadline". A method that has started may take longer. The last to check is
  /// a C++ handler, or the hub for other handlers.
  Pending<Value> execute(const std::string& url, const std::string& method, Value parameters,
                         std::chrono::milliseconds deadline);
  /// Serves a method of an object that this identity owns and is subscribed to. Of several handlers
  /// the last is called, and its exception becomes the caller's error. The hub knows the handler
  /// once a later catch_up() has completed.
  Handle on_execute(const std::string& url, const std::string& method,
                    Callback<void(const Question&)> callback);
  /// Decides about join requests of uninvited identities, for an object that this identity owns and
  /// is subscribed to. An admitted identity becomes invited. Throws kMalformed "unsupported" for a
  /// `peer://` object, whose members join by ticket or invitation.
  Handle on_subscribe(const std::string& url, Callback<void(const Question&)> callback);

  /// Has the hub apply `operations` in one step, all or none, without a subscription
  /// (docs/guides/conditional-writes.md). It sees the changes that the hub has, so flush() local
  /// ones first. It is never sent twice. Errors: kConflict "test_failed" or "base_conflict";
  /// "unknown_outcome" if a conditional one may have been applied; those of a write.
  Pending<EditResult> edit(const std::string& url, std::vector<EditOperation> operations,
                           const EditOptions& options = EditOptions());

  // History (docs/guides/history.md). These calls need the right `history` or `administer`. They
  // see the changes that the hub has, so flush() local ones first. Errors: kDenied, kConflict
  // "no_history", kNotFound "no_version", kMalformed.

  /// Returns one page of an object's versions.
  Pending<VersionList> history(const std::string& url, VersionQuery query = VersionQuery());
  /// Returns the content that `root` had at a version, as JSON.
  Pending<Value> read_at(const std::string& url, const VersionId& at,
                         const std::string& root = "data");
  /// Returns all roots at a version as a Yjs update (format 1), to be applied to an empty document.
  Pending<Value::Binary> export_at(const std::string& url, const VersionId& at);
  /// Restores the content of a version as a new change by this identity. Further errors: those of a
  /// write.
  Pending<RevertResult> revert(const std::string& url, const VersionId& at);
  /// The same for some members. One that the version lacked is removed. Further errors: kMalformed
  /// for a list index or `*`; kNotFound "no_value" for a missing parent.
  Pending<RevertResult> revert(const std::string& url, const VersionId& at,
                               const RevertOptions& options);
  /// Names a version, which exempts it from retention. Needs the right to write too. Further
  /// errors: kConflict "name_taken".
  Pending<Version> name_version(const std::string& url, const VersionId& at,
                                const std::string& name);
  /// Removes the name of a version, if it has one.
  Pending<Unit> remove_version_name(const std::string& url, const VersionId& at);

  /// Sends an event to the other current subscribers. It is not stored. Errors: kDenied,
  /// kUnavailable (not subscribed, or offline).
  Pending<Unit> send_event(const std::string& url, const std::string& name, Value value = {});
  Handle on_event(const std::string& url, Callback<void(const EventNotice&)> callback);
  /// Publishes this syncer's presence while it is connected; null clears it. Throws kTooLarge above
  /// 64 KiB of JSON.
  void set_presence(const std::string& url, Value state);
  /// Returns the presence of the other subscribers.
  std::vector<Presence> presence(const std::string& url) const;
  /// Calls `callback` with all other subscribers' presence whenever one changes.
  Handle on_presence(const std::string& url, Callback<void(const std::vector<Presence>&)> callback);

  /// Completes when every local change, attached file and stored deletion so far is acknowledged,
  /// rejected or undecided. Errors: kUnauthenticated and others if the hub rejects this syncer;
  /// kNotFound if it does not know an edited object (docs/guides/offline.md); once, the hub's error
  /// for a rejected write that neither on_rejected() nor `data` has.
  Pending<Unit> flush();
  /// Completes when the local copy and the hub have each other's changes. Errors: kUnavailable, at
  /// once, while offline; kNotFound if the object is not subscribed or the hub does not know it;
  /// kGone or kDenied if the copy has ended; kConflict if it waits for a decision.
  Pending<Unit> catch_up(const std::string& url);
  /// Completes when every local change so far is durable in `data`. Errors: kMalformed without
  /// `data`; kInternal "storage", while the syncer keeps retrying.
  Pending<Unit> save();
  /// Returns the sorted URLs of the subscribed objects, and of all copies in `data`. A hosting
  /// syncer returns all hosted objects that it may read.
  Pending<std::vector<std::string>> objects();
  /// Waits until the hub has all edits and copies, or no object has finished for `timeout`, and
  /// then calls wipe(). If that would lose an edit, it throws kConflict "unsent_edits" or
  /// "rejected_edits" instead, deletes nothing, and the syncer goes on. It also throws as wipe()
  /// does.
  void sign_out(std::chrono::milliseconds timeout = std::chrono::seconds(5));
  /// Ends this syncer as its destructor does, and deletes the data file with its unsent
  /// and rejected edits. Its lists become empty. Later calls throw kUnavailable. Throws kMalformed
  /// without a hub, kConflict "inside" in a callback or transaction, and kInternal "not_writable"
  /// if a file stays.
  void wipe();
  /// Lists the objects that match `glob` and that this identity may read, and keeps that list
  /// current (docs/guides/lists.md). Errors: kMalformed; kUnavailable; kTooFast for too many lists.
  Pending<LiveList> watch_list(const std::string& glob,
                               const WatchListOptions& options = WatchListOptions());
  /// The same, but it returns the page once. Offline, it answers only if a kept list has every
  /// object that it could match, and otherwise waits for the hub.
  Pending<ListResult> read_list(const std::string& glob,
                                const WatchListOptions& options = WatchListOptions());
  /// Deletes from `data` the list that has this glob and these options, with the copies that only
  /// it has kept. An open list stays. See also LiveList::forget().
  Pending<Unit> forget_list(const std::string& glob,
                            const WatchListOptions& options = WatchListOptions());

  /// Local edits that wait for a decision: rejected ones, and objects that stopped syncing.
  std::vector<RejectedEdit> rejected() const;
  /// Reapplies a rejected edit to the current state, or lets an object that stopped syncing try
  /// again. After an offline open() with another initial value, that merges the edits into the
  /// hub's object. It subscribes if there is no copy here. Errors: kNotFound if it is no longer
  /// listed, or if it needs a copy while offline; those of subscribe() and of the edit. An error
  /// leaves in the report only the edits that have failed.
  Pending<Unit> resume(const RejectedEdit& edit);
  /// Returns the bytes of a rejected file, also if its object is gone. resume() uploads them again,
  /// and discard() deletes them. Errors: kNotFound.
  Pending<Value::Binary> rejected_file(const RejectedEdit& edit);
  /// Discards a rejected edit, or the local edits of an object that stopped syncing. An object that
  /// was created offline at a URL in use ends with kConflict "dropped"; subscribe() then returns
  /// the hub's.
  Pending<Unit> discard(const RejectedEdit& edit);

  // Notices that arrive before a callback is registered go to the first one. They may be stale.

  /// Calls `callback` for each invitation that arrives.
  Handle on_invitation(Callback<void(const InvitationNotice&)> callback);
  /// Calls `callback` for each object that this identity is offered.
  Handle on_offer(Callback<void(const OfferNotice&)> callback);
  /// Calls `callback` when an offer or invitation of this identity is declined.
  Handle on_declined(Callback<void(const DeclinedNotice&)> callback);
  /// Calls `callback` when the hub has rejected a local write. The object has been rebuilt without
  /// it. With `data`, rejected() lists the edit.
  Handle on_rejected(Callback<void(const std::string& url, const Error& error)> callback);

  /// Calls `callback`, at most every 10 s, while a quota or a full tenant delays this syncer's
  /// work. Nothing is lost: the work is sent when the hub allows it (docs/guides/tenants.md).
  Handle on_throttled(Callback<void(const Error& why)> callback);

  /// Calls `callback` when a remote change, perhaps together with unacknowledged local ones,
  /// violates the schema. The change stays applied.
  Handle on_violation(Callback<void(const std::string& url, const Error& error)> callback);

  /// In poll mode, handles due timers and received messages and runs their callbacks, without
  /// waiting. It does nothing inside a callback or transact().
  void poll();
  /// Returns a file descriptor that is readable while poll() has work, including due timers. Wait
  /// on it in your event loop; do not read or close it. It is valid while the syncer lives. On
  /// Windows it is the HANDLE of an event, which is signaled while poll() has work.
  ///
  /// This call and on_wakeup() start a thread that only waits for the network and timers. Both
  /// throw kMalformed unless the syncer is in poll mode.
  NativeHandle descriptor();
  /// Calls `callback` when poll() gets work, and not again until poll() has run. It is called on
  /// the waiting thread, or at once if there is work already. It should only post a call of poll()
  /// to your event loop, and must not use the syncer or its own handle.
  Handle on_wakeup(Callback<void()> callback);

 private:
  friend class PeerCommands;
  friend struct detail::Holding;
  friend Pending<Unit> prepare_sign_out(Syncer& syncer, std::chrono::milliseconds timeout);
  friend void close_syncer(Syncer& syncer);
  friend Handle follow_list(Syncer& syncer, const std::string& glob,
                            const WatchListOptions& options,
                            std::function<void(const detail::ListState&)> observer);
  friend void trace_messages(Syncer& syncer,
                             std::function<void(bool, std::string_view, const std::string&)> trace);
  Handle handle_action(const std::string& url, const std::string& action,
                       Callback<void(const Question&)> callback);
  class Impl;
  struct Pointer : std::shared_ptr<Impl> {
    using std::shared_ptr<Impl>::operator=;
    /// Throws kUnavailable if the syncer was moved from or is being destroyed.
    Impl* operator->() const;
  };
  Pointer impl_;
};

}  // namespace syncline

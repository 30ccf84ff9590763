// Object: one replicated object on this peer. It takes entries from the room, an owner's commands
// and other peers, stores them in group commits, and then tells the room and the network.
//
// The ledger is ahead of the disk by the commit in progress and the next one. If a commit fails,
// the object forgets its memory and reads the store again.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/callback_scope.hpp"
#include "peer/object/entry_store.hpp"
#include "peer/object/intake.hpp"
#include "peer/object/lost_edits.hpp"
#include "peer/object/room_view.hpp"

namespace syncline::peer {

class Object;

/// What has become durable.
struct Change {
  /// The new control entries.
  std::vector<Hash> controls = {};
  LogChanges logs = {};
  /// The object was read from the store, or is about to be. Anything may have changed.
  bool reloaded = false;

  bool affects_members() const { return reloaded || !controls.empty(); }
};

/// Callbacks run in a later turn, unless stated otherwise. Thread: the context's executor.
class Object {
 public:
  using Observer = std::function<void(Object&, const Change&)>;

  /// Makes an object without entries. REQUIRES: `url` is valid for owner_of().
  Object(Context& context, std::string url, Observer observer);
  Object(const Object&) = delete;
  Object& operator=(const Object&) = delete;

  /// Reads the entries from the store. If that fails, the object stays damaged().
  void load(std::function<void()> done);
  /// Drops this peer's copy, and leaves the object without entries. `end` is what the local
  /// subscribers are told.
  void discard(room::ReplicaEnd end, Done<> done);

  const std::string& url() const { return url_; }
  const ObjectId& id() const { return id_; }
  const Ledger& ledger() const { return ledger_; }
  const Author& author() const { return author_; }
  const RoomView& view() const { return view_; }
  const Membership& membership() const { return ledger_.membership(); }
  /// The URL under which its members are changed: its own, or its household's.
  const std::string& members_url() const {
    return membership().is_child() ? membership().household() : url_;
  }
  Role role() const { return membership().role_of(context_.self()); }
  bool loading() const { return loading_; }
  const std::optional<Error>& damaged() const { return damage_; }
  bool ready() const { return !loading_ && !damage_; }
  bool has_failed_write() const { return write_failed_; }
  /// Whether receive() may be called. False also while the disk is known to be full.
  bool can_receive() const { return ready() && (!write_failed_ || storage_works()); }
  /// Whether updates wait for the next commit.
  bool has_updates() const { return !next_.updates.empty(); }
  /// The bytes of the entries that wait for the next commit.
  std::size_t unstored_bytes() const { return next_.bytes; }

  /// The number of changes in this peer's rejected edits. It may include a few that were
  /// overwritten.
  std::size_t undone_edits() const { return undone_.changes; }
  const LostEdits& lost_edits() const { return lost_; }

  // For other peers.
  Intake receive(std::vector<Entry> entries, Allowance allowance);
  /// Returns the entry, unless this peer made it and it is not durable yet.
  const Entry* find_sendable(const Hash& hash) const;
  /// Runs `task` once all held entries have their payloads, at once if they do. Drops it if the
  /// object is reloaded first.
  void with_payloads(std::function<void()> task);
  /// Calls `done` once all entries that were added so far are durable, or are lost.
  void when_stored(Done<> done);

  // For the room. The callbacks of write() run in order, and a failure takes all later writes
  // along.
  /// Answers with nothing if the object is not created.
  void read(Done<std::optional<storage::Stored>> done);
  void write(std::vector<Bytes> updates, Done<> done);
  /// These two are followed by write(). REQUIRES: ready(), and this peer is the founder.
  void create(const stored::Head& head);
  void remove() { add_own(author_.remove()); }
  /// Takes the place of create() for a child, which then inherits its members.
  void adopt(const stored::Head& head) { view_.adopt(head); }

  /// Gives `member` a role, or removes it with Role::kNone. `ticket` is the key of the ticket that
  /// it has used, or null. Errors: those of check_role_change(); kMalformed, kUnavailable.
  Result<void> set_role(const PublicKey& member, Role role, const PublicKey* ticket = nullptr);

  /// Adds an entry that was signed on this peer. REQUIRES: ready().
  void add_own(Entry entry);
  /// Adds those of a household's entries that are not here. REQUIRES: ready().
  void inherit(std::span<const Entry> entries);
  /// Returns a key that no removed member has, and makes one if needed. Error: kDenied.
  Result<KeyId> key_for_writing();
  /// Does what this peer's role allows to free the space of deleted content on relays.
  void shrink();

  /// Drops the own entries that do not count. If `update` is not empty, writes it in their place.
  /// REQUIRES: ready(), and no retracted entry, which the new one would name. Errors: kDenied,
  /// kTooLarge.
  Result<void> replace_undone(Bytes update);

 private:
  /// The work of one commit.
  struct Batch {
    std::vector<SharedBytes> entries;
    std::size_t bytes = 0;
    std::set<Hash> own;
    std::vector<Bytes> updates;
    std::vector<Done<>> writes;
    std::vector<Done<>> waiters;
    std::vector<Done<std::optional<storage::Stored>>> reads;
    std::optional<storage::Stored> state;
    Change change;
    Delivery delivery;
  };

  struct UndoneCount {
    std::size_t entries = 0;
    /// Equals `entries` while `is_estimate`, which lasts until the payloads are loaded.
    std::size_t changes = 0;
    bool is_estimate = false;
    std::size_t stale_at_bytes = 0;
  };

  bool storage_works() const { return context_.storage.writable().ok(); }
  void add(Entry entry);
  /// Passes an entry to the author and the ledger.
  void enter(Entry entry);
  /// Adds a data entry. REQUIRES: Author::can_write().
  void append(ByteView update);
  void look_for_copy(const Data& data);
  /// Handles the arrival of another create entry than `own`, which this peer has made.
  void yield_to_earlier_create(const Hash& own);
  void loaded(StoredObject stored);

  void schedule_commit();
  void commit();
  Result<void> sign_updates(std::vector<Bytes> updates);
  // An owner's entries that no command asks for.
  void maintain_members();
  void maintain_checkpoint();
  Delivery prepare_delivery(const Batch& batch);
  /// Logs a warning if there are new rejected edits.
  void count_undone(bool members_changed);
  /// Returns true if all payloads are here. Otherwise loads them, and then commits again.
  bool need_payloads();
  void finish_commit();
  /// Answers all callbacks with `error`, and forgets all entries.
  void abort(const Error& error, room::ReplicaEnd end = room::ReplicaEnd::kReload);
  void mark_damaged(const Error& error);
  void evict_when_idle();

  Context& context_;
  const std::string url_;
  const ObjectId id_;
  const Observer observer_;
  Ledger ledger_;
  Author author_;
  EntryStore store_;
  RoomView view_;

  bool loading_ = false;
  std::optional<Error> damage_;
  bool write_failed_ = false;
  Handle reload_;

  Batch next_;
  std::optional<Batch> committing_;
  bool commit_posted_ = false;
  std::optional<stored::Head> stored_head_;
  /// The room has to be rebuilt from the entries.
  bool conflict_ = false;
  /// The same, but its clients keep their copies.
  bool reload_due_ = false;
  /// The room holds the content of a withdrawn create entry, so its updates are rejected.
  bool room_is_void_ = false;
  /// The store holds entries that are pruned.
  bool rewrite_due_ = false;
  /// A checkpoint is due if it frees space.
  bool shrink_due_ = false;
  /// After a checkpoint that was too large: the data bytes at which to try again.
  std::size_t checkpoint_again_at_ = 0;

  UndoneCount undone_;
  LostEdits lost_{context_, ledger_, view_};

  bool evicted_ = false;
  std::vector<std::function<void()>> payload_waiters_;
  Duration last_used_{};
  Handle eviction_;
  /// Replaced by abort(), which cancels the callbacks that hold it.
  CallbackScope scope_;
};

}  // namespace syncline::peer

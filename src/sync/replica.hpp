// Replica: a syncer's copy of one object: what was written here and is not acknowledged yet, how
// far it has followed the room, and what to do when the two disagree.
//
// After a broken connection it resumes by its position, and sends again what was not acknowledged;
// the room skips what it knows. When the room refuses a write, the replica rebuilds: it takes the
// room's state and rebases its queue on it (recovery/rebase.hpp).
//
// With a journal it is kept in the syncer's data file: it begins where it ended, with or without a
// room; nothing that was written here is dropped unless somebody says so.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/backoff.hpp"
#include "bus/app_version.hpp"
#include "bus/message.hpp"
#include "crdt/id_map.hpp"
#include "object/live_object.hpp"
#include "sync/options.hpp"
#include "sync/pending_creation.hpp"
#include "sync/queue/pending_edits.hpp"
#include "sync/recovery/conflict_resolver.hpp"
#include "sync/recovery/recovery.hpp"
#include "sync/rejected_entries.hpp"
#include "sync/requests.hpp"
#include "sync/selection.hpp"
#include "sync/tuning.hpp"
#include "sync/write_rights.hpp"

namespace syncline::sync {

class Replica;

/// What a replica needs of its syncer.
class ReplicaContext {
 public:
  virtual ~ReplicaContext() = default;
  virtual Executor& executor() = 0;
  virtual Random& random() = 0;
  virtual const Options& options() const = 0;
  virtual const std::string& identity() const = 0;
  /// What its token says it grants on an object; kNone also without one.
  virtual access::Role role_on(const std::string& url) const = 0;
  /// Whether the host can be talked to.
  virtual bool up() const = 0;
  /// Whether the line is slow, and answers are late.
  virtual bool busy() const = 0;
  /// Whether more updates may be queued on the connection. When not, on_sent() of the replica that
  /// asked follows.
  virtual bool may_send(Replica& replica) = 0;
  virtual Duration now() const = 0;
  virtual void send(const bus::Body& body) = 0;
  virtual void request(bus::Body body, Repeat repeat, Requests::Done done) = 0;
  /// The connection is of no use: begin anew.
  virtual void give_up_connection(const std::string& why) = 0;
  /// The replica follows its room on this channel from here on, or does no more.
  virtual void on_open(Replica& replica, bus::Channel channel) = 0;
  virtual void on_close(bus::Channel channel) = 0;
  /// A local change was queued.
  virtual void on_queued(Replica& replica) = 0;
  /// A local change was acknowledged, refused or dropped.
  virtual void on_settled(Replica& replica) = 0;
  /// Local changes were refused, and are gone from the object.
  virtual void on_rejected(Replica& replica, const Error& error) = 0;
  /// What others wrote does not keep to the object's schema. It stands.
  virtual void on_violation(Replica& replica, const Error& error) = 0;
  /// The replica follows its room no more.
  virtual void on_ended(Replica& replica) = 0;

  // For replicas with a journal.
  virtual std::int64_t wall_ms() const = 0;
  /// Whether a copy of the object is followed here.
  virtual bool follows(const std::string& url) const = 0;
  /// Whether it has a copy here, which may be closed.
  virtual bool has_copy(const std::string& url) const = 0;
  /// Why what is kept of an object could not be read; nullptr where it could.
  virtual const Error* damaged(const std::string& url) const = 0;
  virtual std::shared_ptr<Journal> journal(const std::string& url) = 0;
  /// A room confirmed the creation, or (with the error) refused it. In the second case: whether
  /// whoever asked for it waited for the answer, and takes the error.
  virtual void on_created(Replica& replica) = 0;
  virtual bool on_not_created(Replica& replica, const Error& error) = 0;
  virtual RejectedEntries& rejected_entries() = 0;
  /// The replica has another URL from here on.
  virtual void on_renamed(Replica& replica, const std::string& from) = 0;
};

/// "1 change", "2 changes".
std::string changes_text(std::uint64_t count);
/// Returns the error that ends an object when its program unsubscribes.
Error unsubscribed_error(const std::string& url);
inline Error deleted_error(const std::string& url) { return {Code::kGone, url + " was deleted"}; }

/// Identity. Thread: its syncer's executor.
class Replica final : public object::LiveObjectEvents,
                      public std::enable_shared_from_this<Replica> {
 public:
  /// `context` must outlive the replica, or detach() comes first. `journal`: null keeps it in
  /// memory only.
  Replica(ReplicaContext& context, std::string url, std::unique_ptr<crdt::Doc> doc,
          std::shared_ptr<Journal> journal = nullptr);
  ~Replica() override;

  const std::string& url() const { return url_; }
  const std::shared_ptr<object::LiveObject>& live() const { return live_; }
  bus::Channel channel() const { return channel_; }
  /// Why it follows no room any more; nothing while it does.
  const std::optional<Error>& ended() const { return ended_; }
  /// Whether it has ended, but its copy and queue stay in the data file for a newer program.
  bool awaits_upgrade() const {
    return ended_ && ended_->reason() == bus::kUpgradeRequired && context_ != nullptr &&
           context_->options().has_data_file();
  }

  const PendingEdits& edits() const { return edits_; }
  const ConflictResolver& resolver() const { return resolver_; }
  const PendingCreation& creation() const { return creation_; }
  /// Whether the first `made` local changes are settled, and the room has what it was found to
  /// lack.
  bool settled(std::uint64_t made) const { return edits_.has_settled(made) && !room_lacks_; }
  /// Whether it has content that the hub lacks. The initial value of open() does not count.
  bool has_unsent() const {
    return !settled(edits_.made()) || (creation_.is_open() && !creation_.merges());
  }

  /// Whether the hub did not know the object when it last answered, in this run or an earlier one.
  bool is_missing() const { return missing_; }
  /// Whether the hub's last answer was that no grant covers the object.
  bool lacks_grant() const { return lacks_grant_; }
  /// Asks again in that case. Otherwise only a new connection does.
  void ask_for_grant() {
    if (lacks_grant_) on_up();
  }

  /// Whether it is the same here and in the room, with the first `made` local changes settled.
  /// Errors: why it will not be for now: it is followed no more, waits for a decision, or the host
  /// does not know it.
  Result<bool> in_step(std::uint64_t made) const;

  /// Why nothing that is written here goes up, though the host can be reached: it does not know the
  /// object, or needs a newer program. Otherwise nullptr.
  const Error* unknown() const {
    if (awaits_upgrade()) return &*ended_;
    return context_->up() && unwelcome_ && unwelcome_->code() == Code::kNotFound ? &*unwelcome_
                                                                                 : nullptr;
  }

  /// That of the room; empty before one has answered.
  std::string incarnation() const { return position_ ? position_->incarnation : std::string(); }
  Facts facts() const;
  /// Up to where the room's log is known to be here.
  std::uint64_t seq() const { return position_ ? position_->seq : 0; }

  /// Whether it is the copy of an object that a room has, and not one that is to be created yet.
  bool confirmed() const { return !creation_.is_open(); }
  const WriteRights& rights() const { return rights_; }

  /// Goes on where the data file left it. `doc` was made of the same. Before on_up().
  void restore(const Kept& kept);
  /// Begins as an object of its own, to be created at the host as soon as that can be reached.
  /// REQUIRES: a journal.
  void begin(Creation creation, SharedBytes state, const Value& schema);
  /// The object has to keep to this from here on (null: to nothing); what is here now counts as
  /// right. A partial copy leaves the check to the room, since it may lack required members.
  void use_schema(const Value& schema, bool is_partial = false);
  /// Subscribes to these paths from now on; null: to all. Returns whether that is a change. A
  /// whole copy in a data file stays whole.
  bool select(Value only);
  /// Ends it, and what is kept of it. Local changes go with it.
  void forget(const Error& why);
  /// The same for the program's forget(): also if it awaits an upgrade, and without any report.
  void erase();

  /// Asks again what is to become of what is held.
  void resume();
  /// The same, when the program asks. An open() then merges with whichever object it meets.
  void resume_by_request();
  /// Gives up what is held: the local edits, or the whole object where it was never created.
  void discard();
  /// Makes the changes of a report again, and deletes it. After an error, it keeps those parts
  /// that have failed.
  Result<void> remake(const RejectedEntry& entry);

  /// The answer to the request that this replica begins with. `lacks`: the room may not have
  /// all of it yet, or others may have written since.
  void created(const bus::Created& created, bool lacks);
  /// `loaded`, if any, is a first part of that answer which the document has already.
  Result<void> subscribed(const bus::Subscribed& subscribed, const SharedBytes& loaded = {});

  /// Its channel is no longer the room's: it asks for another.
  void refresh();
  /// Whether it counts on its channel, and is not about to ask for another.
  bool listens() const { return phase_ == Phase::kLive; }

  void on_up();
  void on_down();
  /// Sends queued updates, as far as the connection takes them.
  void pump();
  void on_updated(const bus::Updated& updated);
  void on_current(const bus::Current& current);
  void on_ack(const bus::Ack& ack);
  void on_update_refused(const bus::UpdateRefused& refused);
  void on_changed(const bus::Changed& changed);
  void on_unsubscribed(const bus::Unsubscribed& unsubscribed);

  /// Adds what came from elsewhere (an imported document), to be judged as this syncer's write.
  Result<void> import(Bytes update);
  /// Ends it: reads go on, writes are refused with `why`.
  void end(const Error& why);
  /// Ends it, and leaves its journal as it is.
  void suspend();
  /// Goes on with a new live() of the same content. The caller must retire the old one.
  void renew_object();
  /// The syncer goes away: writes are refused with kUnavailable.
  void detach();

  // LiveObjectEvents
  Result<void> may_write() override;
  bool was_read_only() const override { return rights_.was_read_only(); }
  bool judges_places() const override { return rights_.has_path_rules(); }
  Result<void> may_edit(const content::TreeTouch& touch, crdt::ID since) override;
  bool may_deny_edits() const override { return rights_.may_deny_edits(); }
  bool is_partial_copy() const override { return is_partial_; }
  bool may_lack_part_of(const content::TreeTouch& member) const override;
  content::TypedForms typed_forms() const override {
    return static_cast<content::TypedForms>(context_->options().typed_forms);
  }
  bool has_strict_lists() const override { return context_->options().strict_lists; }
  std::size_t value_bytes_max() const override { return tuning::kUpdateBytesMax; }
  void on_local_update(SharedBytes update) override;
  std::size_t unacknowledged() const override;
  std::string owner() const override { return owner_; }
  void on_violation(const Error& error) override;

 private:
  enum class Phase {
    kDown,         ///< no connection
    kSubscribing,  ///< waiting for the room's answer
    kLive,
    kWaiting,  ///< for the time to subscribe again
    kEnded,
  };
  /// What the next subscription asks for; a larger one includes the smaller.
  enum class Want {
    kResume,   ///< what the log has since the position
    kDiff,     ///< what the state vector lacks: the position cannot be trusted
    kRebuild,  ///< the hub's state, for a new document
  };

  /// Makes `live_` check writes against `schema_`, if it can.
  void apply_schema();
  /// Looks for the room: creates the object, or subscribes.
  void seek();
  void leave_channel();
  void follow(bus::Channel channel, std::string incarnation, std::uint64_t seq);
  void subscribe(Want want);
  void subscribe_later(Want want);
  void answered(Want asked, Result<Answer> answer);
  Result<void> adopt(const bus::Subscribed& subscribed, Want asked, const SharedBytes& loaded = {});
  /// `accepted`: the clocks up to which the room is known to have the queued updates.
  Result<bool> apply(const std::vector<bus::Part>& parts, const crdt::StateVector& accepted = {},
                     bool is_log = true);
  void lose_grant();
  void watch_acks();
  void all_acknowledged();
  void settle();

  // replica_lifecycle.cpp
  /// Replaces the document by the hub's with the queue rebased on it, and reports what is undone.
  Result<void> rebuild(const bus::Subscribed& subscribed, const Recovery::Copy& copy);
  /// Tells the program that `count` local changes are undone. A data file keeps `edit`.
  void report(RejectedEntry edit, std::uint64_t count = 0);

  /// What the next run is to resume from: a position that no room knows while this is not done.
  std::uint64_t safe_position() const;
  void send_create();
  void create_answered(Result<Answer> answer, bool lacks);
  void meet_existing(const Error& error);
  void decide_existing(const Error& error, const Result<bus::Subscribed>& found);
  void join_existing();
  /// `keeps_edits`: the queue is made again there, by value.
  void take_existing(bool keeps_edits = false);
  /// The object that exists takes nothing of it: it waits for a decision again.
  void part_again(const Error& why);
  Result<void> rename(const std::string& to);
  void hold(const Error& why);
  /// Asks about every place that both sides changed. False: not decided, and held. `room`: the
  /// hub's clocks, in the IDs of this replica's document.
  bool weigh(const bus::Subscribed& subscribed, const crdt::StateVector& room, Recovery::Step step);

  ReplicaContext* context_;
  std::string url_;
  std::shared_ptr<object::LiveObject> live_;

  Phase phase_ = Phase::kDown;
  Want want_ = Want::kResume;
  bus::Channel channel_ = 0;
  std::uint64_t last_sequence_ = 0;
  std::optional<bus::Position> position_;
  Recovery recovery_;
  Selection selection_;
  std::string owner_;
  std::uint64_t epoch_ = 0;
  WriteRights rights_;
  std::shared_ptr<const Value> schema_;
  const std::uint64_t app_version_;
  /// The program's version that received `schema_`. A higher one does not check writes against it.
  std::uint64_t schema_app_version_;
  bool is_partial_ = false;

  PendingEdits edits_;
  std::optional<Error> ended_;
  /// What the host says against following it now, where that may change: the copy is kept.
  std::optional<Error> unwelcome_;
  /// The host did not know the object any more, and nobody had deleted it: the only copy may be the
  /// one that is here.
  bool missing_ = false;
  bool lacks_grant_ = false;
  /// The room did not know the position: an old backup may have been put back under it, which lacks
  /// deletions that its clocks do not tell. Until everything is acknowledged.
  bool room_went_back_ = false;
  /// It lacks something that no local change brings, or may: its create was repeated.
  bool room_lacks_ = false;
  /// Attempts in a row that did not bring the two into step.
  Backoff backoff_{tuning::kRetryFirst, tuning::kRetryMost};
  Handle retry_;
  Handle ack_timer_;
  bool heard_acks_ = false;  // since the timer began

  /// Nothing of the object is here yet.
  bool empty_ = true;
  PendingCreation creation_;
  ConflictResolver resolver_;
  /// Counts attempts to come into step, so that what comes late is recognised.
  std::uint64_t attempt_ = 0;
};

}  // namespace syncline::sync

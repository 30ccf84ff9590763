// PendingEdits: the local edits of one replica until the hub has answered them, in memory and in
// the data file, with the confirmed state that they stand on. It is the only code that changes the
// queue. A journal makes both durable.
#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "base/callback_scope.hpp"
#include "bus/message.hpp"
#include "sync/queue/confirmed_state.hpp"
#include "sync/queue/journal.hpp"
#include "sync/queue/outbox.hpp"

namespace syncline::sync {

/// Identity. Thread: its syncer's executor.
class PendingEdits {
 public:
  /// `journal` may be null. `facts` returns the object's metadata for each write. `on_sendable` is
  /// called when hold_until_stored() ends.
  PendingEdits(std::shared_ptr<Journal> journal, std::function<Facts()> facts,
               std::function<void()> on_sendable)
      : journal_(std::move(journal)),
        facts_(std::move(facts)),
        on_sendable_(std::move(on_sendable)) {}

  const Outbox& outbox() const { return outbox_; }
  bool empty() const { return outbox_.empty(); }
  crdt::IdSet tentative() { return outbox_.tentative(); }
  std::vector<crdt::Move> moves() { return outbox_.moves(); }
  /// The local changes so far, and how many of them are acknowledged, rejected or dropped.
  std::uint64_t made() const { return made_; }
  std::uint64_t settled() const { return made_ - outbox_.changes(); }
  /// Whether the first `made` changes are settled, and those that stand in for them.
  bool has_settled(std::uint64_t made) const {
    return settled() >= std::min(made_, std::max(made, stand_ins_));
  }
  /// From now on, each queued change may stand in for an earlier one.
  void mark_stand_ins() { stand_ins_ = made_; }
  bool has_edits_after_stand_ins() const { return made_ > stand_ins_; }

  void restore(const Kept& kept);
  void add(SharedBytes update, const crdt::Tentative& marks);
  void add_import(SharedBytes update);
  /// Queues the content of `doc` that a hub with the clocks `room` lacks and the queue does not
  /// bring. `deletions`: it may lack some, which its clocks do not show.
  void add_missing(const crdt::Doc& doc, const crdt::StateVector& room, bool deletions);
  /// Puts an object's initial state before the queue, in memory only, and merges them.
  void prepend(SharedBytes first);
  /// Makes one batch of all unsent edits.
  void merge() { outbox_.merge(); }
  /// Empties the queue in memory only, and returns the number of its changes.
  std::uint64_t clear() { return outbox_.clear(); }
  struct Base {
    std::uint64_t position = 0;
    /// The hub's state; null for an empty one.
    SharedBytes state = nullptr;
    /// The initial state of an object that no hub has yet.
    SharedBytes first = nullptr;
  };
  /// Replaces the confirmed state and the queue, in memory and on disk together.
  void reset(const Base& base, const Queue& queue = {});
  /// Makes the initial state of an object the confirmed one, since a hub has created the object.
  void confirm(SharedBytes first, std::uint64_t position);
  /// Returns the hub's state without the queue.
  Kept confirmed() const { return confirmed_.kept(); }
  /// Keeps the confirmed state small. `doc` is that state with the queue applied.
  void shorten_confirmed(const crdt::Doc& doc) { confirmed_.shorten(doc, made_, settled()); }
  /// Moves the edits that were sent up to `upto` into the confirmed state.
  void acknowledge(std::uint64_t upto);

  // As Outbox has them.
  const Outbox::Entry* send_next(std::uint64_t sequence, Duration now) {
    return outbox_.send_next(sequence, now);
  }
  void always_squash() { outbox_.always_squash(); }
  std::vector<Outbox::Entry*> rejected(std::uint64_t sequence, const crdt::IdSet& units) {
    return outbox_.rejected(sequence, units);
  }
  void unsend() { outbox_.unsend(); }
  void note_arrival(ByteView update) { outbox_.note_arrival(update); }

  bool is_durable() const { return journal_ != nullptr; }
  Journal::Batch batch() { return Journal::Batch(journal_); }
  /// Stores the entries and the current metadata.
  void store(std::vector<JournalEntry> entries);
  /// Adds other clients' updates to the confirmed state.
  void store_remote(const std::vector<bus::Part>& parts, std::uint64_t position);
  void store_settled(std::uint64_t position);
  /// Gives `edit` an ID and stores it. Returns false without a journal or without changes.
  bool store_rejected(RejectedEntry& edit);
  /// Moves an object that no hub has yet to another journal. REQUIRES: is_durable().
  void move_to(std::shared_ptr<Journal> journal, SharedBytes first);
  /// Makes is_held() true until everything so far is on disk.
  void hold_until_stored();
  bool is_held() const { return storing_; }

  /// Stores a description of the queued edits whose place has left a partial copy. The hub usually
  /// accepts them, but if it does not, the copy can no longer describe them.
  void add_unplaced(RejectedEntry edit);
  /// Removes and returns those descriptions. `why` says why the queue has lost edits.
  std::vector<RejectedEntry> take_unplaced(const Error& why);

 private:
  std::vector<JournalEntry> entries_on(const Base& base) const;

  ConfirmedState confirmed_;
  Outbox outbox_;
  std::shared_ptr<Journal> journal_;
  const std::function<Facts()> facts_;
  const std::function<void()> on_sendable_;
  std::uint64_t made_ = 0;
  std::uint64_t stand_ins_ = 0;
  /// Each with the number of the last change that it may describe.
  std::vector<std::pair<RejectedEntry, std::uint64_t>> unplaced_;
  bool storing_ = false;
  /// Only the newest wait for the disk counts.
  CallbackScope waits_;
};

}  // namespace syncline::sync

// Outbox: the local updates of one replica, from the transaction that made them until the room
// acknowledged or refused them. What keeps a change from being lost while there is no connection.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.hpp"
#include "base/executor.hpp"
#include "base/function_ref.hpp"
#include "base/result.hpp"
#include "crdt/tentative.hpp"

namespace syncline::sync {

/// Why an edit was rejected.
struct Rejection {
  Error error;
  /// The access rule that has denied it, if any.
  std::string rule = {};
  /// The client has made it in the hub's place. It shares its report with no other.
  bool is_foreseen = false;
};
using SharedRejection = std::shared_ptr<const Rejection>;

/// A queue in order of making. Pure: no clock, no connection.
class Outbox {
 public:
  struct Entry {
    SharedBytes update;
    /// Others' structs may be in it.
    bool relayed = false;
    /// Answers what one subscription's room was found to lack; the next one tells anew.
    bool missing = false;
    /// How many local transactions are in it.
    std::uint64_t changes = 1;
    /// The room did not take it, or not these units of it.
    bool refused = false;
    crdt::IdSet refused_units = {};
    /// Its number on the channel it was sent on; 0: not sent on this one.
    std::uint64_t sequence = 0;
    crdt::Tentative tentative = {};
    /// In a partial copy: the units that arrived with content while this was the newest entry.
    crdt::IdSet arrived = {};
    /// The hub has rejected its IDs, and not its content.
    bool needs_new_ids = false;
    /// Of a batch: its edits as they were pushed, encoded. Null if the entry has one fate.
    SharedBytes edits = nullptr;
    /// Null unless it is refused for a reason of its own. It is not stored.
    SharedRejection rejection = nullptr;
    /// It is a rejected move that the client cannot make again.
    bool has_lost_source = false;
    /// If it is rejected, divide_report() can tell its changes from others'. It is not stored.
    bool is_separable = false;
    /// What it removes of the edits that were reapplied before it was rejected. It is not stored.
    crdt::DeleteSet reapplied_removals = {};
    Duration sent_at{0};
  };

  /// From now on, edits that have waited together are sent as one batch, and lose the values that
  /// they overwrite themselves in a queue of any size.
  void always_squash() { always_squashes_ = true; }

  /// Appends what this replica made; a long run of unsent entries is merged, and in a large queue
  /// loses the values that it overwrites itself. An edit with moves stays alone, since the hub
  /// compares its copies with their sources.
  /// `changes`: how many local transactions are in it.
  void push(SharedBytes update, std::uint64_t changes = 1, const crdt::Tentative& tentative = {});
  /// Appends an entry that edits() has returned.
  void push(const Entry& edit);
  /// Appends what came from elsewhere (an imported document), however large.
  void push_relayed(SharedBytes update, std::uint64_t changes = 1);
  /// Makes one batch of everything unsent, as far as kMergeBytesMax permits.
  void merge();
  /// Puts what the room lacks before everything else that is unsent. Gone with unsend().
  void push_missing(SharedBytes update);

  /// Adds the content of a remote update to `arrived` of the newest entry, if there is one.
  void note_arrival(ByteView update);

  bool empty() const { return entries_.empty(); }
  /// Whether something that the room lacked waits for its acknowledgement.
  bool brings_missing() const { return missing_ > 0; }
  std::size_t bytes() const { return bytes_; }
  /// Local transactions in it.
  std::uint64_t changes() const { return changes_; }
  /// Sent on this channel, not answered.
  std::size_t in_flight() const { return sent_; }
  /// Whether an entry has been in flight since `time`, or longer.
  bool in_flight_since(Duration time) const {
    return sent_ > 0 && entries_.front().sent_at <= time;
  }
  /// The tentative units of all entries that are not rejected.
  crdt::IdSet tentative();
  /// The same for their moves.
  std::vector<crdt::Move> moves();
  const std::deque<Entry>& entries() const { return entries_; }

  /// The oldest unsent entry, now counted as sent under `sequence`; nullptr when there is none, or
  /// if it must wait for the answer to a removal that it undoes.
  /// Valid until the next call that is not const.
  const Entry* send_next(std::uint64_t sequence, Duration now = {});
  /// Drops what was sent up to `upto`, and shows each such entry to `on_entry`.
  void acknowledge(
      std::uint64_t upto, FunctionRef<void(const Entry&)> on_entry = [](const Entry&) {});
  /// Whether `sequence` is in flight.
  bool holds(std::uint64_t sequence) const;
  /// Returns the entries that the rejection of `sequence` is known to concern, for the caller to
  /// mark. A batch is split, and only its edits with some of the rejected `units` are returned.
  /// REQUIRES: holds(sequence).
  std::vector<Entry*> rejected(std::uint64_t sequence, const crdt::IdSet& units);
  /// Everything is to be sent again.
  void unsend();
  /// Drops everything; returns how many changes that were.
  std::uint64_t clear();
  /// Returns the local changes in order, with each batch split into its edits.
  std::deque<Entry> edits() const;

 private:
  void merge_unsent();
  /// Whether `undo` restores what an entry in flight may delete. If the hub rejects that one, it
  /// would have both the original and the copy.
  bool awaits_removal(const Entry& undo);

  std::deque<Entry> entries_;
  std::size_t sent_ = 0;  // the first `sent_` entries are in flight
  std::size_t bytes_ = 0;
  std::uint64_t changes_ = 0;
  std::size_t missing_ = 0;   // of the entries
  std::size_t unmerged_ = 0;  // the last entries that were pushed and never merged
  std::size_t unmerged_bytes_ = 0;
  /// What the entries up to the sequence `deletes_upto_` delete, since none was in flight.
  crdt::DeleteSet sent_deletes_;
  std::uint64_t deletes_upto_ = 0;
  bool always_squashes_ = false;
  bool may_have_marks_ = false;
  bool may_have_moves_ = false;
};

using Queue = std::deque<Outbox::Entry>;

}  // namespace syncline::sync

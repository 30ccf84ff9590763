// Recovery: collects the reasons why a replica's document cannot go on, decides what the next
// subscription must do about them, and turns them into the input of rebase().
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "bus/message.hpp"
#include "sync/queue/pending_edits.hpp"
#include "sync/recovery/rebase.hpp"
#include "sync/recovery/rebuild_cause.hpp"
#include "sync/write_rights.hpp"

namespace syncline::sync {

/// Thread: its syncer's executor.
class Recovery {
 public:
  /// The replica, at the time of the hub's answer.
  struct Copy {
    const std::string& url;
    crdt::Doc& doc;
    const std::optional<bus::Position>& position;
    bool is_empty = false;
    bool is_joining = false;
    /// The hub had lost the object.
    bool was_missing = false;
    const WriteRights& rights;
    /// The selected paths of this subscription.
    const Value& only;
    bool has_hook = false;
  };
  /// What to do with the answer to a subscription.
  enum class Step { kMerge, kRebase, kAskAgain, kAskLater, kAskWhole };
  /// Who decides about the rejected edits of an outcome.
  enum class Verdict { kAskHook, kReport, kRemake };
  struct Outcome {
    Rebased rebased;
    /// For Change::cause.
    std::string cause;
    /// The first reason for the rebuild.
    Error why;
    Verdict verdict = Verdict::kReport;
    /// Further content that the new document lacks.
    std::vector<RejectedEntry> losses;
    /// The queued edits whose place has left a partial copy.
    std::optional<RejectedEntry> unplaced;
  };

  void note_compaction() { cause_.is_compacted = true; }
  void note_rival() { cause_.has_rival = true; }
  /// An existing object takes the place of one that began here.
  void note_drop() { cause_.last_event = RebuildCause::Event::kDropped; }
  /// Marks `entry`, of which the hub has recorded the IDs of `units` without their content.
  void note_rejection(Outbox::Entry& entry, const bus::UpdateRefused& why, crdt::IdSet units);
  /// Whether rejected edits are on their way again. They are not tried a third time.
  void set_remade(bool remade) { remade_ = remade; }
  /// Returns whether a creation or a move among the `edits` of `doc` has a rival, in `parts` or
  /// earlier. No remote update may then be applied, since it would delete one of the two.
  bool meets_rival(const crdt::Doc& doc, PendingEdits& edits, const std::vector<bus::Part>& parts,
                   const crdt::StateVector& accepted = {});

  bool expects_rejections() const { return cause_.rejection || cause_.has_rival; }
  /// Whether the hub has rejected content that it had lost. No remote update may then be applied,
  /// since the next one deletes that content before the rebase has described it.
  bool has_rejected_restore() const { return not_taken_back_.has_value(); }
  bool needs_id_map() const { return cause_.is_compacted; }
  bool is_replaced() const { return cause_.is_replaced; }

  /// Whether the coming rebase can start from the confirmed state and the rest of the hub's log.
  bool can_resume() const {
    return (expects_rejections() || cause_.has_undone_edit) && !cause_.is_compacted &&
           !not_taken_back_ && !needs_download_;
  }
  /// Makes the coming rebase start from the hub's whole state.
  void require_download() { needs_download_ = true; }

  /// Forgets the ID map, which lasts for one subscription.
  void end_attempt() { compaction_.reset(); }
  /// Takes the hub's reply to `id_map`. Error: kMalformed.
  Result<void> set_id_map(const Value& reply);

  /// `hub`: the clocks in `answer`. `is_whole`: the subscription asked for a rebuild.
  Step plan(const Copy& copy, const bus::Subscribed& answer, const crdt::StateVector& hub,
            PendingEdits& edits, bool is_whole);
  /// Returns the hub's clocks in the old IDs if the coming rebase merges concurrent edits that the
  /// conflict hook has not seen, and otherwise null.
  const crdt::StateVector* clocks_to_weigh(const crdt::StateVector& hub) const;
  /// Rebases `queue` on `hub`, the state in `answer`. REQUIRES: plan() has returned kRebase, and
  /// end_attempt() is not called while the translation of IDs is used.
  Outcome run(const Copy& copy, const bus::Subscribed& answer, std::unique_ptr<crdt::Doc> hub,
              const Kept& confirmed, const Queue& queue);
  /// Notes queued units that were reported as overtaken. The report of a rejection leaves them out.
  void note_reported(const crdt::IdSet& units) { reported_.add(units); }

 private:
  struct Compaction {
    /// The hub's incarnation.
    std::string to;
    /// Leads from the replica's document to `to`; nullopt if the hub has no such map.
    std::optional<crdt::IdMap> ids;
    /// The hub was restored from a backup, and never knew the replica's incarnation.
    bool restored = false;
    /// `ids` leads across a restore of this object.
    bool rolled_back = false;
    /// `to` is of another object, and the hub has never deleted the replica's.
    bool lost = false;
  };

  /// The result refers to `copy`, `confirmed` and the ID map. `hub` is the state in `answer`.
  RebaseOptions rebase_options(const Copy& copy, const bus::Subscribed& answer,
                               const crdt::Doc& hub, const Kept& confirmed) const;
  void add_hub_losses(Outcome& out, const Copy& copy, const Kept& confirmed, const Queue& queue,
                      bool has_same_ids) const;

  /// plan() completes it, and run() resets it.
  RebuildCause cause_;
  bool remade_ = false;
  bool needs_download_ = false;
  /// Set if the hub has rejected content that it had lost: the IDs that it has recorded of it.
  std::optional<crdt::IdSet> not_taken_back_;
  std::optional<Compaction> compaction_;
  crdt::IdSet reported_;
};

}  // namespace syncline::sync

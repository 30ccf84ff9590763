// Finds the queued writes inside records that another client has moved or removed. The object lacks
// them, so their author must be told. A client cannot always tell a move from a removal.
#pragma once

#include <string>

#include "base/function_ref.hpp"
#include "bus/message.hpp"
#include "sync/queue/pending_edits.hpp"
#include "sync/recovery/edit_selection.hpp"

namespace syncline::sync {

struct UndoneEdits;

/// The error for a move, or for a write inside an element, that another client's move has
/// overtaken.
Error moved_meanwhile(const std::string& what, const std::string& url);
/// The error for writes that may have arrived in time. Programs resume "moved_meanwhile" unasked,
/// which would double those, or restore their removed record.
Error maybe_overtaken(const std::string& url);

/// Which removals are looked for.
enum class Removals {
  /// Those of list elements by an update that also inserts something. While a client is online,
  /// more would fill the rejected edits of a game that removes its entities.
  kPossibleMoves,
  kAll,
};

struct Overtaken {
  Changes changes;
  /// The units that those insert.
  crdt::IdSet units;
  /// The groups of earlier writes that reached the hub, before or after their record's removal.
  std::vector<Changes> in_doubt = {};
};

/// Returns what the edits of `queue` have put inside their own new records, of which the hub
/// `has_seen` the insertion. No removal can have overtaken that.
crdt::IdSet initial_content(const Queue& queue, const crdt::Doc& local,
                            FunctionRef<bool(crdt::ID)> has_seen);

/// The insertions and deletions of a queue that do not count as writes.
struct NoWrites {
  crdt::IdSet inserted = {};
  crdt::IdSet deleted = {};
};

/// Returns the removals and copies that cancel out. The others count as they were made: a copy of
/// what `edits` have written, and a removal that `local` shows as redone.
NoWrites cancelled_writes(const UndoneEdits& undone, const EditSelection& edits,
                          const crdt::Doc& local);

/// Returns the writes of `edits` inside the live records of `local` that are `gone`. `local` is the
/// `confirmed` state with their queue. Edits that a hub with the clocks `accepted` has do not
/// count.
Overtaken find_overtaken(crdt::Doc& local, FunctionRef<Kept()> confirmed,
                         const EditSelection& edits, FunctionRef<bool(crdt::ID)> is_gone,
                         const crdt::StateVector& accepted, const NoWrites& ignored = {});

/// Returns the queued writes and removals that `parts`, which `local` lacks, overtake. The
/// hub's deletion of a record that it has rejected overtakes nothing. Neither does a removal that
/// follows the edit in the hub's log. Unless `parts` `is_log`, that order is unknown, so the
/// `accepted` edits are in doubt.
Overtaken overtaken_by(const std::vector<bus::Part>& parts, crdt::Doc& local,
                       const PendingEdits& edits, Removals which, const crdt::StateVector& accepted,
                       bool is_log);

/// Marks the insertions of records that the log in `answer` shows as rejected, if later edits write
/// in them. Those would count as overtaken. The hub repeats any other lost rejection when it gets
/// the edit again. Returns the reason, or null if nothing was marked.
SharedRejection mark_logged_rejections(Queue& queue, const bus::Subscribed& answer,
                                       const std::string& url);

}  // namespace syncline::sync

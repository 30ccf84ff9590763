// Rebasing: from the room's state and a replica's queue to a new document and the rejected edits.
// These functions touch no replica, journal or connection.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <vector>

#include "crdt/doc.hpp"
#include "sync/queue/kept.hpp"
#include "sync/queue/outbox.hpp"
#include "syncline/changes.hpp"

namespace syncline::sync {

/// The document that will replace a replica's, and what became of its queue.
struct Rebuilt {
  std::unique_ptr<crdt::Doc> doc;
  /// What the room has; only for a journal.
  SharedBytes room;
  std::vector<Outbox::Entry> replayed;
  /// The queue as it was, and which of its entries could not be replayed.
  std::deque<Outbox::Entry> queue;
  std::vector<bool> lost;
  std::uint64_t lost_changes = 0;
  /// What was here and the room had lost, and did not take back.
  Changes beyond;
  /// All that was here, where the room had lost it and has another object now.
  Changes whole;
  /// The same as ParkedEdit::lost has it; null where the room has used its ids up, so that nobody
  /// can bring it back.
  SharedBytes lost_beyond;
  /// After a change of view: the clocks of the old copy, with its view mark.
  crdt::StateVector earlier_clocks = {};
};

/// The local edits that cannot be replayed.
struct LostEdits {
  Changes refused;
  /// Made after it and refused by nobody, but on ids that the room has not seen.
  Changes later;
  /// The tree before the first of them, and with all of them.
  std::optional<Value> before;
  std::optional<Value> after;
};

/// Whether a rejection was not about the content, which may be accepted under another client ID.
bool is_mechanical(const Error& why);

/// Applies to `rebuilt.doc` each queued update that was not rejected and whose dependencies are
/// there, and marks the others as lost. `stolen`: another client has used the replica's client ID.
void replay(Rebuilt& rebuilt, bool same_history, bool stolen);

/// Finds the content of `local` that the room has lost and the queue does not bring back.
/// `refused`: the part of it whose IDs the room has recorded without their content.
/// `view_changed`: the deletions of `local` may stand for what was hidden, and do not count.
void find_beyond(Rebuilt& rebuilt, crdt::Doc& local, const crdt::IdSet& refused, bool view_changed);

/// Returns the lost updates as change records, for all roots. `kept` is the journal's content from
/// before the rebuild; without it the result is empty.
LostEdits find_lost(const Rebuilt& rebuilt, std::optional<Kept> kept, crdt::Doc& local,
                    const Error& why);

/// Returns the local edits that the room lacks, as far as the journal knows.
Changes find_unsent(const Kept& kept);

/// Returns the part of a ParkedEdit::lost that no other client has restored in `now`.
Changes still_lost(const ParkedEdit& parked, crdt::Doc& now);

}  // namespace syncline::sync

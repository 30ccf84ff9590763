// RebuildCause: why a replica's document must be rebuilt. Several reasons can hold at once, and the
// methods here rank them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace syncline::sync {

/// Value type. Recovery fills it from the hub's messages, and one rebuild consumes it.
struct RebuildCause {
  enum class Event {
    kNone,
    kRejected,   ///< the hub has rejected an edit
    kRecreated,  ///< the object was deleted and created again
    kDropped,    ///< an existing object replaces one that was created locally
  };

  Event last_event = Event::kNone;
  /// The first rejection since the last rebuild. A recreation rejects the whole queue.
  std::optional<Error> rejection;
  /// The access rule that the hub named in its first rejection, if any.
  std::string rule;
  bool is_compacted = false;
  /// Another object has the URL of a stored copy. The reply to `id_map` says why.
  bool is_replaced = false;
  /// The hub has sent the map from the replica's IDs to the compacted ones.
  bool has_id_map = false;
  /// Another client's edit competes with a queued creation or move.
  bool has_rival = false;
  /// A queued edit was undone, and must not reach the hub.
  bool has_undone_edit = false;
  /// The replica gets other parts of the object than before.
  bool has_new_view = false;

  bool is_rejected_as(std::string_view reason) const {
    return rejection && rejection->reason() == reason;
  }
  /// Whether `rejection` explains the rebuild. A compaction without an ID map outranks it, since
  /// no queued edit survives that.
  bool is_due_to_rejection() const { return rejection && (!is_compacted || has_id_map); }
  bool is_due_to_drop() const { return last_event == Event::kDropped && !is_compacted; }
  /// Whether the rebuild merges concurrent edits that the conflict hook has not seen.
  bool merges_unseen_edits() const {
    return has_id_map || has_rival || (has_undone_edit && !rejection);
  }

  /// Returns the word for Change::cause. `has_outdated_move`: the rebase itself has rejected a
  /// move.
  std::string name(bool has_outdated_move) const;
  /// Returns the error for the rejected edits of the object at `url`.
  Error why_rejected(const std::string& url) const;
  /// Returns the error for writes that are undone although the hub has not rejected them.
  Error why_undone(const std::string& url) const;
  /// Returns the error for a move whose source is no longer as its author had it.
  Error why_outdated(const std::string& url) const;
};

}  // namespace syncline::sync

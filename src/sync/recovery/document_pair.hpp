// DocumentPair: the old and the new document of one rebase, and the way from the IDs of one to the
// other.
#pragma once

#include <memory>
#include <optional>

#include "access/view_mark.hpp"
#include "crdt/reapply.hpp"
#include "sync/recovery/rebase.hpp"

namespace syncline::sync {

/// Identity. Both documents must outlive it.
struct DocumentPair {
  DocumentPair(crdt::Doc& old_doc, crdt::Doc& new_doc, const Queue& queue, RebaseOptions given);

  /// Without IDs, nothing of the old document can be found in the new one.
  bool has_ids() const { return options.has_same_ids || options.ids != nullptr; }
  bool has_same_view() const { return view == old_view; }
  /// Returns the map for the `known` units, which is valid until the next call. REQUIRES:
  /// has_ids().
  const crdt::IdMap& current_ids();
  /// REQUIRES: `reapplier`.
  std::optional<crdt::ID> new_id(crdt::ID old) const { return reapplier->new_id(old); }
  /// Whether the new document shows a shared type of the old one.
  bool is_live_type(crdt::ID old) const;

  const RebaseOptions options;
  /// Stands for the replica's document if another client has taken IDs of the queue.
  const std::unique_ptr<crdt::Doc> own;
  crdt::Doc& before;
  crdt::Doc& doc;
  const crdt::StateVector old_clocks = before.state_vector();
  const access::ViewMark old_view = access::view_of_copy(old_clocks);
  const access::ViewMark view = access::view_of_copy(doc.state_vector());
  /// The old units that the hub had.
  const crdt::StateVector accepted =
      options.ids != nullptr ? options.ids->clocks() : doc.state_vector();
  /// The old units that need no derived ID.
  crdt::StateVector known = accepted;
  crdt::IdMap identity;
  /// Set once an edit must be made again under new IDs.
  std::optional<crdt::Reapplier> reapplier;
};

}  // namespace syncline::sync

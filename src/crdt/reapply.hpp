// Reapplier: repeats a client's unacknowledged updates on a compacted document, unit by unit.
//
// A unit that never reached the hub gets an ID that follows from its old ID and the two
// incarnations. So a data file that is restored from a backup does not repeat an edit. The
// JavaScript client derives the same IDs (clients/js/src/compaction/).
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "crdt/doc.hpp"
#include "crdt/id_map.hpp"

namespace syncline::crdt {

/// Identity. Thread: the documents'.
class Reapplier {
 public:
  /// `before` has applied all updates. `doc` has the hub's state, and `ids` leads from one to the
  /// other. All three must outlive this. `shift`: see client_shift().
  Reapplier(Doc& before, Doc& doc, const IdMap& ids, std::uint32_t shift);

  /// Makes the parts of `update` that `doc` lacks, in one transaction. Returns the update of that
  /// transaction, which is empty if nothing was left to do. A map entry replaces the hub's value.
  Bytes reapply(Update update);
  /// Returns those of the old `units` that are live in `before` and absent from `doc`.
  IdSet lost(const IdSet& units) const;

 private:
  struct Target;

  /// Returns the new IDs of `range`: the hub's, and the derived ones.
  std::vector<IdMap::Run> runs_in(const IdRange& range) const;
  std::optional<ID> new_id(ID old) const;
  ClientId derived_client(ClientId old) const;

  void insert(Struct item);
  void remove(const DeleteSet& deletes);
  /// Returns the place for the units of `item` from `id` on; nullopt if they are not to be made.
  std::optional<Target> target_of(const Struct& item, ID id);
  /// The same where a later edit has deleted the type around `item`. Until that edit, a schema may
  /// require its content.
  std::optional<Target> target_in_deleted_type(const Struct& item);
  /// Returns the new ID of the nearest unit to the left of `id` that the new `list` has.
  std::optional<ID> nearest_left(ID id, const SharedType& list) const;
  /// Returns the live type in `doc` for the old ID of a type's item, or null.
  SharedType* type_of(ID old_holder);

  Doc& before_;
  Doc& doc_;
  const IdMap& ids_;
  const std::uint32_t shift_;
};

}  // namespace syncline::crdt

// Reapplier: repeats a client's unacknowledged updates, unit by unit, on a document that has
// other IDs, lacks a rejected update, or has a rival of one of its creations (tentative.hpp).
//
// A unit that never reached the hub gets an ID that follows from its old ID and the two
// incarnations. So a data file that is restored from a backup does not repeat an edit. The
// JavaScript client derives the same IDs (clients/js/src/compaction/).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "crdt/doc.hpp"
#include "crdt/id_map.hpp"
#include "crdt/tentative.hpp"

namespace syncline::crdt {

class Item;

/// Tentative units that are not made again, because the new document has them or a rival.
struct Alias {
  ID from;
  std::uint64_t length = 1;
  /// The consecutive units that stand for them, if any.
  std::optional<ID> to;
  /// Deleting such a unit leaves the rival, whose content its writer has not seen.
  bool is_container = false;
};

/// Identity. Thread: the documents'.
class Reapplier {
 public:
  /// Returns what yields, if the container with the old ID `ours` does so to `rival`.
  /// `was_deleted`: the writer had deleted the rival, and the hub has rejected that.
  using Yield = std::function<std::vector<Alias>(ID ours, SharedType& rival, bool was_deleted)>;

  /// `before` has applied all updates, and `tentative` are their marks. `doc` has the hub's state,
  /// and `ids` leads from one to the other. All four must outlive this. `shift`: see
  /// client_shift().
  Reapplier(Doc& before, Doc& doc, const IdMap& ids, std::uint32_t shift, const IdSet& tentative,
            Yield yield);

  /// Makes the parts of `update` that `doc` lacks, in one transaction. Returns the update of that
  /// transaction, which is empty if nothing was left to do. A map entry replaces the hub's value.
  Bytes reapply(Update update);
  /// Passes over a rejected update. A later deletion of one of its values then deletes the value
  /// that it would have replaced, `except` for these values.
  void skip(Update update, const IdSet& except);
  /// Whether a source of the `moves` of `update` is gone from `doc`, or has changes that the mover
  /// lacked. REQUIRES: `doc` lacks the update.
  bool has_outdated_move(const Update& update, std::span<const Move> moves) const;
  /// Makes later edits in the copies of a skipped update go to their sources, if those exist.
  /// Returns the units of the copies for which that holds.
  IdSet return_to_sources(const Update& update, std::span<const Move> moves);
  /// Keeps these unsent units from being made.
  void withdraw(const IdSet& units);
  /// Lets the sources stand for their copies, which are then not made. That leaves out an unsent
  /// source which was not made either. Returns the copies that count as their writer's own.
  IdSet cancel(const Restoration& restoration);
  /// Returns the marks of an update that was reapplied, under their new IDs.
  Tentative translate(const Tentative& marks) const;
  /// Returns the units of `doc` that deleting these old ones deletes.
  DeleteSet translate(DeleteSet deletes) const;
  /// Returns those of the old `units` that are live in `before` and absent from `doc`.
  IdSet lost(const IdSet& units) const;
  /// Returns the ID that an old unit has in `doc` if it is there: its own, or a rival's.
  std::optional<ID> new_id(ID old) const;
  /// Returns the new IDs of `range`: the hub's, and the derived ones.
  std::vector<IdMap::Run> runs_in(const IdRange& range) const;
  /// The old units that were not made again, because they have an alias.
  const IdSet& yielded() const { return yielded_; }

 private:
  struct Target;
  /// The target of a struct that ends before the clock `end`. `holder` and `left` are new IDs.
  struct NotedTarget {
    Clock end = 0;
    ID holder;
    std::optional<std::string> key;
    std::optional<ID> left;
  };

  ClientId derived_client(ClientId old) const;

  void insert_unless_yielding(Struct item, const DeleteSet& deleted);
  /// Adds the aliases for a tentative item that has a rival. `deleted`: by its update, in new IDs.
  void look_for_rival(const Struct& item, const DeleteSet& deleted);
  /// Returns the element that has taken the place which the replacement `item` wants in `list`.
  const Item* rival_element(const Struct& item, const SharedType& list) const;
  /// Returns the old ID of the unit `now`, if the writer had it behind `item`.
  std::optional<ID> later_element(const Struct& item, ID now) const;
  void add(const Alias& alias);
  void insert(Struct item, const DeleteSet& deleted);
  /// Returns the value that has the place of `old`, which is `old` unless that was rejected.
  ID standing_for(ID old) const;
  /// Returns the type and key, but no neighbour, for an item that `before` still has.
  std::optional<Target> parent_of(const Item& old);
  /// Returns the place for the units of `item` from `id` on; nullopt if they are not to be made.
  std::optional<Target> target_of(const Struct& item, ID id, const DeleteSet& deleted);
  /// The same where a later edit has deleted the type around `item`. Until that edit, a schema may
  /// require its content.
  std::optional<Target> target_in_deleted_type(const Struct& item);
  /// Keeps that target for the items beside `item`, which may not be made.
  void note_target(const Struct& item);
  std::optional<Target> noted_target(ID old);
  /// Returns the new ID of the nearest unit to the left of `id` that the new `list` has.
  std::optional<ID> nearest_left(ID id, const SharedType& list) const;
  /// Returns the live type in `doc` for the old ID of a type's item, or null.
  SharedType* type_of(ID old_holder);

  Doc& before_;
  Doc& doc_;
  const IdMap& ids_;
  const std::uint32_t shift_;
  const IdSet& tentative_;
  const Yield yield_;
  /// By their first old unit.
  std::map<ID, Alias> aliases_;
  /// The units of the current update that yield to a rival which their writer had deleted.
  IdSet recreated_;
  /// The units of all aliases.
  IdSet yielded_;
  /// The containers that stand for a tentative one.
  std::set<const SharedType*> rivals_;
  /// The new IDs of elements that were added to those. With a mark, one would count as a
  /// replacement of the element before it.
  IdSet appended_;
  /// The copies that stand for their sources. Those are elsewhere, so they are no neighbours.
  IdSet returned_;
  /// By the last unit of a rejected value: the old ID of the value that still has its place.
  std::map<ID, ID> replaced_;
  /// By the first unit of each struct whose type a later edit has deleted.
  std::map<ID, NotedTarget> noted_;
  /// What the rejected updates would have deleted.
  IdSet skipped_deletes_;
};

}  // namespace syncline::crdt

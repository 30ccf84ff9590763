// RejectedAmounts: keeps the amounts of rejected edits out of a counter.
//
// A writer stores its part of a counter as a running total, so each later addition also contains a
// rejected amount, or one that a restore has undone.
// docs/internals/decisions/0094-one-rebase-in-cpp.md has the reasons.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "crdt/doc.hpp"
#include "syncline/changes.hpp"

namespace syncline::sync {

/// Sees the updates of one rebase in their order, each with the `totals` of its marks.
class RejectedAmounts {
 public:
  /// `before` has applied the updates, and `doc` is being rebuilt. `new_id` leads from the IDs of
  /// one to those of the other.
  RejectedAmounts(const crdt::Doc& before, crdt::Doc& doc,
                  std::function<std::optional<crdt::ID>(crdt::ID)> new_id)
      : before_(before), doc_(doc), new_id_(std::move(new_id)) {}

  /// Call it first for each update. An undo of a writer's first addition deletes its total, so the
  /// next one counts from zero.
  void note_removals(const crdt::Update& update);
  /// Across a restore, call it next for each update. It notes what the hub's last totals have lost.
  /// `base` is the state before the updates, and `known` are the old units that the hub had.
  void note_restore(const crdt::Update& update, const crdt::IdSet& totals, const crdt::Doc& base,
                    const crdt::StateVector& known);
  /// Notes what a rejected update has added.
  void reject(const crdt::Update& update, const crdt::IdSet& totals);
  /// Subtracts the rejected amounts from the totals in an update that is about to be reapplied.
  void correct(crdt::Update& update, const crdt::IdSet& totals);
  /// Returns changes that add the subtracted amounts again. The description of a rejected edit
  /// lacks them, since it leaves out the values that later edits have overwritten.
  Changes subtracted() const;

 private:
  /// One writer's member of one counter, in the new document.
  struct Part {
    std::string root;
    std::optional<crdt::ID> holder;
    std::string key;

    friend auto operator<=>(const Part&, const Part&) = default;
  };
  struct Amount {
    double rejected = 0;
    /// The share of `rejected` that a restore has undone. No report has it.
    double undone = 0;
    bool is_subtracted = false;
    /// The old ID of the latest total.
    crdt::ID last = {};
    /// The rejected share of each total so far, for an undo or a redo that restores one.
    std::map<double, double> shares = {};
  };

  std::optional<Part> part_of(const crdt::Struct& item) const;
  /// Returns the total that `doc_` has; nullopt if the counter is gone.
  std::optional<double> stored(const Part& part) const;

  const crdt::Doc& before_;
  crdt::Doc& doc_;
  const std::function<std::optional<crdt::ID>(crdt::ID)> new_id_;
  std::map<Part, Amount> amounts_;
};

}  // namespace syncline::sync

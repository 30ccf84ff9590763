#include "syncline/undo/carried_steps.hpp"

#include <map>
#include <utility>
#include <vector>

#include "crdt/inspect.hpp"
#include "sync/units.hpp"

namespace syncline {
namespace {

/// Translates the steps of one stack, oldest first.
class StepCarrier {
 public:
  explicit StepCarrier(const crdt::Succession& succession) : succession_(succession) {}

  /// Returns nullopt if undoing the step would remove values without restoring the former ones.
  std::optional<crdt::StackItem> carry(const crdt::StackItem& step) {
    crdt::StackItem carried;
    crdt::IdSet deleted = sync::minus(step.deletions.ids(), succession_.undeleted);
    each_value_in(step.insertions.ids(), [&](const crdt::UnitView& unit, crdt::ID id) {
      if (has_item(succession_.own_id(id))) return;
      const std::optional<crdt::ID> origin =
          id == unit.id ? crdt::origins_at(before_, id).origin : crdt::ID{id.client, id.clock - 1};
      const bool replaces = origin && step.deletions.ids().contains(*origin);
      // A write that was not made has replaced nothing.
      const crdt::IdSet former = replaces ? with_content(*origin, step) : crdt::IdSet();
      deleted = sync::minus(std::move(deleted), former);
      if (!has_item(succession_.new_id(id))) replaced_[id] = standing_for(former);
    });
    deleted = sync::minus(deleted, merged_among(deleted, step));
    for (const crdt::Move& move : step.moves)
      if (const auto from = succession_.new_id(move.from), to = succession_.own_id(move.to);
          has_item(from) && has_item(to))
        carried.moves.push_back({*from, *to});
    add_items(sync::minus(step.insertions.ids(), succession_.yielded), carried.insertions,
              [](const crdt::UnitView&) { return true; });
    add_items(standing_for(deleted), carried.deletions, [](const crdt::UnitView& unit) {
      return unit.deleted && unit.kind != crdt::StructKind::kDeleted;
    });
    if (!carried.insertions.ids().empty() && lacks_value(deleted)) return std::nullopt;
    return carried;
  }

 private:
  /// Returns those of the `deleted` containers, with their content, for which a live rival stands.
  /// Restoring that content would add it to the rival's.
  crdt::IdSet merged_among(const crdt::IdSet& deleted, const crdt::StackItem& step) const {
    crdt::IdSet merged;
    each_value_in(sync::common(deleted, succession_.yielded), [&](const auto&, crdt::ID id) {
      const std::optional<crdt::ID> rival = succession_.new_id(id);
      if (rival && crdt::live_type_at(succession_.doc, *rival) != nullptr && !merged.contains(id))
        merged.add(with_content(id, step));
    });
    return merged;
  }

  /// Whether the new document has nothing for one of the old `values`, but has its container.
  bool lacks_value(const crdt::IdSet& values) const {
    bool lacks = false;
    each_value_in(values, [&](const crdt::UnitView& unit, crdt::ID id) {
      const std::optional<crdt::ID>& holder = unit.parent.holder;
      lacks = lacks || (!replaced_.contains(id) && !has_item(succession_.new_id(id)) &&
                        (!holder || has_item(succession_.new_id(*holder))));
    });
    return lacks;
  }

  bool has_item(const std::optional<crdt::ID>& id) const {
    return id && !crdt::unit_at(succession_.doc, *id)->is_gc();
  }

  /// Visits the members and list elements among the old `units`.
  void each_value_in(const crdt::IdSet& units,
                     FunctionRef<void(const crdt::UnitView&, crdt::ID)> visit) const {
    crdt::all_parts(before_, units, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
      if (unit != nullptr && (unit->key || unit->parent.kind == crdt::TypeKind::kArray))
        for (std::uint64_t i = 0; i < part.length; ++i) visit(*unit, {part.client, part.clock + i});
      return true;
    });
  }

  /// Returns the old unit `id`, with all that `step` has deleted in it.
  crdt::IdSet with_content(crdt::ID id, const crdt::StackItem& step) const {
    crdt::IdSet units;
    units.add(id.client, id.clock, 1);
    for (std::vector<crdt::ID> open{id}; !open.empty();) {
      const crdt::ID holder = open.back();
      open.pop_back();
      if (crdt::unit_at(before_, holder)->kind != crdt::StructKind::kType) continue;
      crdt::each_struct_in(before_, {.holder = holder}, [&](const crdt::UnitView& unit) {
        for (const crdt::IdSet::Range& range :
             step.deletions.ids().intersection({unit.id.client, unit.id.clock, unit.length}))
          units.add(unit.id.client, range.clock, range.length);
        open.push_back(unit.id);
      });
    }
    return units;
  }

  /// Returns what deleting the old `units` has deleted in effect.
  crdt::IdSet standing_for(const crdt::IdSet& units) const {
    crdt::IdSet all = units;
    for (const auto& [client, ranges] : units.ranges())
      for (const crdt::IdSet::Range& range : ranges)
        for (auto at = replaced_.lower_bound({client, range.clock});
             at != replaced_.end() && at->first < crdt::ID{client, range.end()}; ++at) {
          all.remove(client, at->first.clock, 1);
          all.add(at->second);
        }
    return all;
  }

  /// Adds to `out` the new items for the old `units` that pass `counts`.
  void add_items(const crdt::IdSet& units, crdt::UnitSet& out,
                 FunctionRef<bool(const crdt::UnitView&)> counts) const {
    const auto add = [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
      if (!unit->is_gc() && counts(*unit)) out.add(part.client, part.clock, part.length);
      return true;
    };
    for (const auto& [client, ranges] : units.ranges())
      for (const crdt::IdSet::Range& range : ranges)
        for (const crdt::IdMap::Run& run : succession_.runs_in({client, range.clock, range.length}))
          crdt::all_parts(succession_.doc, crdt::IdRange{run.to.client, run.to.clock, run.length},
                          add);
  }

  const crdt::Succession& succession_;
  const crdt::Doc& before_ = succession_.before;
  /// By each old value that the new document lacks: what it would have replaced.
  std::map<crdt::ID, crdt::IdSet> replaced_;
};

}  // namespace

std::deque<crdt::StackItem> carried_steps(const std::deque<crdt::StackItem>& steps,
                                          const crdt::Succession& succession) {
  StepCarrier carrier(succession);
  std::deque<crdt::StackItem> all;
  for (const crdt::StackItem& step : steps) {
    std::optional<crdt::StackItem> carried = carrier.carry(step);
    if (!carried) {
      all.clear();
    } else if (!carried->insertions.ids().empty() || !carried->deletions.ids().empty()) {
      all.push_back(*std::move(carried));
    }
  }
  return all;
}

}  // namespace syncline

#include "room/write/deletions.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include "crdt/inspect.hpp"
#include "stored/object_state.hpp"

namespace syncline::room {
namespace {

/// Whether units stand in one of some, at any depth. Remembers what it saw: they may nest deep.
class Inside {
 public:
  Inside(const crdt::IdSet& holders, const crdt::Doc& doc) : holders_(holders), doc_(doc) {}

  bool operator()(const crdt::UnitView& unit) {
    if (holders_.empty()) return false;
    std::vector<crdt::ID> way;
    bool inside = false;
    for (std::optional<crdt::ID> holder = unit.parent.holder; holder;) {
      const auto known = seen_.find(*holder);
      inside = known != seen_.end() ? known->second : holders_.contains(*holder);
      if (inside || known != seen_.end()) break;
      way.push_back(*holder);
      const auto above = crdt::unit_at(doc_, *holder);
      holder = above && !above->is_gc() ? above->parent.holder : std::nullopt;
    }
    for (const crdt::ID holder : way) seen_[holder] = inside;
    return inside;
  }

 private:
  const crdt::IdSet& holders_;
  const crdt::Doc& doc_;
  std::map<crdt::ID, bool> seen_;
};

/// Those of some units that are in one of some values.
crdt::IdSet inside(const crdt::IdSet& units, const crdt::IdSet& values, const crdt::Doc& doc) {
  crdt::IdSet found;
  if (values.empty()) return found;
  Inside is_inside(values, doc);
  crdt::all_parts(doc, units, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
    if (unit != nullptr && !unit->is_gc() && is_inside(*unit))
      found.add(part.client, part.clock, part.length);
    return true;
  });
  return found;
}

}  // namespace

crdt::IdSet difference(crdt::IdSet from, const crdt::IdSet& taken) {
  for (const auto& [client, ranges] : taken.ranges())
    for (const crdt::IdSet::Range& range : ranges) from.remove(client, range.clock, range.length);
  return from;
}

crdt::IdSet replaced_by(const crdt::Update& update, const crdt::Doc& doc) {
  crdt::IdSet replaced;
  for (const auto& [client, structs] : update.structs) {
    for (const crdt::Struct& one : structs) {
      const auto before = one.origin ? crdt::unit_at(doc, *one.origin) : std::nullopt;
      if (before && before->key) replaced.add(one.origin->client, one.origin->clock, 1);
    }
  }
  return replaced;
}

crdt::IdSet living_of(const crdt::IdSet& units, const crdt::Doc& doc) {
  crdt::IdSet living;
  crdt::all_parts(doc, units, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
    if (unit != nullptr && !unit->deleted && !unit->is_gc())
      living.add(part.client, part.clock, part.length);
    return true;
  });
  return living;
}

crdt::IdSet deletions_of(const crdt::Update& update, const crdt::Doc& doc) {
  const crdt::IdSet living = living_of(update.deletes, doc);
  const crdt::IdSet replaced = replaced_by(update, doc);
  return difference(difference(living, inside(living, replaced, doc)), replaced);
}

crdt::IdSet kept_of(const crdt::IdSet& deletes, const crdt::IdSet& kept, const crdt::Doc& doc) {
  crdt::IdSet values;
  for (const auto& [client, ranges] : kept.ranges())
    for (const crdt::IdSet::Range& range : ranges)
      for (const auto& part : deletes.intersection({client, range.clock, range.length}))
        values.add(client, part.clock, part.length);
  crdt::IdSet both = inside(deletes, values, doc);
  both.add(values);
  return both;
}

void keep_replaced_values(crdt::Update& update, std::string_view importer,
                          const stored::ObjectState& state) {
  const auto has_rejected = [&state](const auto& of) {
    return std::ranges::any_of(of.second, [&state](const crdt::Struct& one) {
      return one.is_item() &&
             !state.head.refused.intersection({one.id.client, one.id.clock, one.length}).empty();
    });
  };
  if (state.head.kept.empty()) return;
  const bool repeats = std::ranges::any_of(update.structs, has_rejected);
  for (const auto& [author, values] : state.head.kept)
    if (repeats || author == importer)
      update.deletes = difference(update.deletes, kept_of(update.deletes, values, *state.doc));
}

bool undoes_restore(const crdt::Update& update, const crdt::StateVector& theirs,
                    const stored::ObjectState& state) {
  const auto is_newer = [&state](const auto& of) {
    return !state.compactions.is_retired(of.first) && crdt::clock_of(*state.doc, of.first) > 0;
  };
  return state.head.restored && std::ranges::none_of(theirs.clocks(), is_newer) &&
         !crdt::all_parts(*state.doc, update.deletes,
                          [](const crdt::UnitView* unit, const crdt::IdRange&) {
                            return unit == nullptr || unit->deleted || unit->is_gc();
                          });
}

}  // namespace syncline::room

#include "sync/recovery/rejection_groups.hpp"

#include <algorithm>

#include "crdt/inspect.hpp"
#include "sync/trees.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

/// Returns the units that `update` deletes, and the containers that it writes in.
crdt::IdSet footing_of(const crdt::Update& update, const crdt::Doc& doc) {
  crdt::IdSet footing = update.deletes;
  for (const auto& [client, structs] : update.structs)
    for (const crdt::Struct& one : structs) {
      // If the container was deleted later, only the update names it, or a neighbour in it.
      const std::optional<crdt::UnitView> unit = crdt::unit_at(doc, one.id);
      const std::optional<crdt::ID> named = one.holder   ? one.holder
                                            : one.origin ? one.origin
                                                         : one.right_origin;
      if (const auto id = unit && !unit->is_gc() ? unit->parent.holder : named)
        footing.add(id->client, id->clock, 1);
    }
  return footing;
}

bool have_one_reason(const RejectionGroup& a, const RejectionGroup& b) {
  if (a.has_lost_source != b.has_lost_source || a.is_foreseen()) return false;
  return a.why == b.why ||
         (a.why->error.reason() == b.why->error.reason() && a.why->rule == b.why->rule);
}

void absorb(RejectionGroup& group, const RejectionGroup& other) {
  group.entries.insert(group.entries.end(), other.entries.begin(), other.entries.end());
  group.units.add(other.units);
  group.has_lost_source |= other.has_lost_source;
  group.has_totals |= other.has_totals;
}

}  // namespace

std::vector<RejectionGroup> group_rejected(const Queue& queue, const crdt::Doc& doc,
                                           const SharedRejection& fallback) {
  std::vector<RejectionGroup> groups;
  for (std::size_t index = 0; index < queue.size(); ++index) {
    const Outbox::Entry& entry = queue[index];
    if (!entry.refused) continue;
    const crdt::Update update = decoded(*entry.update);
    const crdt::IdSet footing = footing_of(update, doc);
    const RejectionGroup edit{.why = entry.rejection ? entry.rejection : fallback,
                              .entries = {index},
                              .units = units_of(update),
                              .has_lost_source = entry.has_lost_source,
                              .has_totals = !entry.tentative.totals.empty()};
    // It depends on no earlier rejected edit.
    if (edit.is_foreseen()) {
      groups.push_back(edit);
      continue;
    }
    // RejectedAmounts knows only the sum of a counter's rejected amounts.
    const auto is_cause = [&](const RejectionGroup& group) {
      return overlap(footing, group.units) || (edit.has_totals && group.has_totals);
    };
    auto home = std::ranges::find_if(groups, is_cause);
    if (home == groups.end())
      home = std::ranges::find_if(groups,
                                  [&](const auto& group) { return have_one_reason(group, edit); });
    if (home == groups.end()) {
      groups.push_back(edit);
      continue;
    }
    for (auto other = home + 1;
         (other = std::find_if(other, groups.end(), is_cause)) != groups.end();) {
      absorb(*home, *other);
      other = groups.erase(other);
    }
    absorb(*home, edit);
  }
  return groups;
}

}  // namespace syncline::sync

#include "sync/recovery/lost_writes.hpp"

#include <algorithm>
#include <iterator>

#include "object/difference.hpp"
#include "sync/recovery/overtaken_groups.hpp"
#include "sync/recovery/overtaken_moves.hpp"
#include "sync/recovery/overtaken_writes.hpp"
#include "sync/trees.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

/// Whether another client has moved or removed the container `old` of the old document.
bool is_removed_record(const RebaseOutcome& outcome, crdt::ID old) {
  const DocumentPair& docs = outcome.docs;
  if (outcome.rejected.contains(old) || outcome.dropped.contains(old) || docs.is_live_type(old))
    return false;
  // If a restore has removed the list of an unsent record, its insertion is reported whole.
  if (docs.options.overruled && old.clock >= docs.accepted.get(old.client)) return false;
  if (const crdt::UnitView member = *crdt::unit_at(docs.before, old); member.key) {
    // The edits of a list or text that a restore has dropped are resumed in the restored one.
    if (docs.options.overruled && member.type != crdt::TypeKind::kMap && docs.reapplier &&
        !docs.new_id(old))
      return false;
    // A member may be masked in another view, and a new one may have lost to a concurrent
    // value.
    return docs.has_same_view() && old.clock < docs.accepted.get(old.client);
  }
  if (docs.has_same_view()) return true;
  // Another view may lack the whole list. A hidden element stays in it.
  if (const auto list = crdt::unit_at(docs.before, old)->parent.holder)
    return docs.is_live_type(*list);
  const std::optional<crdt::ID> id = docs.reapplier ? docs.new_id(old) : old;
  const auto unit = id ? crdt::unit_at(docs.doc, *id) : std::nullopt;
  return unit && !unit->is_gc();
}

Overtaken overtaken_in(const RebaseOutcome& outcome, const Queue& queue) {
  const DocumentPair& docs = outcome.docs;
  if (!docs.has_ids()) return {};
  const EditSelection edits(queue, [&](const Outbox::Entry& entry) {
    return is_standing(entry) &&
           !(docs.options.overruled && outcome.checks.precedes_restore(decoded(*entry.update)));
  });
  const auto is_gone = [&outcome](crdt::ID old) { return is_removed_record(outcome, old); };
  const auto has_seen = [&docs](crdt::ID old) {
    const std::optional<crdt::ID> holder = crdt::unit_at(docs.before, old)->parent.holder;
    return old.clock < docs.accepted.get(old.client) && (!holder || docs.is_live_type(*holder));
  };
  NoWrites ignored = cancelled_writes(outcome.undone, edits, docs.before);
  ignored.inserted.add(initial_content(queue, docs.before, has_seen));
  return find_overtaken(
      docs.before, [&docs] { return docs.options.confirmed; }, edits, is_gone, {}, ignored);
}

}  // namespace

void describe_lost_writes(const RebaseOutcome& outcome, const Queue& queue, Rebased& out) {
  const DocumentPair& docs = outcome.docs;
  Overtaken inside = overtaken_in(outcome, queue);
  const auto is_live = [&docs](crdt::ID old) { return docs.is_live_type(old); };
  Overtaken around;
  if (docs.reapplier && docs.has_same_view())
    around = find_writes_around_moves(docs.before, docs.options.confirmed, queue, outcome.undone,
                                      is_live, docs.accepted);
  if (const crdt::IdSet rest = minus(minus(outcome.lost, inside.units), around.units);
      !rest.empty())
    out.placeless = object::restorable_difference(*without(docs.before, rest), docs.before);
  // A place that a compaction has dropped has a reason of its own.
  const bool is_compacted = !docs.options.has_same_ids && overlap(outcome.lost, inside.units);
  Changes& report = is_compacted ? out.placeless : out.overtaken;
  report.insert(report.begin(), inside.changes.begin(), inside.changes.end());
  const EditSelection standing(queue, is_standing);
  mark_groups(out.placeless, standing, docs.before);
  mark_groups(out.overtaken, standing, docs.before);
  std::ranges::move(around.changes, std::back_inserter(out.overtaken));
}

}  // namespace syncline::sync

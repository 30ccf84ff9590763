#include "sync/recovery/overtaken_groups.hpp"

#include <map>

#include "crdt/inspect.hpp"
#include "object/resume/target.hpp"
#include "sync/trees.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

/// Returns the outermost moved or removed record around `change`, or the element that it removes.
std::optional<crdt::ID> overtaken_record_of(const object::Write& change) {
  const std::vector<object::RecordMark>& marks = change.notes.records;
  for (const object::RecordMark& mark : marks)
    if (mark.is_gone || (&mark == &marks.back() && object::RecordFinder::is_removal(change)))
      return mark.id;
  return std::nullopt;
}

/// Disjoint sets of records.
class RecordGroups {
 public:
  void add(crdt::ID record) { leaders_.try_emplace(record, record); }

  crdt::ID leader_of(crdt::ID record) {
    while (leaders_.at(record) != record)
      record = leaders_.at(record) = leaders_.at(leaders_.at(record));
    return record;
  }

  /// Joins the records that are among `units`, or around them.
  void join(const crdt::IdSet& units, const crdt::Doc& doc) {
    std::vector<crdt::ID> records;
    crdt::all_parts(doc, units, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
      if (unit == nullptr || unit->is_gc()) return true;
      const auto end = leaders_.lower_bound({part.client, part.clock + part.length});
      for (auto at = leaders_.lower_bound({part.client, part.clock}); at != end; ++at)
        records.push_back(at->first);
      bool is_in_record = false;
      for (auto at = unit->parent.holder; at;) {
        const crdt::UnitView holder = *crdt::unit_at(doc, *at);
        // The records of a removed list stay apart.
        const bool is_member_sequence = holder.key && holder.type != crdt::TypeKind::kMap;
        if (leaders_.contains(*at) && !(is_member_sequence && is_in_record)) {
          records.push_back(*at);
          is_in_record = true;
        }
        at = holder.parent.holder;
      }
      return true;
    });
    for (const crdt::ID record : records) leaders_.at(leader_of(record)) = leader_of(records[0]);
  }

 private:
  std::map<crdt::ID, crdt::ID> leaders_;
};

}  // namespace

void mark_groups(Changes& changes, const EditSelection& edits, const crdt::Doc& doc) {
  if (changes.empty()) return;
  RecordGroups groups;
  object::Writes writes = object::to_writes(changes);
  for (const object::Write& change : writes) {
    const std::optional<crdt::ID> record = overtaken_record_of(change);
    if (!record) return;
    groups.add(*record);
  }
  for (const Outbox::Entry& entry : edits.queue()) {
    if (!edits.has(entry)) continue;
    const crdt::Update update = decoded(*entry.update);
    crdt::IdSet units = units_of(update);
    units.add(update.deletes);
    groups.join(units, doc);
  }
  for (object::Write& change : writes) {
    const crdt::ID leader = groups.leader_of(*overtaken_record_of(change));
    change.notes.group = std::to_string(leader.client) + ":" + std::to_string(leader.clock);
  }
  changes = object::to_changes(std::move(writes));
}

std::vector<Changes> split_groups(Changes changes) {
  std::vector<Changes> groups;
  std::map<std::string, std::size_t> indexes;
  for (Change& change : changes) {
    const auto [at, is_new] =
        indexes.try_emplace(object::read_context(change.context).group, groups.size());
    if (is_new) groups.emplace_back();
    groups[at->second].push_back(std::move(change));
  }
  return groups;
}

}  // namespace syncline::sync

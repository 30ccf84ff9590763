#include "crdt/harmful_removals.hpp"

#include "crdt/ancestry.hpp"
#include "crdt/tuning.hpp"

namespace syncline::crdt {
namespace {

/// Whether Yjs puts `first` behind `last`, the last value of its key. Values with one origin are in
/// the order of their clients. Past the search limit, the answer is no.
bool becomes_last(const Doc& doc, const Struct& first, ID last) {
  for (std::size_t steps = 0; steps < tuning::kRivalSearchItems; ++steps) {
    const Origins run = origins_at(doc, last);
    const bool holds_origin = first.origin && first.origin->client == last.client &&
                              run.first.clock <= first.origin->clock &&
                              first.origin->clock < last.clock;
    if (holds_origin || run.origin == first.origin) return last.client < first.id.client;
    if (!run.origin) break;
    last = *run.origin;
  }
  return false;
}

}  // namespace

std::vector<ID> harmful_removals(const Doc& doc, const Update& update, const IdSet& tentative) {
  std::vector<ID> values;
  Ancestry ancestry(doc, update);
  for (const auto& [client, structs] : update.structs) {
    const Clock known = clock_of(doc, client);
    for (const Struct& made : structs) {
      if ((made.kind != StructKind::kType && made.kind != StructKind::kDeleted) ||
          made.id.clock < known || !tentative.contains(made.id))
        continue;
      const Struct& first = ancestry.first_of(made, [](ID) { return true; });
      const std::optional<UnitView> other = last_value(doc, first);
      if (!other) continue;
      const ID last{other->id.client, other->end() - 1};
      if (first.origin == last) continue;
      const bool is_removed = made.kind == StructKind::kDeleted || update.deletes.contains(made.id);
      const bool is_container =
          other->kind == StructKind::kType && !other->deleted && !update.deletes.contains(last);
      if (is_removed ? is_container && becomes_last(doc, first, last)
                     : other->deleted && !becomes_last(doc, first, last))
        values.push_back(last);
    }
  }
  return values;
}

}  // namespace syncline::crdt

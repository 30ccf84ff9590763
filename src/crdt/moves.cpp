#include "crdt/moves.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "crdt/inspect.hpp"

namespace syncline::crdt {

void write_moves(encoding::Writer& writer, std::span<const Move> moves) {
  writer.var_uint(moves.size());
  for (const Move& move : moves) {
    for (const ID id : {move.from, move.to}) {
      writer.var_uint(id.client);
      writer.var_uint(id.clock);
    }
  }
}

std::vector<Move> read_moves(encoding::Reader& reader) {
  std::vector<Move> moves;
  for (std::uint64_t left = reader.var_uint(); left > 0 && !reader.failed(); --left) {
    Move& move = moves.emplace_back();
    for (ID* const id : {&move.from, &move.to}) {
      id->client = reader.var_uint();
      id->clock = reader.var_uint();
    }
  }
  return moves;
}

std::vector<Move> join_chains(std::span<const Move> moves) {
  std::vector<Move> joined;
  std::map<ID, std::size_t> by_copy;
  for (const Move& move : moves) {
    const auto earlier = by_copy.extract(move.from);
    const std::size_t at = earlier ? earlier.mapped() : joined.size();
    if (!earlier) joined.push_back(move);
    joined[at].to = move.to;
    by_copy.emplace(move.to, at);
  }
  return joined;
}

std::vector<Move> unapplied_moves(const Doc& doc, std::span<const Move> moves) {
  const auto has = [&doc](ID id) { return id.clock < clock_of(doc, id.client); };
  std::vector<Move> unapplied;
  for (const Move& move : moves)
    if (has(move.from) && !has(move.to)) unapplied.push_back(move);
  return unapplied;
}

bool has_outdated_source(const Doc& doc, std::span<const Move> moves, const DeleteSet& deletes) {
  std::set<ID> containers;
  std::vector<ID> open;
  bool has_unseen = false;
  const auto visit = [&](const UnitView& unit, const IdRange& part) {
    const std::vector<IdSet::Range> named = deletes.intersection(part);
    has_unseen = has_unseen || named.size() != 1 || named.front().length != part.length;
    if (unit.kind == StructKind::kType && containers.insert(unit.id).second)
      open.push_back(unit.id);
  };
  for (const Move& move : moves) {
    const std::optional<UnitView> source = unit_at(doc, move.from);
    if (!source || source->deleted || source->is_gc()) return true;
    visit(*source, {move.from.client, move.from.clock, 1});
  }
  while (!open.empty() && !has_unseen) {
    const TypeView type{.holder = open.back()};
    open.pop_back();
    each_value(doc, type, [&](const UnitView& unit) {
      visit(unit, {unit.id.client, unit.id.clock, unit.length});
    });
  }
  const auto was_not_removed = [&](const UnitView* unit, const IdRange&) {
    return unit == nullptr || unit->is_gc() || !unit->deleted || !unit->parent.holder ||
           !containers.contains(*unit->parent.holder);
  };
  return has_unseen || (!containers.empty() && !all_parts(doc, deletes, was_not_removed));
}

std::unique_ptr<Doc> copies_in(const Update& update, std::span<const Move> moves) {
  IdSet copies;
  for (const Move& move : moves) copies.add(move.to.client, move.to.clock, 1);
  IdSet units;
  for (const auto& [client, structs] : update.structs)
    for (const Struct& one : structs) units.add(client, one.id.clock, one.length);
  const auto is_outside = [&units](const OptionalId& id) { return id && !units.contains(*id); };

  // The copies become the elements of one root. All that refers to an older unit is left out.
  Update alone;
  for (const auto& [client, structs] : update.structs) {
    std::vector<Struct>& kept = alone.structs[client];
    if (!structs.empty() && structs.front().id.clock > 0)
      kept.push_back({.id = {client, 0}, .length = structs.front().id.clock});
    std::optional<ID> previous;
    for (const Struct& one : structs) {
      Struct& made = kept.emplace_back(one);
      if (one.is_item() && copies.intersects({client, one.id.clock, one.length})) {
        made.origin = previous;
        made.right_origin.reset();
        made.holder.reset();
        made.has_key = false;
        made.set_key(std::nullopt);
        made.set_root(previous ? std::nullopt : std::optional<std::string_view>("copies"));
        previous = ID{client, one.id.clock + one.length - 1};
      } else if (!one.is_item() || one.root() || is_outside(one.origin) ||
                 is_outside(one.right_origin) || is_outside(one.holder)) {
        made = {.id = one.id, .length = one.length};
      }
    }
  }
  for (const auto& [client, ranges] : units.ranges())
    for (const IdSet::Range& range : ranges)
      for (const auto& part : update.deletes.intersection({client, range.clock, range.length}))
        alone.deletes.add(client, part.clock, part.length);
  auto doc = std::make_unique<Doc>(DocOptions{.client = 0, .cleanup = false});
  doc->apply(std::move(alone));
  return doc;
}

}  // namespace syncline::crdt

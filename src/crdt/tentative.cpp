#include "crdt/tentative.hpp"

#include <algorithm>

#include "crdt/ancestry.hpp"
#include "crdt/engine.hpp"
#include "crdt/inspect.hpp"
#include "crdt/tuning.hpp"

namespace syncline::crdt {
namespace {

/// Whether one of the `tentative` units is a value of the same key as `value`.
bool has_tentative_value(const Doc& doc, const UnitView& value, const IdSet& tentative) {
  return !all_parts(doc, tentative, [&](const UnitView* unit, const IdRange&) {
    return unit == nullptr || unit->key != value.key ||
           unit->parent.holder != value.parent.holder || unit->parent.root != value.parent.root;
  });
}

/// Returns the live item that `counts` and stands in the place of the deleted element `replaced`,
/// or nullptr. `right_origin` is that of the element that wants this place.
const Item* rival_element(const StructStore& store, Ref replaced,
                          const std::optional<ID>& right_origin,
                          FunctionRef<bool(const Item&)> counts) {
  const Unit end =
      right_origin ? Unit{store.index_of(right_origin->client), right_origin->clock} : kNowhere;
  const auto holds_end = [&](const Item& item) {
    return item.client() == end.client && item.clock() <= end.clock && end.clock < item.end();
  };
  std::size_t steps = 0;
  const auto behind = [&](Ref start, bool is_past_end) -> const Item* {
    std::vector<Unit> places{store[start].last()};
    for (Ref ref = start; ref != kNone && ++steps < tuning::kRivalSearchItems;
         ref = store[ref].right) {
      const Item& item = store[ref];
      if (holds_end(item)) {
        is_past_end = true;
        continue;
      }
      // Yjs may order a rival behind an element that its writer had not seen.
      const bool follows = std::ranges::find(places, item.origin()) != places.end();
      if (follows && item.deleted) places.push_back(item.last());
      if (item.visible() && (follows || !is_past_end) && counts(item)) return &item;
    }
    return nullptr;
  };
  if (const Item* const rival = behind(replaced, false)) return rival;
  // If `replaced` was a replacement that lost, the winner follows the element that it replaced.
  steps = 0;
  for (Ref ref = replaced; store[ref].origin() != kNowhere && steps < tuning::kRivalSearchItems;) {
    ref = store.find(store[ref].origin());
    if (!store[ref].deleted || store[ref].is_gc()) return nullptr;
    if (const Item* const rival = behind(ref, true)) return rival;
  }
  return nullptr;
}

/// Returns the item of a deleted list element, or kNone.
Ref deleted_element(const StructStore& store, ID id) {
  if (id.clock >= store.state(id.client)) return kNone;
  const Ref ref = store.find(store.index_of(id.client), id.clock);
  const Item& item = store[ref];
  return item.deleted && !item.is_gc() && item.key() == kNone ? ref : kNone;
}

bool holds_text(const Engine& engine, const Item& item) {
  return item.kind == StructKind::kType &&
         engine.type(static_cast<TypeIndex>(item.content())).is_text();
}

/// Calls `visit` with each tentative element of `update` that has a rival in `doc`, and with
/// whether both are texts. Those merge, as two conversions of one string do.
void each_rival_replacement(const Doc& doc, const Update& update, const IdSet& tentative,
                            FunctionRef<void(ID, bool)> visit) {
  const Engine& engine = engine_of(const_cast<Doc&>(doc));
  const auto is_replaced_again = [&](ID id) {
    return tentative.contains(id) && update.deletes.contains(id);
  };
  Ancestry ancestry(doc, update);
  for (const auto& [client, structs] : update.structs) {
    const Clock known = clock_of(doc, client);
    for (const Struct& made : structs) {
      if (!made.is_item() || made.id.clock < known || !tentative.contains(made.id) ||
          update.deletes.contains(made.id))
        continue;
      const Struct& first = ancestry.first_of(made, is_replaced_again);
      if (!first.origin || !update.deletes.contains(*first.origin)) continue;
      const Ref replaced = deleted_element(engine.store, *first.origin);
      if (replaced == kNone) continue;
      if (const Item* const rival = rival_element(engine.store, replaced, first.right_origin,
                                                  [](const Item&) { return true; }))
        visit(made.id, made.type == TypeKind::kText && holds_text(engine, *rival));
    }
  }
}

/// Whether `made` is a text in place of an element that a tentative text of `doc` replaces too.
bool meets_tentative_text(const Doc& doc, const Update& update, const Struct& made,
                          const IdSet& tentative) {
  if (made.type != TypeKind::kText || !made.origin || !update.deletes.contains(*made.origin))
    return false;
  const Engine& engine = engine_of(const_cast<Doc&>(doc));
  const Ref replaced = deleted_element(engine.store, *made.origin);
  return replaced != kNone &&
         rival_element(engine.store, replaced, made.right_origin, [&](const Item& item) {
           return tentative.contains(engine.store.id_of(item)) && holds_text(engine, item);
         }) != nullptr;
}

void write_id(encoding::Writer& writer, ID id) {
  writer.var_uint(id.client);
  writer.var_uint(id.clock);
}

ID read_id(encoding::Reader& reader) {
  const ClientId client = reader.var_uint();
  return {client, reader.var_uint()};
}

}  // namespace

void Tentative::add(const Tentative& other) {
  units.add(other.units);
  totals.add(other.totals);
  conversions.insert(conversions.end(), other.conversions.begin(), other.conversions.end());
}

void Tentative::write(encoding::Writer& writer) const {
  units.write_v1(writer);
  writer.var_uint(conversions.size());
  for (const Conversion& conversion : conversions) {
    write_id(writer, conversion.text);
    write_id(writer, conversion.first);
    writer.var_string(conversion.string);
  }
}

Tentative Tentative::read(encoding::Reader& reader) {
  Tentative marks{.units = IdSet::read_v1(reader), .conversions = {}};
  for (std::uint64_t left = reader.var_uint(); left > 0 && !reader.failed(); --left) {
    Conversion& conversion = marks.conversions.emplace_back();
    conversion.text = read_id(reader);
    conversion.first = read_id(reader);
    conversion.string = reader.var_string();
  }
  return marks;
}

void Tentative::write_declaration(encoding::Writer& writer) const {
  writer.u8(lists_all_moves ? 1 : 0);
  write_moves(writer, moves);
}

void Tentative::read_declaration(encoding::Reader& reader) {
  lists_all_moves = reader.u8() != 0;
  moves = read_moves(reader);
}

bool has_rival_creation(const Doc& doc, const Update& update, const IdSet& tentative) {
  Ancestry ancestry(doc, update);
  for (const auto& [client, structs] : update.structs) {
    const Clock known = clock_of(doc, client);
    for (const Struct& made : structs) {
      if (made.kind != StructKind::kType || made.id.clock < known) continue;
      if (meets_tentative_text(doc, update, made, tentative)) return true;
      const Struct& first = ancestry.first_of(made, [](ID) { return true; });
      const std::optional<UnitView> rival = last_value(doc, first);
      if (!rival || rival->deleted) continue;
      const bool is_alike = rival->type == made.type;
      const bool follows = first.origin == rival->id;
      // Unless the update deletes what it follows, the writer's earlier deletion was rejected.
      if (is_alike && tentative.contains(made.id) &&
          !(follows && update.deletes.contains(rival->id)))
        return true;
      if (follows || update.deletes.contains(made.id)) continue;
      // A value that has overwritten a tentative creation would be deleted in its place.
      if (tentative.contains(rival->id) ? is_alike : has_tentative_value(doc, *rival, tentative))
        return true;
    }
  }
  bool merges = false;
  each_rival_replacement(doc, update, tentative,
                         [&](ID, bool are_texts) { merges = merges || are_texts; });
  return merges;
}

bool has_removed_rival(const Doc& doc, const Update& update, const IdSet& tentative) {
  Ancestry ancestry(doc, update);
  for (const auto& [client, structs] : update.structs)
    for (const Struct& made : structs) {
      if (!made.is_item() || made.id.clock < clock_of(doc, client)) continue;
      const bool is_removed = made.kind == StructKind::kDeleted || update.deletes.contains(made.id);
      if (!is_removed && (made.kind != StructKind::kType || !tentative.contains(made.id))) continue;
      const Struct& first = ancestry.first_of(made, [](ID) { return true; });
      const std::optional<UnitView> other = last_value(doc, first);
      if (!other || first.origin == ID{other->id.client, other->end() - 1}) continue;
      const bool is_creation = other->kind == StructKind::kType && tentative.contains(other->id);
      if (is_removed ? is_creation && !other->deleted : other->deleted) return true;
    }
  return false;
}

IdSet lost_replacements(const Doc& doc, const Update& update, const IdSet& tentative) {
  IdSet lost;
  each_rival_replacement(doc, update, tentative,
                         [&](ID made, bool) { lost.add(made.client, made.clock, 1); });
  return lost;
}

std::optional<ID> successor_of(const Doc& doc, ID old, FunctionRef<bool(ID)> counts) {
  const StructStore& store = engine_of(const_cast<Doc&>(doc)).store;
  const Ref replaced = deleted_element(store, old);
  const auto is_counted = [&](const Item& item) { return counts(store.id_of(item)); };
  // With `old` as the end of the place, an element counts only by its origin.
  const Item* const rival =
      replaced != kNone ? rival_element(store, replaced, old, is_counted) : nullptr;
  return rival != nullptr ? std::optional(store.id_of(*rival)) : std::nullopt;
}

IdSet outrun_replacements(const Doc& doc, const IdSet& tentative, const DeleteSet& deleted) {
  const Engine& engine = engine_of(const_cast<Doc&>(doc));
  const StructStore& store = engine.store;
  const auto is_new = [&](const Item& item) { return engine.is_new(item.first()); };
  IdSet lost;
  all_parts(doc, tentative, [&](const UnitView* unit, const IdRange& part) {
    if (unit == nullptr || unit->deleted || unit->key || part.clock != unit->id.clock) return true;
    Origins first = origins_at(doc, unit->id);
    while (first.origin && tentative.contains(*first.origin) &&
           deleted_element(store, *first.origin) != kNone) {
      // The tombstones of one place are one run, which may begin with acknowledged units.
      Origins run = origins_at(doc, *first.origin);
      const IdRange units{run.first.client, run.first.clock,
                          first.origin->clock + 1 - run.first.clock};
      if (const Clock from = tentative.intersection(units).back().clock; from > run.first.clock)
        run.origin = ID{run.first.client, from - 1};
      first = run;
    }
    if (!first.origin || !deleted.contains(*first.origin)) return true;
    const Ref replaced = deleted_element(store, *first.origin);
    const Item* const rival =
        replaced != kNone ? rival_element(store, replaced, first.right_origin, is_new) : nullptr;
    if (rival != nullptr && !(unit->type == TypeKind::kText && holds_text(engine, *rival)))
      lost.add(part.client, part.clock, 1);
    return true;
  });
  return lost;
}

}  // namespace syncline::crdt

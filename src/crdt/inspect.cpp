#include "crdt/inspect.hpp"

#include <algorithm>
#include <string>

#include "base/bytes.hpp"
#include "crdt/engine.hpp"
#include "crdt/tuning.hpp"
#include "crdt/wire.hpp"

namespace syncline::crdt {
namespace {

/// The functions here change nothing; the engine's doors are for those who may.
Engine& inside(const Doc& doc) { return engine_of(const_cast<Doc&>(doc)); }

TypeView describe(const TypeState& type) {
  TypeView view;
  view.kind = type.type_kind;
  if (type.is_root()) {
    view.root = type.name;
  } else {
    view.holder = type.holder_id;
  }
  return view;
}

UnitView describe(Engine& engine, Ref ref) {
  const Item& item = engine.store[ref];
  UnitView view;
  view.id = engine.store.id_of(item);
  view.length = item.length();
  view.kind = item.kind;
  view.deleted = item.deleted;
  if (item.is_gc()) return view;
  if (item.key() != kNone) view.key = engine.key_text(item.key());
  view.parent = describe(engine.type(item.parent));
  if (item.kind == StructKind::kType)
    view.type = engine.type(static_cast<TypeIndex>(item.content())).type_kind;
  return view;
}

const TypeState* find_type(Engine& engine, const TypeView& type) {
  if (!type.holder) return engine.find_root(type.root);
  const ClientIndex owner = engine.store.index_of(type.holder->client);
  if (owner == kNone || type.holder->clock >= engine.store.client(owner).end) return nullptr;
  const Item& holder = engine.store[engine.store.find(owner, type.holder->clock)];
  if (holder.kind != StructKind::kType) return nullptr;
  return &engine.type(static_cast<TypeIndex>(holder.content()));
}

const Item& item_at(const StructStore& store, ID id) {
  return store[store.find(store.index_of(id.client), id.clock)];
}

void visit_chain(Engine& engine, Ref first, FunctionRef<void(const UnitView&)> visit) {
  for (Ref ref = first; ref != kNone; ref = engine.store[ref].right) visit(describe(engine, ref));
}

/// The kind that the live items of a list show, from `first` on; kUntyped if there are none.
TypeKind kind_of_sequence(Engine& engine, Ref first) {
  // Nested maps, arrays and texts occur in arrays and as embeds in texts, so look past a few.
  constexpr int kNestedTypesMax = 64;
  int nested = 0;
  for (Ref ref = first; ref != kNone && nested < kNestedTypesMax; ref = engine.store[ref].right) {
    if (engine.store[ref].deleted) continue;
    const UnitView unit = describe(engine, ref);
    if (in_text(TypeKind::kUntyped, unit.kind)) return TypeKind::kText;
    if (unit.kind != StructKind::kType) return TypeKind::kArray;
    if (root_kind_name(unit.type) == "xml") return TypeKind::kXmlFragment;
    ++nested;
  }
  return nested > 0 ? TypeKind::kArray : TypeKind::kUntyped;
}

}  // namespace

bool in_text(TypeKind type, StructKind content) {
  if (content == StructKind::kFormat) return true;
  if (type != TypeKind::kUntyped) return type == TypeKind::kText || type == TypeKind::kXmlText;
  return content == StructKind::kString || content == StructKind::kEmbed;
}

std::size_t items_in(const Doc& doc) { return inside(doc).store.items().taken(); }

std::uint64_t searched(const Doc& doc) { return inside(doc).searched; }

std::optional<UnitView> unit_at(const Doc& doc, ID id) {
  Engine& engine = inside(doc);
  const ClientIndex owner = engine.store.index_of(id.client);
  if (owner == kNone || id.clock >= engine.store.client(owner).end) return std::nullopt;
  return describe(engine, engine.store.find(owner, id.clock));
}

SharedType* live_type_at(const Doc& doc, ID id) {
  Engine& engine = inside(doc);
  if (id.clock >= engine.store.state(id.client)) return nullptr;
  const Item& item = engine.store[engine.store.find(engine.store.index_of(id.client), id.clock)];
  if (item.deleted || item.kind != StructKind::kType) return nullptr;
  return &engine.type(static_cast<TypeIndex>(item.content()));
}

std::shared_ptr<const void>& memo_of(const Doc& doc, ID holder) {
  Engine& engine = inside(doc);
  if (engine.memos.size() >= tuning::kMemosMax && !engine.memos.contains(holder))
    engine.memos.clear();
  const Item& item =
      engine.store[engine.store.find(engine.store.index_of(holder.client), holder.clock)];
  const std::uint64_t changed = engine.type(static_cast<TypeIndex>(item.content())).changed_stamp;
  auto& [stamp, memo] = engine.memos[holder];
  if (stamp != changed) memo.reset();
  stamp = changed;
  return memo;
}

bool all_parts(const Doc& doc, const IdRange& range,
               FunctionRef<bool(const UnitView* unit, const IdRange& part)> holds) {
  const Clock end = range.clock + range.length;
  Clock clock = range.clock;
  while (clock < end) {
    const auto unit = unit_at(doc, {range.client, clock});
    const Clock upto = unit ? std::min(unit->end(), end) : end;
    if (!holds(unit ? &*unit : nullptr, {range.client, clock, upto - clock})) return false;
    clock = upto;
  }
  return true;
}

bool all_parts(const Doc& doc, const IdSet& set,
               FunctionRef<bool(const UnitView* unit, const IdRange& part)> holds) {
  return std::ranges::all_of(set.ranges(), [&](const auto& of_client) {
    return std::ranges::all_of(of_client.second, [&](const IdSet::Range& range) {
      return all_parts(doc, IdRange{of_client.first, range.clock, range.length}, holds);
    });
  });
}

Origins origins_at(const Doc& doc, ID id) {
  const StructStore& store = inside(doc).store;
  const Item& item = store[store.find(store.index_of(id.client), id.clock)];
  const auto named = [&](Unit unit) {
    return unit == kNowhere ? std::nullopt : std::optional(store.id_of(unit));
  };
  return {store.id_of(item), named(item.origin()), named(item.right_origin())};
}

bool has_origin(const Doc& doc, ID id) {
  const Origins origins = origins_at(doc, id);
  return origins.first != id || origins.origin;
}

bool is_next(const Doc& doc, ID left, ID right) {
  const StructStore& store = inside(doc).store;
  const ClientIndex owner = store.index_of(left.client);
  if (owner == kNone || left.clock >= store.client(owner).end) return false;
  const Item& item = store[store.find(owner, left.clock)];
  if (item.key() != kNone) return false;
  if (left.clock + 1 < item.end()) return right == ID{left.client, left.clock + 1};
  return item.right != kNone && store.id_of(store[item.right]) == right;
}

std::optional<UnitView> value_at(const Doc& doc, const TypeView& type, std::string_view key) {
  Engine& engine = inside(doc);
  const TypeState* found = find_type(engine, type);
  const KeyIndex index = engine.find_key(key);
  if (found == nullptr || index == kNone) return std::nullopt;
  const Ref ref = found->map.get(index);
  if (ref == kNone) return std::nullopt;
  return describe(engine, ref);
}

std::optional<Element> live_element_at(const Doc& doc, ID id) {
  const std::optional<UnitView> unit = unit_at(doc, id);
  if (!unit || unit->is_gc() || unit->deleted || unit->kind == StructKind::kString ||
      unit->kind == StructKind::kFormat)
    return std::nullopt;
  Engine& engine = inside(doc);
  const Item& item = engine.store[engine.store.find(engine.store.index_of(id.client), id.clock)];
  return engine.element(item, id.clock - item.clock());
}

void each_value(const Doc& doc, const TypeView& type, FunctionRef<void(const UnitView&)> visit) {
  Engine& engine = inside(doc);
  const TypeState* found = find_type(engine, type);
  if (found == nullptr) return;
  found->map.each_live(engine.store, [&](const KeyMap::Entry& entry) {
    visit(describe(engine, entry.item));
    return true;
  });
  for (Ref ref = found->first; ref != kNone; ref = engine.store[ref].right)
    if (!engine.store[ref].deleted) visit(describe(engine, ref));
}

void each_struct_in(const Doc& doc, const TypeView& type,
                    FunctionRef<void(const UnitView&)> visit) {
  Engine& engine = inside(doc);
  const TypeState* found = find_type(engine, type);
  if (found == nullptr) return;
  for (const KeyMap::Entry& entry : found->map.entries()) visit_chain(engine, entry.first, visit);
  visit_chain(engine, found->first, visit);
}

void each_struct_at(const Doc& doc, const TypeView& type, std::string_view key,
                    FunctionRef<void(const UnitView&)> visit) {
  Engine& engine = inside(doc);
  const TypeState* found = find_type(engine, type);
  const KeyIndex index = engine.find_key(key);
  if (found != nullptr && index != kNone) visit_chain(engine, found->map.first(index), visit);
}

std::optional<ID> unit_after(const Doc& doc, const TypeView& list, std::optional<ID> unit) {
  const StructStore& store = inside(doc).store;
  const Item* const item = unit ? &item_at(store, *unit) : nullptr;
  if (item != nullptr && unit->clock + 1 < item->end()) return ID{unit->client, unit->clock + 1};
  const Ref next = item != nullptr ? item->right : find_type(inside(doc), list)->first;
  return next != kNone ? std::optional(store.id_of(store[next])) : std::nullopt;
}

std::optional<ID> unit_before(const Doc& doc, const TypeView& list, std::optional<ID> unit) {
  const StructStore& store = inside(doc).store;
  const Item* const item = unit ? &item_at(store, *unit) : nullptr;
  if (item != nullptr && unit->clock > item->clock()) return ID{unit->client, unit->clock - 1};
  const Ref next = item != nullptr ? item->left : find_type(inside(doc), list)->last;
  return next != kNone ? std::optional(store.id_of(store[next].last())) : std::nullopt;
}

TypeView root_at(const Doc& doc, std::string_view name) {
  const TypeState* found = inside(doc).find_root(name);
  if (found != nullptr) return describe(*found);
  TypeView view;
  view.root = name;
  return view;
}

TypeKind kind_of_root(const Doc& doc, std::string_view name) {
  const TypeKind opened = root_at(doc, name).kind;
  return opened != TypeKind::kUntyped ? opened : content_of_root(doc, name).kind;
}

RootContent content_of_root(const Doc& doc, std::string_view name) {
  Engine& engine = inside(doc);
  const TypeState* const root = engine.find_root(name);
  if (root == nullptr) return {};
  RootContent content{.kind = kind_of_sequence(engine, root->first),
                      .had_sequence = root->first != kNone};
  content.had_keys = !root->map.entries().empty();
  content.has_keys = root->members > 0;
  // Texts and XML elements have keys too: their attributes.
  if (content.kind == TypeKind::kUntyped && content.has_keys) content.kind = TypeKind::kMap;
  return content;
}

std::string_view root_kind_name(TypeKind kind) {
  switch (kind) {
    case TypeKind::kArray:
      return "array";
    case TypeKind::kMap:
      return "map";
    case TypeKind::kText:
      return "text";
    case TypeKind::kXmlElement:
    case TypeKind::kXmlFragment:
    case TypeKind::kXmlHook:
    case TypeKind::kXmlText:
      return "xml";
    case TypeKind::kUntyped:
      break;
  }
  return "unknown";
}

Result<void> check_root_kind(const Doc& doc, std::string_view name, TypeKind kind) {
  const RootContent content = content_of_root(doc, name);
  const bool as_map = kind == TypeKind::kMap;
  std::string_view actual = root_kind_name(content.kind);
  if (content.kind == TypeKind::kUntyped) {
    // Deleted content shows only whether the root is a map.
    const bool used = content.had_keys || content.had_sequence;
    if (!used || (as_map ? content.had_keys : content.had_sequence)) return {};
    actual = as_map ? "array, text or xml" : "map";
  } else if (actual == root_kind_name(kind)) {
    return {};
  } else if (as_map && content.has_keys && content.kind != TypeKind::kXmlFragment) {
    // A map stays writable if a faulty client has put list items or text into it.
    return {};
  }
  return Error(Code::kSchema, "cannot write root \"" + std::string(name.substr(0, 80)) + "\" as " +
                                  std::string(root_kind_name(kind)) + ": its kind is " +
                                  std::string(actual) + "; use that kind or another root name");
}

Result<void> check_root_kinds(const Doc& doc, ByteView update) {
  if (doc.roots().empty()) return {};
  Doc incoming({.client = 0, .cleanup = false});
  SYNCLINE_TRY(incoming.apply_update_v1(update));
  for (const auto& [name, opened] : incoming.roots()) {
    const TypeKind kind = content_of_root(incoming, name).kind;
    if (kind != TypeKind::kUntyped) SYNCLINE_TRY(check_root_kind(doc, name, kind));
  }
  return {};
}

std::vector<Struct> structs_of(const Doc& doc, ID from, Clock end) {
  return inside(doc).structs_of(from, end);
}

std::vector<Clock> second_halves(const Doc& doc, ID id) {
  const StructStore& store = inside(doc).store;
  const Item& item = store[store.find(store.index_of(id.client), id.clock)];
  std::vector<Clock> halves;
  if (item.kind != StructKind::kString || item.ascii) return halves;
  Clock clock = item.clock();
  for (const char byte : store.text(item)) {
    const auto first = static_cast<unsigned char>(byte);
    if (continues_character(first)) continue;
    ++clock;
    if (first >= 0xf0) halves.push_back(clock++);
  }
  return halves;
}

bool is_new_hot_write(const Doc& doc, ID unit) {
  const Engine& engine = inside(doc);
  const ClientIndex client = engine.store.index_of(unit.client);
  return engine.hot_keys != nullptr && engine.hot_keys->owns(client) &&
         engine.is_new({client, unit.clock});
}

Clock clock_of(const Doc& doc, ClientId client) { return inside(doc).store.state(client); }

StateVector clocks_of(const Doc& doc, const Update& update) {
  StateVector clocks;
  for (const auto& [client, structs] : update.structs) clocks.set(client, clock_of(doc, client));
  return clocks;
}

void drop_known(Update& update, const Doc& doc) {
  for (auto& [client, structs] : update.structs) {
    const Clock known = clock_of(doc, client);
    const auto lacking = std::ranges::find_if(
        structs, [known](const Struct& one) { return one.id.clock + one.length > known; });
    structs.erase(structs.begin(), lacking);
    if (structs.empty() || structs[0].id.clock >= known) continue;
    wire::drop_front(structs[0], known - structs[0].id.clock);
    wire::forget_implied(structs);
  }
  update.structs.erase_if([](const auto& of) { return of.second.empty(); });
}

}  // namespace syncline::crdt

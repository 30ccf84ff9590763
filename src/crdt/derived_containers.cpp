#include "crdt/derived_containers.hpp"

#include <string>
#include <utility>

#include "base/fnv.hpp"
#include "crdt/engine.hpp"
#include "crdt/inspect.hpp"
#include "encoding/utf16.hpp"

namespace syncline::crdt {
namespace {

std::string first_characters(SharedType& map, std::string_view key, TypeKind kind) {
  if (kind != TypeKind::kText) return {};
  const std::optional<Element> old = Map(map).get(key);
  const Value* const plain = old ? std::get_if<Value>(&*old) : nullptr;
  return plain != nullptr && plain->is_string() ? encoding::to_wire_utf8(plain->string()) : "";
}

std::string hashed_form(ID id) {
  return std::to_string(id.client) + ":" + std::to_string(id.clock);
}

}  // namespace

ClientId derived_client_id(SharedType& map, std::string_view key, TypeKind kind) {
  const TypeState& parent = state_of(map);
  const StructStore& store = parent.engine.store;
  const Ref last = parent.map.get(parent.engine.find_key(key));
  std::string place(root_kind_name(kind));
  place += "\n" + std::to_string(encoding::utf16_length(first_characters(map, key, kind)));
  place += "\n" + (last == kNone ? "" : hashed_form(store.id_of(store[last].last())));
  place += "\n" + (parent.is_root() ? "/" + std::string(parent.name) : hashed_form(map.id()));
  return fnv1a(place.append("\n").append(key));
}

SharedType* create_derived(SharedType& map, std::string_view key, TypeKind kind) {
  const TypeState& parent = state_of(map);
  Engine& engine = parent.engine;
  StructStore& store = engine.store;
  const ClientId client = derived_client_id(map, key, kind);
  const bool is_hot = engine.hot_keys != nullptr && engine.hot_keys->owns(store.index_of(client));
  if (client == engine.client || is_hot || store.state(client) > 0) return nullptr;

  const std::string characters = first_characters(map, key, kind);
  TypeState* made = nullptr;
  engine.change([&](RunningTransaction& transaction) {
    const ClientIndex writer = store.intern(client);
    const KeyIndex index = engine.intern_key(key);
    NewType empty;
    empty.kind = kind;
    Ref item = kNone;
    made = engine.insert_type(transaction, {parent.index, index, parent.map.get(index), kNone},
                              std::move(empty), item, writer);
    if (characters.empty()) return;
    item = engine.new_item({made->index, kNone, kNone, kNone}, writer);
    store.set_string(store[item], characters);
    engine.integrate(transaction, item);
  });
  return made;
}

std::optional<Clock> recreate_derived(const Struct& item, const Doc& before, Doc& doc) {
  if (item.id.clock != 0 || item.kind != StructKind::kType) return std::nullopt;
  const std::optional<UnitView> old = unit_at(before, item.id);
  if (!old || !old->key) return std::nullopt;
  SharedType* const map = old->parent.holder ? live_type_at(doc, *old->parent.holder)
                                             : &engine_of(doc).root(std::string(old->parent.root));
  if (map == nullptr || derived_client_id(*map, *old->key, item.type) != item.id.client ||
      create_derived(*map, *old->key, item.type) == nullptr)
    return std::nullopt;
  return clock_of(doc, item.id.client);
}

}  // namespace syncline::crdt

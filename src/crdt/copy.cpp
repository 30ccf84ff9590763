// Items, types, keys and clients refer to each other by number, so a copy needs no relinking.
#include "crdt/copy.hpp"

#include <utility>

#include "base/check.hpp"
#include "crdt/engine.hpp"

namespace syncline::crdt {
namespace {

/// The indexes of positions and formats are left out. They are built again at their first use.
std::unique_ptr<TypeState> copy_type(const TypeState& from, Engine& engine) {
  auto type = std::make_unique<TypeState>(engine, from.index, from.type_kind, from.name);
  type->collected = from.collected;
  type->has_formats = from.has_formats;
  type->formats_known = from.formats_known;
  type->holder_id = from.holder_id;
  type->holder = from.holder;
  type->parent_type = from.parent_type;
  type->first = from.first;
  type->last = from.last;
  type->length = from.length;
  type->items = from.items;
  type->members = from.members;
  type->map.copy_from(from.map);
  if (from.markers) type->markers = std::make_unique<SearchMarkers>(engine.store);
  return type;
}

/// Forgets the marks of undo, and has `transaction` collect the deleted items that have content.
void release_kept_content(Engine& engine, RunningTransaction& transaction) {
  for (const auto& [id, client] : engine.store.clients()) {
    const StructList& structs = engine.store.client(client).structs;
    structs.each(structs.first(), [&, owner = client](Ref ref) {
      Item& item = engine.store[ref];
      item.keep = item.redone = false;
      if (engine.options.gc && item.deleted && !item.is_gc() && item.kind != StructKind::kDeleted) {
        transaction.add_deleted(owner, item.clock(), item.length());
        transaction.emptied = true;
        engine.restructured(transaction);
      }
      return true;
    });
  }
}

}  // namespace

void Engine::copy_from(const Engine& other) {
  store.copy_from(other.store);
  types_.reserve(other.types_.size());
  for (const std::unique_ptr<TypeState>& type : other.types_)
    types_.push_back(type ? copy_type(*type, *this) : nullptr);
  gone_types_ = other.gone_types_;
  roots_ = other.roots_;
  root_names_ = KeyTable(other.root_names_);
  keys_ = KeyTable(other.keys_);
  subdocs_ = other.subdocs_;
  copy_pending(other);
  crossed = other.crossed;
  change([this](RunningTransaction& transaction) { release_kept_content(*this, transaction); });
}

std::unique_ptr<Doc> copy_of(const Doc& doc, DocOptions options) {
  // Entering the engine only wakes the document and settles its typing.
  const Engine& source = engine_of(const_cast<Doc&>(doc));
  SYNCLINE_CHECK(!source.in_transaction(), "a document is copied between transactions");
  auto copy = std::make_unique<Doc>(std::move(options));
  engine_of(*copy).copy_from(source);
  return copy;
}

}  // namespace syncline::crdt

#include "crdt/memory_estimate.hpp"

#include "crdt/inspect.hpp"
#include "crdt/item.hpp"
#include "crdt/type_state.hpp"
#include "encoding/lib0.hpp"

namespace syncline::crdt {
namespace {

/// A document stores plain values in lib0's encoding.
std::size_t packed_bytes(const Value& value) {
  if (value.is_string()) return value.string().size() + 2;
  encoding::Writer writer;
  writer.any(value);
  return writer.size();
}

/// Returns what a struct takes beyond its Item, which stays as a tombstone after a deletion.
std::size_t content_bytes(const StructView& item) {
  if (item.kind == StructKind::kType) return sizeof(TypeState);
  const bool boxed = item.kind == StructKind::kBinary || item.kind == StructKind::kEmbed ||
                     item.kind == StructKind::kFormat || item.kind == StructKind::kDoc;
  return item.bytes.content.size() + (boxed ? sizeof(Content) : 0);
}

bool is_container(const Value& value) { return value.is_object() || value.is_array(); }

}  // namespace

std::size_t bytes_added(const StructView& item) { return sizeof(Item) + content_bytes(item); }

std::size_t bytes_added(const Update& update) {
  std::size_t bytes = 0;
  for (const auto& [client, structs] : update.structs)
    for (const Struct& item : structs) bytes += bytes_added(item.view());
  return bytes;
}

std::size_t bytes_added(const Value& value) {
  if (!is_container(value)) return sizeof(Item) + packed_bytes(value);
  std::size_t bytes = sizeof(Item) + sizeof(TypeState);
  if (value.is_object()) {
    for (const auto& [key, member] : value.members()) bytes += bytes_added(member);
  } else {
    // Adjacent plain elements share one Item.
    for (const Value& element : value.items())
      bytes += is_container(element) ? bytes_added(element) : packed_bytes(element);
  }
  return bytes;
}

std::size_t bytes_freed(const Doc& doc, const DeleteSet& deletes) {
  std::vector<IdRange> alive;
  all_parts(doc, deletes, [&alive](const UnitView* unit, const IdRange& part) {
    if (unit != nullptr && !unit->deleted) alive.push_back(part);
    return true;
  });
  std::size_t bytes = 0;
  for (const IdRange& part : alive)
    for (const Struct& item : structs_of(doc, {part.client, part.clock}, part.clock + part.length))
      bytes += content_bytes(item.view());
  return bytes;
}

}  // namespace syncline::crdt

#include "crdt/squash.hpp"

#include <utility>
#include <vector>

#include "crdt/wire.hpp"

namespace syncline::crdt {
namespace {

bool is_deleted_by(const DeleteSet& deletes, const Struct& item) {
  const auto parts = deletes.intersection({item.id.client, item.id.clock, item.length});
  return parts.size() == 1 && parts.front().length == item.length;
}

bool continues_tombstone(const Struct& left, const Struct& right) {
  if (left.kind != right.kind) return false;
  if (left.kind == StructKind::kGC) return true;
  return left.kind == StructKind::kDeleted && left.right_origin == right.right_origin &&
         right.origin == ID{left.id.client, left.id.clock + left.length - 1};
}

}  // namespace

Bytes squash_update_v1(ByteView bytes) {
  Update update = wire::read_by_client(bytes, UpdateFormat::kV1, wire::Bounds::kOwn).value();
  IdSet emptied;
  for (auto& [client, structs] : update.structs) {
    for (Struct& item : structs) {
      if (!item.is_item() || !is_deleted_by(update.deletes, item)) continue;
      item.kind = StructKind::kDeleted;
      item.set_text({});
      emptied.add(client, item.id.clock, item.length);
    }
  }
  // The content of a deleted type needs no place either, so it becomes GC structs, which all join.
  IdSet collected;
  const auto is_in = [](const IdSet& set, const OptionalId& id) { return id && set.contains(*id); };
  for (auto& [client, structs] : update.structs) {
    std::vector<Struct> joined;
    for (Struct& item : structs) {
      if (item.kind == StructKind::kDeleted &&
          (is_in(emptied, item.holder) || is_in(collected, item.holder) ||
           is_in(collected, item.origin) || is_in(collected, item.right_origin)))
        item = Struct{.id = item.id, .length = item.length};
      if (item.kind == StructKind::kGC) collected.add(client, item.id.clock, item.length);
      if (!joined.empty() && continues_tombstone(joined.back(), item)) {
        joined.back().length += item.length;
      } else {
        joined.push_back(std::move(item));
      }
    }
    structs = std::move(joined);
  }
  return encode_update_v1(update);
}

}  // namespace syncline::crdt

// Updates as flat lists of structs, read from both formats.
#include "crdt/wire.hpp"

#include <algorithm>

#include "crdt/update_reader.hpp"

namespace syncline::crdt::wire {

std::uint64_t decoded_bytes(const Value& value) {
  std::uint64_t bytes = sizeof(Value);
  switch (value.kind()) {
    case Value::Kind::kString:
      return bytes + value.string().size();
    case Value::Kind::kBinary:
      return bytes + value.binary().size();
    case Value::Kind::kArray:
      for (const Value& item : value.items()) bytes += decoded_bytes(item);
      return bytes;
    case Value::Kind::kObject:
      for (const auto& [name, member] : value.members()) {
        bytes += sizeof(std::string) + name.size() + decoded_bytes(member);
      }
      return bytes;
    case Value::Kind::kNull:
    case Value::Kind::kUndefined:
    case Value::Kind::kBool:
    case Value::Kind::kNumber:
    case Value::Kind::kBigInt:
      break;
  }
  return bytes;
}

namespace {

void reserve_more(std::vector<Struct>& structs, std::size_t more) {
  const std::size_t wanted = structs.size() + more;
  if (wanted > structs.capacity()) structs.reserve(std::max(wanted, 2 * structs.capacity()));
}

/// Keeps the structs in written order.
struct FlatCollector {
  void section(ClientId /*client*/, Clock /*first*/, std::uint64_t /*structs*/,
               std::uint64_t likely) {
    reserve_more(update.structs, likely);
  }
  void take(const StructView& item) { update.structs.push_back(Struct::of(item)); }
  DeleteSet::ByClient& deletes() { return update.deletes; }

  FlatUpdate& update;
};

/// Keeps the structs by client.
struct ClientCollector {
  void section(ClientId client, Clock first, std::uint64_t /*structs*/, std::uint64_t likely) {
    const bool continues = current != nullptr && current->back().id.client == client &&
                           current->back().id.clock + current->back().length == first;
    current = &update.structs[client];
    if (!continues) current->clear();
    reserve_more(*current, likely);
  }
  void take(const StructView& item) { current->push_back(Struct::of(item)); }
  DeleteSet::ByClient& deletes() { return deleted; }

  Update& update;
  DeleteSet::ByClient deleted;
  std::vector<Struct>* current = nullptr;
};

template <typename Collector>
Result<void> collect(Collector& collector, ByteView bytes, UpdateFormat format, Bounds bounds) {
  if (format == UpdateFormat::kV2)
    return UpdateReader<UpdateDecoderV2, Collector>(bytes, bounds, collector).read();
  return UpdateReader<UpdateDecoderV1, Collector>(bytes, bounds, collector).read();
}

}  // namespace

Result<void> read_onto(FlatUpdate& all, ByteView bytes, UpdateFormat format, Bounds bounds) {
  FlatCollector collector{all};
  return collect(collector, bytes, format, bounds);
}

Result<Update> read_by_client(ByteView bytes, UpdateFormat format, Bounds bounds) {
  Update update;
  ClientCollector collector{update};
  SYNCLINE_TRY(collect(collector, bytes, format, bounds));
  if (!collector.deleted.empty()) update.deletes = DeleteSet::of(std::move(collector.deleted));
  return update;
}

Result<FlatUpdate> read_update(ByteView bytes, UpdateFormat format, Bounds bounds) {
  FlatUpdate update;
  SYNCLINE_TRY(read_onto(update, bytes, format, bounds));
  return update;
}

}  // namespace syncline::crdt::wire

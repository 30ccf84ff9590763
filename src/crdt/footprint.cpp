#include "crdt/footprint.hpp"

#include <algorithm>

#include "crdt/engine.hpp"
#include "crdt/memory_estimate.hpp"
#include "crdt/update_reader.hpp"

namespace syncline::crdt {
namespace {

struct StructCounter {
  void section(ClientId /*client*/, Clock /*first*/, std::uint64_t /*structs*/,
               std::uint64_t /*likely*/) {}
  void take(const StructView& item) { bytes += bytes_added(item); }
  DeleteSet::ByClient& deletes() { return deleted; }

  std::uint64_t bytes = 0;
  DeleteSet::ByClient deleted;
};

}  // namespace

bool Footprint::is_lazy(const Doc& doc) { return doc.engine_.as_it_is().asleep != nullptr; }

Footprint Footprint::of(const Doc& doc) {
  if (const auto& stored = doc.engine_.as_it_is().asleep)
    return {.bytes = stored->update_bytes(),
            .content = stored->update_bytes(),
            .root_text = stored->text_bytes()};
  const Engine& engine = *doc.engine_;
  Footprint size{.bytes = engine.bytes() + engine.key_bytes()};
  size.content =
      engine.store.bytes() - engine.store.items().taken() * sizeof(Item) + engine.key_bytes();
  std::uint64_t text = 0;
  for (const auto& [id, index] : engine.store.clients()) {
    const Client& client = engine.store.client(index);
    text += client.text.size() - client.text_wasted;
    size.wasted += client.text_wasted + client.values_wasted;
  }
  // A UTF-16 unit takes up to three bytes.
  for (const TypeIndex root : engine.roots()) size.root_text += 3 * engine.type(root).length;
  size.root_text = std::min(size.root_text, text);
  return size;
}

std::uint64_t Footprint::struct_bytes_max(const Doc& doc) {
  std::uint64_t units = 0;
  if (const auto& stored = doc.engine_.as_it_is().asleep)
    for (const auto& [client, clock] : stored->state_vector().clocks())
      units = std::min<std::uint64_t>(units + clock, kNone);
  return units * (sizeof(Item) + std::max(sizeof(TypeState), sizeof(Content)));
}

Footprint Footprint::counted(const Doc& doc) {
  Footprint size = of(doc);
  if (!is_lazy(doc)) return size;
  const Result<Bytes> update = doc.engine_.as_it_is().asleep->update();
  StructCounter counter;
  using Reader = wire::UpdateReader<wire::UpdateDecoderV2, StructCounter>;
  if (update.ok() && Reader(*update, wire::Bounds::kOwn, counter).read().ok())
    size.bytes = std::max(size.bytes, counter.bytes);
  return size;
}

std::size_t encoded_size(Doc& doc) { return engine_of(doc).gather_state(UpdateFormat::kV1).size(); }

}  // namespace syncline::crdt

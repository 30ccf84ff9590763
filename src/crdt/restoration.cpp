#include "crdt/restoration.hpp"

#include "crdt/engine.hpp"
#include "crdt/inspect.hpp"

namespace syncline::crdt {

std::vector<Restoration> new_restorations(Doc& doc, const IdSet& deleted) {
  const Engine& engine = engine_of(doc);
  const StructStore& store = engine.store;
  std::vector<Restoration> found;
  all_parts(doc, deleted, [&](const UnitView* unit, const IdRange& part) {
    if (unit == nullptr) return true;
    const Ref ref = store.find(store.index_of(part.client), part.clock);
    if (store[ref].redone && engine.is_new(engine.redone_of(ref))) {
      const Restoration whole{unit->id, store.id_of(engine.redone_of(ref)), unit->length};
      found.push_back(whole.slice(part.clock - unit->id.clock, part.length));
    }
    return true;
  });
  return found;
}

void write_restorations(encoding::Writer& writer, std::span<const Restoration> restorations) {
  writer.var_uint(restorations.size());
  for (const auto& [source, copy, length] : restorations)
    for (const std::uint64_t number :
         {source.client, source.clock, copy.client, copy.clock, length})
      writer.var_uint(number);
}

std::vector<Restoration> read_restorations(encoding::Reader& reader) {
  std::vector<Restoration> restorations;
  for (std::uint64_t left = reader.var_uint(); left > 0 && !reader.failed(); --left)
    restorations.push_back({.source = {reader.var_uint(), reader.var_uint()},
                            .copy = {reader.var_uint(), reader.var_uint()},
                            .length = reader.var_uint()});
  return restorations;
}

}  // namespace syncline::crdt

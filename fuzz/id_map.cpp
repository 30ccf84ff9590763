// Fuzzes ID maps: no input breaks the decoder, and an accepted map can be encoded and composed.
#include "crdt/id_map.hpp"

#include <cstddef>
#include <cstdint>

#include "base/check.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using syncline::crdt::IdMap;
  const auto ids = IdMap::decode(syncline::ByteView(data, size));
  if (!ids.ok()) return 0;
  for (const IdMap& map : {*ids, ids->then(*ids, 4)}) {
    const auto again = IdMap::decode(map.encode());
    SYNCLINE_CHECK(again.ok() && *again == map, "an ID map changes when it is encoded");
  }
  return 0;
}

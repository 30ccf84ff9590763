#include "room/state/state_chunks.hpp"

#include <algorithm>
#include <utility>

#include "crdt/inspect.hpp"
#include "room/tuning.hpp"

namespace syncline::room {

/// One call of encode().
struct StateChunks::Pass {
  const crdt::Doc& doc;
  ByteView previous;
  const crdt::DeleteSet deletes = doc.delete_set();
  encoding::Writer out = {};
  std::size_t structs_written = 0;

  std::uint64_t deleted_units(crdt::ClientId client, crdt::Clock from, crdt::Clock to) const {
    std::uint64_t units = 0;
    for (const auto& range : deletes.intersection({client, from, to - from})) units += range.length;
    return units;
  }

  /// Encodes the units from `from` to `to`, and appends their structs to `encoded`.
  Chunk encode_chunk(crdt::ClientId client, crdt::Clock from, crdt::Clock to,
                     std::vector<Bytes>& encoded) const {
    crdt::Update update;
    update.structs[client] = crdt::structs_of(doc, {client, from}, to);
    const Bytes bytes = crdt::encode_update_v1(update);
    // The structs stand between the section's header and an empty delete set.
    encoding::Reader header(bytes);
    header.var_uint();
    const std::uint64_t structs = header.var_uint();
    header.var_uint();
    header.var_uint();
    encoded.emplace_back(bytes.end() - static_cast<std::ptrdiff_t>(header.left()), bytes.end() - 1);
    return {from,
            to,
            deleted_units(client, from, to),
            static_cast<std::size_t>(structs),
            kNotWritten,
            encoded.back().size()};
  }

  /// Writes the section of `client`, whose clock is `end`, and updates its `chunks`.
  void write_section(crdt::ClientId client, crdt::Clock end, Chunks& chunks) {
    // A short last chunk grows, so that each new edit does not become a chunk.
    if (!chunks.empty() && chunks.back().to < end &&
        chunks.back().to - chunks.back().from < kStateChunkUnits)
      chunks.pop_back();
    std::vector<Bytes> encoded;
    for (Chunk& chunk : chunks)
      if (chunk.deleted_units != deleted_units(client, chunk.from, chunk.to))
        chunk = encode_chunk(client, chunk.from, chunk.to, encoded);
    for (crdt::Clock from = chunks.empty() ? 0 : chunks.back().to; from < end;
         from = chunks.back().to) {
      // Chunks end between structs, so that no surrogate pair is split.
      const crdt::ID last{client, std::min(from + kStateChunkUnits, end) - 1};
      chunks.push_back(encode_chunk(client, from, crdt::unit_at(doc, last)->end(), encoded));
    }
    std::size_t structs = 0;
    for (const Chunk& chunk : chunks) structs += chunk.structs;
    structs_written += structs;
    out.var_uint(structs);
    out.var_uint(client);
    out.var_uint(0);
    auto next = encoded.begin();
    for (Chunk& chunk : chunks) {
      const std::size_t offset = std::exchange(chunk.offset, out.size());
      out.raw(offset == kNotWritten ? ByteView(*next++) : previous.subspan(offset, chunk.bytes));
    }
  }

  static constexpr std::size_t kNotWritten = SIZE_MAX;
};

Bytes StateChunks::encode(const crdt::Doc& doc, ByteView previous) {
  Pass pass{.doc = doc, .previous = previous};
  pass.out.reserve(previous.size() + previous.size() / 16);
  const crdt::StateVector clocks = doc.state_vector();
  pass.out.var_uint(clocks.size());
  for (const auto& [client, end] : clocks.clocks())
    pass.write_section(client, end, chunks_[client]);
  // Tombstones that the document has joined stay apart in their chunks, until all are encoded
  // again.
  const std::size_t structs = crdt::items_in(doc);
  if (pass.structs_written > structs + structs / kStateSlackShare) {
    chunks_.clear();
    return encode(doc, {});
  }
  pass.deletes.write_v1(pass.out);
  return pass.out.take();
}

}  // namespace syncline::room

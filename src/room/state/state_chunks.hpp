// StateChunks: an index into an encoded state, with which it is brought up to date by encoding only
// the parts that changed. The other parts are copied from the previous encoding.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "crdt/doc.hpp"

namespace syncline::room {

/// Value type.
class StateChunks {
 public:
  /// Returns the state of `doc` as a v1 update. `previous` is the result of the last call, and is
  /// not read by the first. REQUIRES: `doc` has nothing pending, and has only had updates applied
  /// since the last call.
  Bytes encode(const crdt::Doc& doc, ByteView previous);

 private:
  /// Consecutive structs of one client. Their encoding changes only if some of them are deleted.
  struct Chunk {
    crdt::Clock from = 0;
    crdt::Clock to = 0;
    std::uint64_t deleted_units = 0;
    std::size_t structs = 0;
    /// Where the structs are in the encoded state.
    std::size_t offset = 0;
    std::size_t bytes = 0;
  };
  using Chunks = std::vector<Chunk>;
  struct Pass;

  std::map<crdt::ClientId, Chunks> chunks_;
};

}  // namespace syncline::room

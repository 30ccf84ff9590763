// Restorations: deleted units, and the copies of them that an undo or redo has inserted.
// docs/internals/decisions/0105-undo-across-rebuilds.md says what they are needed for.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "crdt/doc.hpp"

namespace syncline::crdt {

struct Restoration {
  ID source;
  ID copy;
  std::uint64_t length = 0;

  IdRange sources() const { return {source.client, source.clock, length}; }
  IdRange copies() const { return {copy.client, copy.clock, length}; }
  /// Returns the part of `count` units from `offset` on.
  Restoration slice(std::uint64_t offset, std::uint64_t count) const {
    return {{source.client, source.clock + offset}, {copy.client, copy.clock + offset}, count};
  }

  friend bool operator==(const Restoration&, const Restoration&) = default;
};

/// Returns the restorations of `deleted` units that the open transaction has made.
std::vector<Restoration> new_restorations(Doc& doc, const IdSet& deleted);

void write_restorations(encoding::Writer& writer, std::span<const Restoration> restorations);
/// Fails the reader on malformed input.
std::vector<Restoration> read_restorations(encoding::Reader& reader);

}  // namespace syncline::crdt

// Templates: the IDs that pages bring along whenever they load, which a compaction must keep.
//
// A page may apply the same fixed update to its empty document before it connects. If a compaction
// changed those IDs, the page would have an outdated copy after every reload. The room cannot tell
// such an update from a small cache, so it remembers both. That is safe: kept structs merge as they
// do in Yjs.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "crdt/doc.hpp"
#include "encoding/lib0.hpp"

namespace syncline::stored {

/// Part of the head. Value type.
class Templates {
 public:
  bool empty() const { return ends_.empty(); }

  /// Whether a Yjs client that arrives with `state` may have applied a template.
  static bool is_candidate(const crdt::StateVector& state);
  /// Remembers the candidate `state`, unless its client wrote some of it under `own_id`. Returns
  /// whether the change has to be stored.
  bool add(const crdt::StateVector& state, std::optional<crdt::ClientId> own_id);
  /// The clocks below which a compaction of `doc` keeps the IDs. Leaves out the clients that would
  /// bring the kept tombstones above `tombstones_max`.
  crdt::StateVector to_keep(const crdt::Doc& doc, std::size_t tombstones_max) const;

  void write(encoding::Writer& writer) const;
  /// Fails the reader on malformed input.
  static Templates read(encoding::Reader& reader);

  friend bool operator==(const Templates&, const Templates&) = default;

 private:
  /// Each client with the lowest clock that a page arrived with. Most recently seen first.
  std::vector<crdt::ID> ends_;
};

}  // namespace syncline::stored

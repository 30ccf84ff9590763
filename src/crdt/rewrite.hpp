// Rewrites a document to the size of its content, and estimates how much that would save.
#pragma once

#include <cstddef>

#include "base/function_ref.hpp"
#include "crdt/doc.hpp"

namespace syncline::crdt {

/// Copies all roots of `from` into `to`, without tombstones and under the client ID of `to`. The
/// structs below the clocks of `kept` keep their IDs instead, as far as they depend only on each
/// other, and a tombstone stays where it splits one of their surrogate pairs.
/// Calls `copied` with each range of live old units and the new ID of its first, in the
/// order of each client's new IDs. REQUIRES: `to` is empty.
void rewrite(const Doc& from, Doc& to, const StateVector& kept,
             FunctionRef<void(const IdRange& units, ID copy)> copied);

/// The number of deleted structs of `client` that begin below `end`.
std::size_t count_tombstones(const Doc& doc, ClientId client, Clock end);

struct Usage {
  /// About the size of the document as an update, after rewrite().
  std::size_t content_bytes = 0;
  /// The memory that deleted structs take.
  std::size_t tombstone_bytes = 0;
  /// The client IDs whose structs are all deleted.
  std::size_t dead_clients = 0;
};
/// Visits every struct of `doc`.
Usage usage_of(const Doc& doc);

}  // namespace syncline::crdt

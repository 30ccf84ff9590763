// Rewrites a document to the size of its content, and estimates how much that would save.
#pragma once

#include <cstddef>

#include "base/function_ref.hpp"
#include "crdt/doc.hpp"

namespace syncline::crdt {

/// Copies all roots of `from` into `to`, without tombstones and under the client ID of `to`. Calls
/// `copied` with each range of old units and the new ID of its first, in the order of the new IDs.
/// REQUIRES: `to` is empty.
void rewrite(const Doc& from, Doc& to, FunctionRef<void(const IdRange& units, ID copy)> copied);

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

// HotKeys: gives each key that is overwritten again and again a client ID of its own.
//
// An overwrite leaves a tombstone, and tombstones merge only if their clocks are consecutive. Under
// its own client ID, a key's whole history is therefore one struct. The result is an ordinary Yjs
// document. See docs/internals/decisions/0042-hot-keys.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "crdt/doc.hpp"
#include "crdt/struct_store.hpp"

namespace syncline::crdt {

/// Belongs to one document. Thread: the document's.
class HotKeys {
 public:
  /// The IDs are derived from `main`, the document's client ID.
  explicit HotKeys(ClientId main);

  /// Returns the client for the item that overwrites `last`, a map value or a list element; kNone
  /// for the main client.
  ClientIndex writer_after(StructStore& store, ClientId main, Ref last);
  bool owns(ClientIndex client) const { return client < owned_.size() && owned_[client]; }
  /// Stops writing under `client`, because another document has done so.
  void give_up(ClientIndex client);
  /// Returns the state for a document `to` that replaces the document `from`.
  HotKeys continued(const StructStore& from, StructStore& to, DroppedWrites dropped) const;

 private:
  ClientIndex allocate(StructStore& store, ClientId main);
  void adopt(ClientIndex client);

  std::vector<ClientIndex> clients_;
  /// By client index: whether it is in `clients_`.
  std::vector<bool> owned_;
  /// Clients whose key is gone.
  std::vector<ClientIndex> unused_;
  std::size_t requests_since_sweep_ = 0;
  std::uint32_t next_;
};

}  // namespace syncline::crdt

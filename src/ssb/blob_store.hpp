// Keeps blobs in a storage, with only their index in memory.
#pragma once

#include <functional>
#include <map>
#include <vector>

#include "base/callback_scope.hpp"
#include "ssb/crypto.hpp"
#include "storage/storage.hpp"

namespace syncline::ssb {

/// Callbacks run in a later turn, and not after the store is destroyed. Thread: the storage's.
class BlobStore {
 public:
  struct Entry {
    std::size_t size = 0;
    /// Added here, and so advertised to every peer.
    bool own = false;
  };
  using Done = std::function<void(const Result<void>&)>;

  BlobStore(const Crypto& crypto, storage::Storage& storage) : crypto_(crypto), storage_(storage) {}

  void load(Done done);
  /// The durable blobs.
  const std::map<Hash, Entry>& index() const { return index_; }
  /// REQUIRES: `hash` is the SHA-256 of `bytes`.
  void put(const Hash& hash, Bytes bytes, bool own, Done done);
  /// Errors: those of the storage, and {kInternal, "damaged"}. REQUIRES: it is in the index.
  void read(const Hash& hash, std::function<void(Result<Bytes>)> done);

 private:
  Result<void> restore(const std::vector<storage::ListEntry>& entries);

  const Crypto& crypto_;
  storage::Storage& storage_;
  std::map<Hash, Entry> index_;
  /// For each blob that is being written, the further puts that wait for it.
  std::map<Hash, std::vector<std::function<void()>>> writing_;
  CallbackScope scope_;
};

}  // namespace syncline::ssb

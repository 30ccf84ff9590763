// Blobs: byte strings that peers fetch from each other by their SHA-256.
#pragma once

#include <functional>

#include "base/result.hpp"
#include "ssb/crypto.hpp"
#include "syncline/handle.hpp"

namespace syncline::ssb {

/// Any connected peer that knows a blob's hash can read it. Callbacks run in a later turn. Thread:
/// the node's executor.
class Blobs {
 public:
  virtual ~Blobs() = default;

  /// Stores a blob and asks every peer, now and on later connections, to fetch it. Errors:
  /// kTooLarge past tuning::kBlobBytesMax, kMalformed if it is empty, those of the storage.
  virtual void add(Bytes bytes, std::function<void(Result<Hash>)> done) = 0;
  virtual bool has(const Hash& hash) const = 0;
  /// Reads a blob. If it is not here, asks every peer for it until it arrives or the handle ends.
  /// Errors: those of the storage. REQUIRES: the handle ends before this object does.
  virtual Handle get(const Hash& hash, std::function<void(Result<Bytes>)> done) = 0;
};

}  // namespace syncline::ssb

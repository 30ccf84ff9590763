// DeflateCache: compresses for the connections of one thread, and keeps the results for all.
#pragma once

#include "base/executor.hpp"
#include "transport/compressed_parts.hpp"
#include "transport/deflate.hpp"

namespace syncline::transport {

/// An entry lasts about as long as its buffer. Thread: the executor.
class DeflateCache {
 public:
  /// The references must outlive it.
  DeflateCache(Executor& executor, CompressedParts& parts) : executor_(executor), parts_(parts) {}

  /// Returns what any thread's compress() returned for the same part of the same buffer, or null.
  SharedBytes find(const Slice& part) const { return parts_.find(part); }
  /// Returns Deflater::compress() of `part`, and keeps that for find().
  SharedBytes compress(const Slice& part);

 private:
  void sweep_later();

  Executor& executor_;
  CompressedParts& parts_;
  Deflater deflater_;
  Handle sweep_timer_;
};

}  // namespace syncline::transport

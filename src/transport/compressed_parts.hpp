// CompressedParts: the compressed parts of shared buffers, so that a state or a fan-out is
// compressed once for the connections of all threads.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <utility>

#include "syncline/handle.hpp"
#include "transport/slice.hpp"

namespace syncline::transport {

/// An entry does not keep its buffer alive. Identity. Thread: any, if it has a lock.
class CompressedParts {
 public:
  /// Excludes other threads until the handle ends.
  using Lock = std::function<Handle()>;

  /// `lock` may be null for one thread.
  explicit CompressedParts(Lock lock = {}) : lock_(std::move(lock)) {}

  /// Returns what add() got for the same part of the same buffer, or null.
  SharedBytes find(const Slice& part) const;
  /// REQUIRES: `part` has an owner.
  void add(const Slice& part, SharedBytes blocks);
  /// Removes the entries whose buffers are gone.
  void sweep();
  /// Of all entries.
  std::size_t bytes() const;

 private:
  using Key = std::pair<const std::uint8_t*, std::size_t>;
  struct Entry {
    std::weak_ptr<const Bytes> source;
    SharedBytes blocks;
  };

  Handle lock() const { return lock_ ? lock_() : Handle(); }
  void remove_expired();

  const Lock lock_;
  std::map<Key, Entry> entries_;
  std::size_t bytes_ = 0;
  std::size_t sweep_at_bytes_ = 0;
};

}  // namespace syncline::transport

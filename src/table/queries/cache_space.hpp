// CacheSpace: the memory of the queries' cache. It is at most a quarter of the hub's limit, and
// the hub takes it back when objects need it.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>

#include "stored/memory/budget.hpp"
#include "table/memory_watch.hpp"

namespace syncline::table {

/// Identity. Thread: the executor of its ports.
class CacheSpace {
 public:
  /// `ports` must outlive it. `evict` empties the cache, in a turn of its own.
  CacheSpace(const room::Ports& ports, std::function<void()> evict)
      : ports_(ports), watch_(ports, [evict = std::move(evict)](const std::string& tenant_prefix) {
          // The cache counts for no tenant.
          if (tenant_prefix.empty()) evict();
        }) {}

  /// Returns false if `bytes` more do not fit.
  bool take(std::uint64_t bytes);
  void give_back(std::uint64_t bytes);
  std::uint64_t used() const { return used_; }
  /// Whether take() has failed since the last call.
  bool take_was_full() { return std::exchange(was_full_, false); }

 private:
  bool claim(std::uint64_t bytes);

  const room::Ports& ports_;
  MemoryWatch watch_;
  std::uint64_t used_ = 0;
  stored::MemoryBudget::Claim claim_;
  /// Tells the budget that an eviction would free something.
  Handle evictable_;
  Duration claims_again_at_{};
  bool was_full_ = false;
};

}  // namespace syncline::table

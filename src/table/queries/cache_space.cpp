#include "table/queries/cache_space.hpp"

#include "table/tuning.hpp"

namespace syncline::table {

bool CacheSpace::take(std::uint64_t bytes) {
  if (used_ + bytes > claim_.held && !claim(used_ + bytes + kCacheClaimBytes)) {
    was_full_ = true;
    return false;
  }
  used_ += bytes;
  return true;
}

bool CacheSpace::claim(std::uint64_t bytes) {
  stored::MemoryBudget* const memory = ports_.memory;
  if (bytes > (memory != nullptr ? memory->limit() / 4 : kCacheBytesDefault)) return false;
  if (memory == nullptr) {
    claim_.held = bytes;
    return true;
  }
  if (ports_.clock.now() < claims_again_at_) return false;
  if (!memory->try_change(claim_, {.held = bytes}, stored::MemoryBudget::Use::kLoad)) {
    claims_again_at_ = ports_.clock.now() + kCacheClaimPause;
    return false;
  }
  if (!evictable_) evictable_ = watch_.count_idle_room();
  return true;
}

void CacheSpace::give_back(std::uint64_t bytes) {
  used_ -= bytes;
  if (ports_.memory == nullptr || (used_ > 0 && used_ + 2 * kCacheClaimBytes > claim_.held)) return;
  ports_.memory->change(claim_, {.held = used_});
  if (used_ == 0) evictable_.reset();
}

}  // namespace syncline::table

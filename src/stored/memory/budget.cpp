#include "stored/memory/budget.hpp"

#include <algorithm>
#include <utility>

#include "base/log.hpp"
#include "stored/tuning.hpp"

namespace syncline::stored {

Error no_memory() {
  return {Code::kUnavailable, "memory",
          "the hub has too little memory for this object: try again later, delete content, or give "
          "the hub more (limits.memory_bytes)"};
}

bool is_no_memory(const Error& error) { return error.reason() == "memory"; }

MemoryBudget::MemoryBudget(std::function<std::uint64_t()> read_limit, std::function<Handle()> lock)
    : read_limit_(std::move(read_limit)), limit_(read_limit_()), lock_(std::move(lock)) {}

bool MemoryBudget::try_change(Claim& claim, Claim wanted, Use use) {
  const Handle lock = lock_();
  asked_ += wanted.held - std::min(wanted.held, claim.held);
  if (asked_ >= kSmallObjectBytes) {
    asked_ = 0;
    limit_ = read_limit_();
  }
  const Claim before = claim;
  replace(claim, wanted);
  // The largest object may have outgrown its claim, which must not stop the small ones.
  const std::uint64_t work = work_.empty() ? 0 : *work_.rbegin();
  const bool fits = held_ + (use == Use::kSmallObject ? work / 2 : work) <= available(use);
  if (!fits) replace(claim, before);
  if (use == Use::kGrowth && !std::exchange(is_exhausted_, !fits) && !fits)
    log::warning(
        "room",
        "writes to large objects are refused for lack of memory: the loaded objects take about " +
            std::to_string(held_) + " of " + std::to_string(limit()) + " bytes");
  return fits;
}

void MemoryBudget::change(Claim& claim, Claim wanted) {
  const Handle lock = lock_();
  replace(claim, wanted);
}

// Reading it makes one copy, and so does unpacking it.
Result<void> MemoryBudget::check_read(std::uint64_t bytes) { return check_copies(bytes, 2); }

Result<void> MemoryBudget::check_update(std::uint64_t bytes) {
  return check_copies(bytes, kUpdateCopies);
}

Result<void> MemoryBudget::check_copies(std::uint64_t bytes, std::uint64_t copies) {
  if (bytes < 2 * kSmallObjectBytes) return {};
  const Handle lock = lock_();
  limit_ = read_limit_();
  return held_ + copies * bytes <= available(Use::kLoad) ? Result<void>() : no_memory();
}

bool MemoryBudget::begin_work(std::uint64_t bytes) {
  const Handle lock = lock_();
  if (running_ > 0 && held_ + running_ + bytes > available(Use::kLoad)) return false;
  running_ += bytes;
  return true;
}

void MemoryBudget::end_work(std::uint64_t bytes) {
  const Handle lock = lock_();
  running_ -= bytes;
}

void MemoryBudget::replace(Claim& claim, Claim wanted) {
  held_ = held_ - claim.held + wanted.held;
  if (claim.work >= kSmallObjectBytes) work_.erase(work_.find(claim.work));
  if (wanted.work >= kSmallObjectBytes) work_.insert(wanted.work);
  claim = wanted;
}

std::uint64_t MemoryBudget::available(Use use) const {
  const std::uint64_t reserve = std::min(limit() / 4, kMemoryReserveBytes);
  return limit() - (reserve >> static_cast<int>(use));
}

}  // namespace syncline::stored

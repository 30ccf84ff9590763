#include "stored/memory/budget.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/log.hpp"
#include "stored/tuning.hpp"

namespace syncline::stored {
namespace {

std::uint64_t excess(std::uint64_t bytes, std::uint64_t over) {
  return bytes - std::min(bytes, over);
}

}  // namespace

Error no_memory() {
  return {Code::kUnavailable, "memory",
          "the hub has too little memory for this object: try again later, delete content, or give "
          "the hub more (limits.memory_bytes)"};
}

bool is_no_memory(const Error& error) { return error.reason() == "memory"; }

MemoryBudget::MemoryBudget(std::function<std::uint64_t()> read_limit, std::function<Handle()> lock,
                           MemoryGauge gauge)
    : read_limit_(std::move(read_limit)),
      limit_(read_limit_()),
      lock_(std::move(lock)),
      gauge_(std::move(gauge)) {}

// ---- measuring ----

void MemoryBudget::measure() {
  limit_ = read_limit_();
  if (gauge_.used) measured_ = gauge_.used(limit());
  trimmed_to_ = std::min(trimmed_to_, measured_);
  grown_ = 0;
}

bool MemoryBudget::has_freed(std::uint64_t bytes) const {
  // What requests have allocated and freed has no claim, so growth counts too.
  return gauge_.trim && std::max(freed_, measured_ - trimmed_to_) >= bytes;
}

std::uint64_t MemoryBudget::used() {
  const Handle lock = lock_();
  measure();
  return measured_;
}

void MemoryBudget::tidy() {
  {
    const Handle lock = lock_();
    measure();
    if (!has_freed(kTrimBytes)) return;
    freed_ = 0;
  }
  gauge_.trim();
  const Handle lock = lock_();
  measure();
  trimmed_to_ = measured_;
}

template <typename Fits>
bool MemoryBudget::decide(Fits fits) {
  if (grown_ >= kSmallObjectBytes) measure();
  if (fits()) return true;
  measure();
  if (has_freed(kSmallObjectBytes)) {
    gauge_.trim();
    measure();
    trimmed_to_ = measured_;
    freed_ = 0;
  }
  return fits();
}

std::uint64_t MemoryBudget::process_bytes(std::uint64_t unstarted) const {
  if (!gauge_.used) return held_;
  return std::max(held_, excess(measured_, excess(running_, unstarted)) + grown_ + promised_);
}

std::uint64_t MemoryBudget::left_for_job(std::uint64_t own) const {
  return excess(limit(), process_bytes(own) + excess(running_, own));
}

std::uint64_t MemoryBudget::reserve(Use use) const {
  return std::min(limit() / 4, kMemoryReserveBytes) >> static_cast<int>(use);
}

bool MemoryBudget::has_space(std::uint64_t bytes, std::uint64_t work, Use use) const {
  if (held_ + bytes + work + reserve(use) > limit()) return false;
  // A load still holds the stored form, which is one of the two copies that work needs.
  if (use == Use::kLoad) work /= 2;
  // The measurement includes most of what the reserve is for, so work may use some of that.
  const std::uint64_t spare = std::max(work, running_) + reserve(Use::kSmallObject);
  return !gauge_.used || process_bytes() + bytes + std::max(spare, reserve(use)) <= limit();
}

// ---- claims ----

bool MemoryBudget::try_change(Claim& claim, Claim wanted, Use use, std::uint64_t own_work) {
  const Handle lock = lock_();
  if (use == Use::kLoad) measure();
  const bool fits = decide([&] {
    const auto [before, grown, freed] = std::tuple(claim, grown_, freed_);
    replace(claim, wanted);
    // What a load has read is in the measurement already.
    if (use == Use::kLoad) grown_ = grown;
    // The largest object may have outgrown its claim, which must not stop the small ones.
    const std::uint64_t work = use == Use::kSmallObject ? largest_work() / 2 : largest_work();
    if (has_space(0, std::max(work, own_work), use)) return true;
    replace(claim, before);
    grown_ = grown;
    freed_ = freed;
    return false;
  });
  if (use == Use::kGrowth && !std::exchange(is_exhausted_, !fits) && !fits)
    log::warning("room",
                 "writes to large objects are refused for lack of memory: the hub takes about " +
                     std::to_string(process_bytes()) + " of " + std::to_string(limit()) + " bytes");
  return fits;
}

void MemoryBudget::change(Claim& claim, Claim wanted) {
  const Handle lock = lock_();
  replace(claim, wanted);
}

void MemoryBudget::replace(Claim& claim, Claim wanted) {
  grown_ += excess(excess(wanted.held, wanted.promised), excess(claim.held, claim.promised));
  freed_ += excess(claim.held, wanted.held);
  held_ = held_ - claim.held + wanted.held;
  promised_ = promised_ - claim.promised + wanted.promised;
  if (claim.work >= kSmallObjectBytes) work_.erase(work_.find(claim.work));
  if (wanted.work >= kSmallObjectBytes) work_.insert(wanted.work);
  claim = wanted;
}

// Reading it makes one copy, and so does unpacking it.
Result<void> MemoryBudget::check_read(std::uint64_t bytes) { return check_copies(bytes, 2); }

Result<void> MemoryBudget::check_update(std::uint64_t bytes) {
  return check_copies(bytes, kUpdateCopies);
}

Result<void> MemoryBudget::check_copies(std::uint64_t bytes, std::uint64_t copies) {
  if (bytes < kUncheckedBytes) return {};
  const Use use = bytes < 2 * kSmallObjectBytes ? Use::kSmallObject : Use::kLoad;
  const Handle lock = lock_();
  if (!decide([&] { return has_space(copies * bytes, 0, use); })) return no_memory();
  grown_ += bytes;
  return {};
}

bool MemoryBudget::admit_buffer(std::uint64_t bytes) {
  if (check_read(bytes).ok()) return true;
  ++refused_buffers_;
  evict_for(2 * bytes);
  return false;
}

Result<Handle> MemoryBudget::claim_buffer(std::uint64_t bytes) {
  // It grows by doubling, and is copied each time.
  const Claim wanted{.held = 2 * bytes, .promised = 2 * bytes};
  if (!admit_buffer(bytes)) return no_memory();
  Claim claim;
  change(claim, wanted);
  return Handle([this, claim]() mutable { change(claim, {}); });
}

// ---- work ----

bool MemoryBudget::begin_work(std::uint64_t bytes) {
  const Handle lock = lock_();
  if (running_ > 0 && !has_space(0, running_ + bytes, Use::kGrowth)) return false;
  running_ += bytes;
  return true;
}

void MemoryBudget::end_work(std::uint64_t bytes) {
  const Handle lock = lock_();
  running_ -= bytes;
  freed_ += bytes;
  // The next decision measures what the work has left.
  grown_ += std::min(bytes, kSmallObjectBytes);
}

Result<Handle> MemoryBudget::extend_work(std::uint64_t bytes, std::uint64_t own) {
  const Handle lock = lock_();
  measure();
  // Less than an object's growth has left free, so that a full object can be compacted.
  const std::uint64_t spare = reserve(Use::kSmallObject) / 2;
  if (!decide([&] { return left_for_job(own) >= bytes + spare; })) return no_memory();
  const std::uint64_t more = excess(bytes, own);
  running_ += more;
  return Handle([this, more] { end_work(more); });
}

MemoryBudget::Allowance MemoryBudget::allow(std::uint64_t most, std::uint64_t likely,
                                            std::uint64_t own) {
  const Handle lock = lock_();
  const auto available = [&] { return excess(left_for_job(own), reserve(Use::kLoad)); };
  decide([&] { return available() >= std::min(most, likely); });
  // Small requests go on, with a part of the reserve.
  const std::uint64_t bytes = std::min(most, std::max(available(), reserve(Use::kSmallObject) / 4));
  const std::uint64_t claimed = std::min(bytes, likely);
  if (claimed < kSmallObjectBytes) return {bytes, {}};
  running_ += claimed;
  return {bytes, Handle([this, claimed] { end_work(claimed); })};
}

// ---- eviction ----

Handle MemoryBudget::add_evictor(Evictor evictor) {
  const Handle lock = lock_();
  return Handle([this, added = evictors_.insert(evictors_.end(), std::move(evictor))] {
    const Handle again = lock_();
    evictors_.erase(added);
  });
}

Handle MemoryBudget::count_idle_room() {
  ++idle_rooms_;
  return Handle([this] { --idle_rooms_; });
}

std::weak_ptr<void> MemoryBudget::evict_for(std::uint64_t bytes, const Tenant* tenant) {
  const Handle lock = lock_();
  if (idle_rooms_ == 0) return eviction_;
  if (grown_ >= kSmallObjectBytes) measure();
  if (tenant != nullptr) bytes = std::min(bytes, tenant->limit(Tenant::kMemoryBytes));
  const bool fits_hub =
      has_space(std::clamp(bytes, limit() / 4, limit()), largest_work(), Use::kGrowth);
  if (fits_hub && (tenant == nullptr || !tenant->lacks_memory(bytes))) return {};
  const auto round = std::make_shared<bool>();
  eviction_ = round;
  for (const Evictor& evictor : evictors_)
    evictor(round, fits_hub ? tenant->shared_from_this() : nullptr);
  return eviction_;
}

bool MemoryBudget::is_evicting() const {
  const Handle lock = lock_();
  return !eviction_.expired();
}

}  // namespace syncline::stored

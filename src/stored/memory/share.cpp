#include "stored/memory/share.hpp"

#include <algorithm>
#include <utility>

#include "crdt/inspect.hpp"
#include "stored/object_state.hpp"
#include "stored/tuning.hpp"

namespace syncline::stored {

using crdt::Footprint;

MemoryShare::~MemoryShare() {
  set_tenant(nullptr);
  if (budget_ != nullptr) budget_->change(claim_, {});
}

void MemoryShare::set_tenant(std::shared_ptr<Tenant> tenant) {
  if (tenant == tenant_) return;
  if (tenant_) tenant_->add(Tenant::kMemoryBytes, -std::exchange(tenant_bytes_, 0));
  tenant_ = std::move(tenant);
  is_tenant_short_ = false;
  update_tenant();
}

void MemoryShare::set_head_bytes(std::uint64_t bytes) {
  head_bytes_ = bytes;
  if (budget_ != nullptr) update_tenant();
}

Error MemoryShare::refuse() const {
  return is_tenant_short_ ? tenant_->refuse(Tenant::kMemoryBytes) : no_memory();
}

bool MemoryShare::fits_tenant(std::uint64_t held, MemoryBudget::Use use) const {
  if (!tenant_ || held <= claim_.held) return true;
  const auto others =
      static_cast<std::uint64_t>(tenant_->balance(Tenant::kMemoryBytes) - tenant_bytes_);
  // Otherwise an object above the limit could never be read, or shrink.
  if (others == static_cast<std::uint64_t>(tenant_->list_bytes()) &&
      use == MemoryBudget::Use::kLoad)
    return true;
  return others + held + head_bytes_ <= tenant_->limit(Tenant::kMemoryBytes);
}

void MemoryShare::update_tenant() {
  if (!tenant_) return;
  const auto held = static_cast<std::int64_t>(claim_.held + head_bytes_);
  const std::int64_t added = held - std::exchange(tenant_bytes_, held);
  tenant_->add(Tenant::kMemoryBytes, added);
  if (added > 0 && tenant_->lacks_memory(0)) budget_->evict_for(0, tenant_.get());
}

Result<void> MemoryShare::load(const crdt::Doc& doc, std::uint64_t log_bytes) {
  if (budget_ == nullptr) return {};
  const auto fits = [&](Footprint size) {
    size_ = size;
    // The updates may only replace content, so they do not add to the work.
    const MemoryBudget::Claim own = claim_with(0);
    return try_claim(log_bytes,
                     {own.held + log_bytes, std::max(own.work, 2 * log_bytes), own.promised},
                     MemoryBudget::Use::kLoad);
  };
  if (!fits(Footprint::of(doc))) return refuse();
  // Counting takes time. Where the structs cannot matter much, wake() claims them later.
  if (Footprint::struct_bytes_max(doc) > budget_->limit() / 16) {
    const Footprint counted = Footprint::counted(doc);
    counted_bytes_ = counted.bytes;
    if (!fits(counted)) return refuse();
  }
  if (log_bytes > 0 && !(wake(doc) && fits(size_))) return refuse();
  return {};
}

bool MemoryShare::wake(const crdt::Doc& doc) {
  if (budget_ == nullptr || waking_bytes_ > 0 || !Footprint::is_lazy(doc)) return true;
  asleep_size_ = size_;
  const std::uint64_t lazy_bytes = Footprint::of(doc).bytes;
  const auto fits = [&](std::uint64_t struct_bytes) {
    size_.bytes = std::max(asleep_size_.bytes, lazy_bytes + struct_bytes);
    waking_bytes_ = struct_bytes;
    return try_claim(0, claim_with(0), MemoryBudget::Use::kLoad);
  };
  const std::uint64_t bound = Footprint::struct_bytes_max(doc);
  if (!counted_bytes_ && bound <= budget_->limit() / 64 && fits(bound)) return true;
  if (!counted_bytes_) counted_bytes_ = Footprint::counted(doc).bytes;
  if (fits(*counted_bytes_ - lazy_bytes)) return true;
  size_ = asleep_size_;
  waking_bytes_ = 0;
  return false;
}

bool MemoryShare::grow(const crdt::Doc& doc, std::uint64_t bytes) {
  if (budget_ == nullptr || bytes == 0) return true;
  unchecked_ += bytes;
  if (unchecked_ < slack()) return true;
  size_ = Footprint::of(doc);
  if (!try_claim(bytes, claim_with(bytes), MemoryBudget::Use::kGrowth)) return false;
  unchecked_ = 0;
  // The write may yet be rejected.
  measured_at_.reset();
  return true;
}

void MemoryShare::settle(const ObjectState& state, std::uint64_t cached_bytes) {
  if (budget_ == nullptr) return;
  // Measuring may visit every struct. It is what notices deletions.
  constexpr std::uint64_t kStructsPerWrite = 256;
  const crdt::Doc& doc = *state.doc;
  const std::uint64_t tail_bytes = state.tail.bytes();
  const std::uint64_t recent_bytes = state.recent ? state.recent->bytes().size() : 0;
  const std::uint64_t now = tail_bytes + recent_bytes;
  const std::uint64_t then = tail_bytes_ + recent_bytes_.value_or(0);
  const bool has_woken = std::exchange(waking_bytes_, 0) > 0;
  if (has_woken) size_ = asleep_size_;
  const bool has_other_copies =
      has_woken || cached_bytes != cached_bytes_ || now > then + slack() || now + slack() < then;
  if (!Footprint::is_lazy(doc) &&
      (has_other_copies || !measured_at_ ||
       (size_.bytes >= kSmallObjectBytes &&
        state.seq - *measured_at_ > crdt::items_in(doc) / kStructsPerWrite))) {
    size_ = Footprint::of(doc);
    measured_at_ = state.seq;
  } else if (!has_other_copies) {
    return;
  }
  const MemoryBudget::Claim before = claim_;
  tail_bytes_ = tail_bytes;
  cached_bytes_ = cached_bytes;
  if (state.recent) recent_bytes_ = recent_bytes;
  budget_->change(claim_, claim_with(0));
  update_tenant();
  // What no estimate foresaw, such as long keys, counts against the next write.
  unchecked_ += claim_.held - std::min(claim_.held, before.held);
}

std::optional<Handle> MemoryShare::begin_work() {
  if (size_.bytes < kSmallObjectBytes) return Handle();
  std::shared_ptr<Handle> work = work_.lock();
  if (!work) {
    if (!budget_->begin_work(claim_.work)) return std::nullopt;
    work_ = work = std::make_shared<Handle>(
        [budget = budget_, bytes = claim_.work] { budget->end_work(bytes); });
  }
  return Handle([work]() mutable { work.reset(); });
}

Result<Handle> MemoryShare::claim_copy(std::uint64_t at_least) const {
  const bool is_small = size_.bytes < kSmallObjectBytes;
  if (budget_ == nullptr || (is_small && at_least < 3 * kSmallObjectBytes)) return Handle();
  // The jobs of a small object have no claim yet.
  return budget_->extend_work(std::max(copy_bytes(), at_least), is_small ? 0 : claim_.work);
}

std::uint64_t MemoryShare::recent_with(std::uint64_t added) const {
  // Their buffer doubles as it grows, and archiving copies them twice.
  return recent_bytes_ ? 2 * (*recent_bytes_ + added) : 0;
}

std::uint64_t MemoryShare::copy_bytes(std::uint64_t added) const {
  const std::uint64_t bytes = size_.bytes + added;
  // The encoded state is one of the copies that work needs. A history's checkpoint is a further
  // one.
  const std::uint64_t copies = recent_bytes_ ? 3 : 2;
  return copies * (bytes + size_.root_text) + recent_with(added) - std::min(bytes, cached_bytes_);
}

MemoryBudget::Claim MemoryShare::claim_with(std::uint64_t added) const {
  const std::uint64_t bytes = size_.bytes + added;
  const std::uint64_t recent = recent_with(added);
  // One copy of the document and two encoded ones. Jobs that need more call claim_copy().
  const std::uint64_t encoded = size_.encoded() + added;
  const std::uint64_t usual =
      bytes + 2 * encoded + 3 * size_.root_text + recent - std::min(encoded, cached_bytes_);
  return {.held = kRoomBytes + bytes + size_.wasted + tail_bytes_ + cached_bytes_ + recent,
          .work = std::min(usual, copy_bytes(added)),
          // The estimate lacks indexes and the allocator's headers.
          .promised = waking_bytes_ + waking_bytes_ / 2};
}

bool MemoryShare::try_claim(std::uint64_t added, MemoryBudget::Claim claim, MemoryBudget::Use use) {
  using Use = MemoryBudget::Use;
  is_tenant_short_ = !fits_tenant(claim.held, use);
  if (is_tenant_short_) {
    budget_->evict_for(claim.held - claim_.held, tenant_.get());
    return false;
  }
  if (size_.bytes + added < kSmallObjectBytes) use = Use::kSmallObject;
  // An object grows only while it could still be compacted.
  const bool fits =
      budget_->try_change(claim_, claim, use, use == Use::kGrowth ? copy_bytes(added) : 0);
  update_tenant();
  return fits;
}

std::uint64_t MemoryShare::slack() const { return kRoomBytes + size_.bytes / kWeighShare; }

std::uint64_t setting_memory(const Value& setting) {
  std::uint64_t bytes = kSettingBytesPerValue;
  if (setting.is_string()) bytes += 2 * setting.string().size();
  if (setting.is_array())
    for (const Value& item : setting.items()) bytes += setting_memory(item);
  if (setting.is_object())
    for (const auto& [key, member] : setting.members())
      bytes += 2 * key.size() + setting_memory(member);
  return bytes;
}

std::size_t object_limit(std::size_t object_bytes, const MemoryBudget* budget) {
  if (budget == nullptr) return object_bytes;
  return static_cast<std::size_t>(std::min<std::uint64_t>(object_bytes, budget->object_bytes()));
}

}  // namespace syncline::stored

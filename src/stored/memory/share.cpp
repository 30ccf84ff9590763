#include "stored/memory/share.hpp"

#include <algorithm>

#include "crdt/inspect.hpp"
#include "stored/object_state.hpp"
#include "stored/tuning.hpp"

namespace syncline::stored {

using crdt::Footprint;

MemoryShare::~MemoryShare() {
  if (budget_ != nullptr) budget_->change(claim_, {});
}

Result<void> MemoryShare::load(const crdt::Doc& doc, std::uint64_t log_bytes) {
  if (budget_ == nullptr) return {};
  const auto fits = [&](Footprint size) {
    size_ = size;
    // The updates may only replace content, so they do not add to the work.
    const MemoryBudget::Claim own = claim_with(0);
    return try_claim(log_bytes, {own.held + log_bytes, std::max(own.work, 2 * log_bytes)},
                     MemoryBudget::Use::kLoad);
  };
  if (!fits(Footprint::of(doc))) return no_memory();
  // Counting takes time. Where the structs cannot matter, settle() adds them later.
  if (Footprint::struct_bytes_max(doc) > budget_->limit() / 16 && !fits(Footprint::counted(doc)))
    return no_memory();
  return {};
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
  const bool has_other_copies = cached_bytes != cached_bytes_ ||
                                tail_bytes > tail_bytes_ + slack() ||
                                tail_bytes + slack() < tail_bytes_;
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
  budget_->change(claim_, claim_with(0));
  // What no estimate foresaw, such as long keys, counts against the next write.
  unchecked_ += claim_.held - std::min(claim_.held, before.held);
}

std::optional<Handle> MemoryShare::begin_work() const {
  if (size_.bytes < kSmallObjectBytes) return Handle();
  if (!budget_->begin_work(claim_.work)) return std::nullopt;
  return Handle([budget = budget_, bytes = claim_.work] { budget->end_work(bytes); });
}

MemoryBudget::Claim MemoryShare::claim_with(std::uint64_t added) const {
  const std::uint64_t bytes = size_.bytes + added;
  // The encoded state is one of the two copies that work needs.
  return {.held = kRoomBytes + bytes + size_.wasted + tail_bytes_ + cached_bytes_,
          .work = 2 * (bytes + size_.root_text) - std::min(bytes, cached_bytes_)};
}

bool MemoryShare::try_claim(std::uint64_t added, MemoryBudget::Claim claim, MemoryBudget::Use use) {
  const bool is_small = size_.bytes + added < kSmallObjectBytes;
  return budget_->try_change(claim_, claim, is_small ? MemoryBudget::Use::kSmallObject : use);
}

std::uint64_t MemoryShare::slack() const { return kRoomBytes + size_.bytes / kWeighShare; }

std::size_t object_limit(std::size_t object_bytes, const MemoryBudget* budget) {
  if (budget == nullptr) return object_bytes;
  return static_cast<std::size_t>(std::min<std::uint64_t>(object_bytes, budget->object_bytes()));
}

}  // namespace syncline::stored

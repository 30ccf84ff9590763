// MemoryShare: one loaded object's part of the hub's MemoryBudget.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "crdt/footprint.hpp"
#include "stored/memory/budget.hpp"
#include "syncline/handle.hpp"

namespace syncline::stored {

struct ObjectState;

/// Identity. Thread: whichever has the document.
class MemoryShare {
 public:
  /// Without a `budget`, which must outlive it, everything fits.
  explicit MemoryShare(MemoryBudget* budget = nullptr) : budget_(budget) {}
  ~MemoryShare();
  MemoryShare(const MemoryShare&) = delete;
  MemoryShare& operator=(const MemoryShare&) = delete;

  /// Claims what `doc` takes once it is materialized and has `log_bytes` of updates applied.
  /// Error: no_memory().
  Result<void> load(const crdt::Doc& doc, std::uint64_t log_bytes);
  /// Claims `bytes` more for `doc`. False if they do not fit.
  bool grow(const crdt::Doc& doc, std::uint64_t bytes);
  /// Follows what the object holds, with an encoded state of `cached_bytes`. Mostly cheap.
  void settle(const ObjectState& state, std::uint64_t cached_bytes);

  /// Nullopt if a job has to wait for those of other objects. Keep the handle while it runs.
  std::optional<Handle> begin_work() const;
  /// Whether the object is so large that it must drop its encoded state before a fold.
  bool is_dominant() const { return budget_ != nullptr && size_.bytes > budget_->limit() / 16; }

 private:
  MemoryBudget::Claim claim_with(std::uint64_t added) const;
  bool try_claim(std::uint64_t added, MemoryBudget::Claim claim, MemoryBudget::Use use);
  /// The change after which the document is measured again.
  std::uint64_t slack() const;

  MemoryBudget* const budget_;
  MemoryBudget::Claim claim_;
  crdt::Footprint size_;
  std::uint64_t tail_bytes_ = 0;
  std::uint64_t cached_bytes_ = 0;
  /// Estimated bytes of the writes since the budget last agreed.
  std::uint64_t unchecked_ = 0;
  /// ObjectState::seq when settle() last measured the document.
  std::optional<std::uint64_t> measured_at_;
};

/// The size to which an object may grow under `object_bytes` and `budget`, which may be null.
std::size_t object_limit(std::size_t object_bytes, const MemoryBudget* budget);

}  // namespace syncline::stored

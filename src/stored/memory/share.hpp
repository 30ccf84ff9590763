// MemoryShare: one loaded object's part of the hub's MemoryBudget, and of its tenant's limit.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>

#include "content/budget.hpp"
#include "crdt/footprint.hpp"
#include "stored/memory/budget.hpp"
#include "syncline/handle.hpp"
#include "syncline/value.hpp"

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

  /// Moves its claim to `tenant`, which may be null.
  void set_tenant(std::shared_ptr<Tenant> tenant);
  /// Counts the object's metadata for its tenant. The hub's budget learns of it by measuring.
  void set_head_bytes(std::uint64_t bytes);
  /// Returns the 503 "memory" error for the last claim that did not fit.
  Error refuse() const;

  /// Claims what `doc` takes once it is materialized and has `log_bytes` of updates applied.
  /// Error: refuse().
  Result<void> load(const crdt::Doc& doc, std::uint64_t log_bytes);
  /// Claims the structs of a lazily loaded `doc` until the next settle(). False if they do not fit.
  bool wake(const crdt::Doc& doc);
  /// Claims `bytes` more for `doc`. False if they do not fit.
  bool grow(const crdt::Doc& doc, std::uint64_t bytes);
  /// Follows what the object holds, with an encoded state of `cached_bytes`. Mostly cheap.
  void settle(const ObjectState& state, std::uint64_t cached_bytes);

  /// Nullopt if a job has to wait for those of other objects. Keep the handle while it runs. An
  /// object's jobs share one claim, because they may wait for each other.
  std::optional<Handle> begin_work();
  /// What a job takes that copies the document and stores the result, after `added` more bytes.
  std::uint64_t copy_bytes(std::uint64_t added = 0) const;
  /// Claims that for a running job, or `at_least` if that is more. Error: no_memory().
  Result<Handle> claim_copy(std::uint64_t at_least = 0) const;
  /// Returns `conversion(memory_max)`, with what is free of `most` bytes, and claims `likely` bytes
  /// meanwhile. Error: no_memory() if it is too large only for what is free now.
  template <typename Conversion>
  auto convert(std::uint64_t most, std::uint64_t likely, Conversion conversion) const
      -> decltype(conversion(most));
  /// What reading all of the document usually takes.
  std::uint64_t read_bytes() const { return 2 * copy_bytes(); }
  /// Whether the object is so large that its room must avoid copies of it.
  bool is_dominant() const { return budget_ != nullptr && size_.bytes > budget_->limit() / 16; }

 private:
  std::uint64_t recent_with(std::uint64_t added) const;
  MemoryBudget::Claim claim_with(std::uint64_t added) const;
  bool try_claim(std::uint64_t added, MemoryBudget::Claim claim, MemoryBudget::Use use);
  bool fits_tenant(std::uint64_t held, MemoryBudget::Use use) const;
  /// Passes a change of the claim on to the tenant.
  void update_tenant();
  /// The change after which the document is measured again.
  std::uint64_t slack() const;

  MemoryBudget* const budget_;
  MemoryBudget::Claim claim_;
  std::shared_ptr<Tenant> tenant_;
  /// What the tenant has counted of the claim.
  std::int64_t tenant_bytes_ = 0;
  std::uint64_t head_bytes_ = 0;
  bool is_tenant_short_ = false;
  /// The claim of the running jobs.
  std::weak_ptr<Handle> work_;
  crdt::Footprint size_;
  std::uint64_t tail_bytes_ = 0;
  std::uint64_t cached_bytes_ = 0;
  /// Of the history's recent changes; nullopt without a history.
  std::optional<std::uint64_t> recent_bytes_;
  /// The structs that wake() has claimed, and `size_` before that.
  std::uint64_t waking_bytes_ = 0;
  crdt::Footprint asleep_size_;
  /// Footprint::counted() of the lazy document, once it was needed.
  std::optional<std::uint64_t> counted_bytes_;
  /// Estimated bytes of the writes since the budget last agreed.
  std::uint64_t unchecked_ = 0;
  /// ObjectState::seq when settle() last measured the document.
  std::optional<std::uint64_t> measured_at_;
};

template <typename Conversion>
auto MemoryShare::convert(std::uint64_t most, std::uint64_t likely, Conversion conversion) const
    -> decltype(conversion(most)) {
  if (budget_ == nullptr) return conversion(most);
  const MemoryBudget::Allowance allowed = budget_->allow(most, likely, claim_.work);
  auto result = conversion(allowed.bytes);
  // With more, waiting would hardly help.
  const bool is_short = allowed.bytes < std::min(most, budget_->limit() / 3);
  if (is_short && !result.ok() && result.error().reason() == content::kConversionTooLarge)
    return no_memory();
  return result;
}

/// Estimates the memory of a schema or a rule set, with its compiled form.
std::uint64_t setting_memory(const Value& setting);

/// The size to which an object may grow under `object_bytes` and `budget`, which may be null.
std::size_t object_limit(std::size_t object_bytes, const MemoryBudget* budget);

}  // namespace syncline::stored

// ListSpace: the memory of a hub's lists, or that of their cache. It counts towards the hub's limit
// and towards the limit of each object's tenant. See docs/internals/decisions/0164-tenants.md.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "stored/memory/budget.hpp"
#include "table/memory_watch.hpp"

namespace syncline::table {

/// Identity. REQUIRES: outlives what it has given out. Thread: the executor of its ports.
class ListSpace {
 public:
  /// What it has given out for the objects of one tenant.
  struct Account {
    /// Null on a hub without tenants.
    std::shared_ptr<stored::Tenant> tenant;
    std::uint64_t bytes = 0;
    /// After the cache has refused it, the account gets nothing until then.
    Duration takes_again_at{};
  };
  /// Frees at least `bytes` of the cache that `tenant` has; of all tenants if that is null.
  using Evict = std::function<void(const stored::Tenant* tenant, std::uint64_t bytes)>;

  /// `ports` must outlive it. With `evict`, it is the cache's space.
  explicit ListSpace(const room::Ports& ports, Evict evict = {});

  std::shared_ptr<Account> account_of(std::string_view url);
  /// For lists. Error: 503 "memory".
  Result<void> take(Account& account, std::uint64_t bytes);
  /// For the cache. It may evict what another tenant has. Returns false if `bytes` do not fit.
  bool try_take(Account& account, std::uint64_t bytes);
  void give_back(Account& account, std::uint64_t bytes);

  std::uint64_t used() const { return used_; }
  /// Whether try_take() has failed since the last call.
  bool take_was_full() { return std::exchange(was_full_, false); }

 private:
  /// Whether the hub has `bytes` more for it, and `needed` would still fit within `most`.
  bool claim(std::uint64_t needed, std::uint64_t bytes, std::uint64_t most);
  void add(Account& account, std::uint64_t bytes);
  /// Evicts from the largest account, unless that would leave it smaller than `account`.
  bool evict_for(const Account& account, std::uint64_t bytes);

  const room::Ports& ports_;
  const Evict evict_;
  MemoryWatch watch_;
  std::map<const stored::Tenant*, std::shared_ptr<Account>> accounts_;
  std::uint64_t used_ = 0;
  stored::MemoryBudget::Claim claim_;
  /// Tells the budget that an eviction would free something.
  Handle evictable_;
  bool was_full_ = false;
};

/// An amount of a list's memory that changes often. What it gains counts for the tenant of the
/// object at hand. Identity.
class ListBytes {
 public:
  /// `space` must outlive it.
  explicit ListBytes(ListSpace& space) : space_(space) {}
  ~ListBytes() { shrink_to(0); }
  ListBytes(const ListBytes&) = delete;
  ListBytes& operator=(const ListBytes&) = delete;

  /// Error: as ListSpace::take().
  Result<void> grow_to(std::uint64_t bytes, std::string_view url);
  void shrink_to(std::uint64_t bytes);

 private:
  ListSpace& space_;
  std::vector<std::pair<std::shared_ptr<ListSpace::Account>, std::uint64_t>> parts_;
  std::uint64_t bytes_ = 0;
};

}  // namespace syncline::table

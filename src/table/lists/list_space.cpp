#include "table/lists/list_space.hpp"

#include <algorithm>
#include <limits>

#include "table/tuning.hpp"

namespace syncline::table {

using stored::Tenant;

namespace {

std::uint64_t claim_step(std::uint64_t used) { return kListClaimBytes + used / 8; }

}  // namespace

ListSpace::ListSpace(const room::Ports& ports, Evict evict)
    : ports_(ports), evict_(std::move(evict)), watch_(ports, [this](const Tenant* tenant) {
        const auto found = accounts_.find(tenant);
        if (evict_ && (tenant == nullptr || (found != accounts_.end() && found->second->bytes > 0)))
          evict_(tenant, used_);
      }) {}

std::shared_ptr<ListSpace::Account> ListSpace::account_of(std::string_view url) {
  std::shared_ptr<Tenant> tenant = ports_.tenant_of(url);
  if (const auto found = accounts_.find(tenant.get()); found != accounts_.end())
    return found->second;
  std::erase_if(accounts_, [](const auto& one) { return one.second.use_count() == 1; });
  auto account = std::make_shared<Account>(Account{std::move(tenant)});
  return accounts_[account->tenant.get()] = account;
}

Result<void> ListSpace::take(Account& account, std::uint64_t bytes) {
  stored::MemoryBudget* const memory = ports_.memory;
  Tenant* const tenant = account.tenant.get();
  const std::uint64_t most = memory != nullptr ? memory->limit() / kListsMemoryShare
                                               : std::numeric_limits<std::uint64_t>::max();
  if (memory != nullptr && tenant != nullptr && tenant->lacks_memory(bytes) &&
      !memory->is_evicting())
    memory->evict_for(bytes, tenant);
  const bool fits_tenant = tenant == nullptr || tenant->used(Tenant::kMemoryBytes) + bytes <=
                                                    tenant->limit(Tenant::kMemoryBytes);
  // A tenant leaves as much for the others as it has itself.
  if (fits_tenant && claim(tenant != nullptr ? account.bytes + 2 * bytes : 0, bytes, most)) {
    add(account, bytes);
    return {};
  }
  ++ports_.counters.memory_refusals;
  // The log then names the tenant, also if only its share was in the way.
  if (tenant != nullptr)
    if (Error error = tenant->refuse(Tenant::kMemoryBytes); !fits_tenant) return error;
  return Error(Code::kUnavailable, "memory",
               "this list does not fit into its share of the hub's memory: close other lists, "
               "select less, or give the hub more (limits.memory_bytes)");
}

bool ListSpace::try_take(Account& account, std::uint64_t bytes) {
  const std::uint64_t most =
      ports_.memory != nullptr ? ports_.memory->limit() / kCacheMemoryShare : kCacheBytesDefault;
  // Such a tenant's idle objects are being unloaded, and its cache with them.
  bool fits = !account.tenant || !account.tenant->lacks_memory(bytes);
  if (fits && used_ + bytes > claim_.held) {
    const Duration now = ports_.clock.now();
    fits = now >= account.takes_again_at &&
           (claim(0, bytes, most) || (evict_for(account, bytes) && claim(0, bytes, most)));
    if (!fits && now >= account.takes_again_at) account.takes_again_at = now + kCacheClaimPause;
  }
  was_full_ |= !fits;
  if (fits) add(account, bytes);
  if (fits && !evictable_) evictable_ = watch_.count_idle_room();
  return fits;
}

bool ListSpace::evict_for(const Account& account, std::uint64_t bytes) {
  const Account& largest = *std::ranges::max_element(accounts_, {}, [](const auto& one) {
                              return one.second->bytes;
                            })->second;
  const std::uint64_t evicted = std::max(largest.bytes / kCacheEvictionShare, bytes);
  if (largest.bytes < account.bytes + bytes + evicted) return false;
  evict_(largest.tenant.get(), evicted);
  return true;
}

bool ListSpace::claim(std::uint64_t needed, std::uint64_t bytes, std::uint64_t most) {
  if (used_ + std::max(bytes, needed) > most) return false;
  if (used_ + bytes <= claim_.held) return true;
  const stored::MemoryBudget::Claim wanted{.held =
                                               std::min(used_ + bytes + claim_step(used_), most)};
  if (ports_.memory == nullptr) claim_ = wanted;
  return ports_.memory == nullptr ||
         ports_.memory->try_change(claim_, wanted, stored::MemoryBudget::Use::kLoad);
}

void ListSpace::add(Account& account, std::uint64_t bytes) {
  used_ += bytes;
  account.bytes += bytes;
  if (account.tenant) account.tenant->add_list_bytes(static_cast<std::int64_t>(bytes));
}

void ListSpace::give_back(Account& account, std::uint64_t bytes) {
  used_ -= bytes;
  account.bytes -= bytes;
  if (account.tenant) account.tenant->add_list_bytes(-static_cast<std::int64_t>(bytes));
  if (used_ == 0) evictable_.reset();
  if (ports_.memory == nullptr || (used_ > 0 && used_ + 2 * claim_step(used_) > claim_.held))
    return;
  ports_.memory->change(claim_, {.held = used_});
  watch_.check_soon();
}

Result<void> ListBytes::grow_to(std::uint64_t bytes, std::string_view url) {
  if (bytes <= bytes_) return {};
  const std::uint64_t more = bytes - bytes_ + kListStepBytes;
  std::shared_ptr<ListSpace::Account> account = space_.account_of(url);
  SYNCLINE_TRY(space_.take(*account, more));
  if (parts_.empty() || parts_.back().first != account) parts_.emplace_back(std::move(account), 0);
  parts_.back().second += more;
  bytes_ += more;
  return {};
}

void ListBytes::shrink_to(std::uint64_t bytes) {
  if (bytes > 0) bytes += kListStepBytes;
  while (bytes_ > bytes) {
    auto& [account, part] = parts_.back();
    const std::uint64_t less = std::min(part, bytes_ - bytes);
    space_.give_back(*account, less);
    bytes_ -= less;
    if ((part -= less) == 0) parts_.pop_back();
  }
}

}  // namespace syncline::table

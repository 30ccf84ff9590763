#include "host/quotas.hpp"

#include <algorithm>

#include "base/bucket.hpp"
#include "base/glob.hpp"

namespace syncline::host {

void Quotas::configure(QuotaSettings settings, stored::TenantSettings tenants) {
  const Handle locked = lock();
  std::erase_if(tenant_accounts_, [&](const auto& entry) {
    return tenants.limits_of(entry.first).written_bytes !=
           tenants_.limits_of(entry.first).written_bytes;
  });
  if (tenants != tenants_)
    for (auto& [identity, account] : accounts_) account.blocked_until = {};
  tenants_ = std::move(tenants);
  limits_tenants_ = tenants_.has_rates();
  if (settings.rates != settings_.rates)
    for (auto& [identity, account] : accounts_) {
      account.full_at = {};
      account.uploads_full_at = {};
    }
  settings_ = std::move(settings);
  enabled_ = settings_.any();
}

bool Quotas::exempts(const std::string& identity) const {
  return std::ranges::any_of(settings_.exempt,
                             [&](const std::string& glob) { return glob_match(glob, identity); });
}

Error Quotas::error_for(Quota quota, const std::string& identity) const {
  const std::string quota_name(kQuotaNames[quota]);
  const std::string limit = quota == kConnections
                                ? std::to_string(settings_.connections) + " at a time"
                                : std::to_string(settings_.rates[quota].limit) + " per " +
                                      std::to_string(settings_.rates[quota].period.count()) + " s";
  // The name comes first, because the reason of a WebSocket close is cut short.
  return {Code::kTooFast, "quota_" + quota_name,
          "quota \"" + quota_name + "\" exceeded (" + limit + ") for " + identity};
}

// ---- connections ----

Result<Handle> Quotas::connect(const std::string& identity, const void* connection, Duration now) {
  if (!enabled() && !limits_tenants()) return Handle();
  const Handle locked = lock();
  if (exempts(identity)) return Handle();
  Account& account = accounts_[identity];
  if (account.blocked_until > now) {
    ++counters_.exceeded[kWrittenBytes];
    return tenant_error(account.overdrawn_tenant);
  }
  std::optional<Quota> exceeded = excess_debt(account, now);
  if (settings_.connections > 0 && account.connections.size() >= settings_.connections &&
      !account.connections.contains(connection))
    exceeded = kConnections;
  if (exceeded) {
    ++counters_.exceeded[*exceeded];
    return error_for(*exceeded, identity);
  }
  ++account.connections[connection];
  return Handle([this, identity, connection] { disconnect(identity, connection); });
}

std::optional<Quota> Quotas::excess_debt(Account& account, Duration now) const {
  for (std::size_t i = 0; i < kRates && account.overdrawn; ++i)
    if (account.full_at[i] > now + 2 * settings_.rates[i].period) return static_cast<Quota>(i);
  account.overdrawn = false;
  return std::nullopt;
}

void Quotas::disconnect(const std::string& identity, const void* connection) {
  const Handle locked = lock();
  auto& connections = accounts_.at(identity).connections;
  if (--connections.at(connection) == 0) connections.erase(connection);
}

// ---- rates ----

std::optional<QuotaExceeded> Quotas::spend(const std::string& identity, const Cost& cost,
                                           Duration now) {
  if (!enabled()) return std::nullopt;
  const Handle locked = lock();
  if (exempts(identity)) return std::nullopt;
  Account& account = accounts_[identity];
  std::pair<Duration, Quota> longest{Duration{0}, kCreates};
  for (std::size_t i = 0; i < kRates; ++i) {
    const Duration wait = wait_for_bucket(account.full_at[i], settings_.rates[i], now);
    if (cost[i] > 0 && wait > longest.first) longest = {wait, static_cast<Quota>(i)};
  }
  if (const auto [wait, quota] = longest; wait > Duration{0})
    return QuotaExceeded{quota, wait, error_for(quota, identity)};
  charge(account, cost, now);
  return std::nullopt;
}

std::optional<QuotaExceeded> Quotas::spend_upload(const std::string& identity, std::string_view url,
                                                  std::uint64_t bytes, Duration now) {
  if (bytes == 0) return std::nullopt;
  if (auto exceeded = check_tenant(identity, url, true, now)) return exceeded;
  if (!enabled()) return std::nullopt;
  const Handle locked = lock();
  if (exempts(identity)) return std::nullopt;
  Duration& full_at = accounts_[identity].uploads_full_at;
  const Rate& rate = settings_.rates[kBytes];
  if (const Duration wait = wait_for_bucket(full_at, rate, now); wait > Duration{0})
    return QuotaExceeded{kBytes, wait, error_for(kBytes, identity)};
  take_from_bucket(full_at, rate, bytes, now);
  return std::nullopt;
}

void Quotas::charge(Account& account, const Cost& cost, Duration now) const {
  for (std::size_t i = 0; i < kRates; ++i)
    take_from_bucket(account.full_at[i], settings_.rates[i], cost[i], now);
  take_from_bucket(account.uploads_full_at, settings_.rates[kBytes], cost[kBytes], now);
}

void Quotas::overdraw(const std::string& identity, const Cost& cost, Duration now) {
  const Handle locked = lock();
  if (exempts(identity)) return;
  Account& account = accounts_[identity];
  charge(account, cost, now);
  account.overdrawn = true;
}

void Quotas::refund(const std::string& identity, const Cost& cost) {
  const Handle locked = lock();
  const auto account = accounts_.find(identity);
  if (account == accounts_.end()) return;
  account->second.uploads_full_at -= refill_time(settings_.rates[kBytes], cost[kBytes]);
  for (std::size_t i = 0; i < kRates; ++i)
    account->second.full_at[i] -= refill_time(settings_.rates[i], cost[i]);
}

// ---- tenants ----

Error Quotas::tenant_error(std::string_view name) const {
  const Rate& rate = tenants_.limits_of(name).written_bytes;
  return {Code::kTooFast, kTenantRateReason,
          "quota \"written_bytes\" exceeded (" + std::to_string(rate.limit) + " per " +
              std::to_string(rate.period.count()) + " s) for the tenant " + std::string(name)};
}

std::optional<QuotaExceeded> Quotas::check_tenant(const std::string& identity, std::string_view url,
                                                  bool is_upload, Duration now) const {
  if (!limits_tenants()) return std::nullopt;
  const Handle locked = lock();
  const auto account = tenant_accounts_.find(tenants_.name_in(url));
  if (account == tenant_accounts_.end()) return std::nullopt;
  const auto& [name, buckets] = *account;
  const Duration wait = wait_for_bucket(is_upload ? buckets.uploads_full_at : buckets.full_at,
                                        tenants_.limits_of(name).written_bytes, now);
  if (wait <= Duration{0} || exempts(identity)) return std::nullopt;
  return QuotaExceeded{kWrittenBytes, wait, tenant_error(name)};
}

void Quotas::pay_tenant(const std::string& identity, std::string_view url, std::uint64_t bytes,
                        bool is_upload, Duration now) {
  const Handle locked = lock();
  const std::string_view name = tenants_.name_in(url);
  const Rate& rate = tenants_.limits_of(name).written_bytes;
  if (name.empty() || rate.limit == 0 || exempts(identity)) return;
  auto account = tenant_accounts_.find(name);
  if (account == tenant_accounts_.end())
    account = tenant_accounts_.emplace(name, TenantAccount()).first;
  if (!is_upload) take_from_bucket(account->second.full_at, rate, bytes, now);
  take_from_bucket(account->second.uploads_full_at, rate, bytes, now);
}

void Quotas::note_tenant_overdraft(const std::string& identity, std::string_view url) {
  const Handle locked = lock();
  const auto tenant = tenant_accounts_.find(tenants_.name_in(url));
  if (tenant == tenant_accounts_.end() || exempts(identity)) return;
  const Duration until =
      tenant->second.full_at - 2 * tenants_.limits_of(tenant->first).written_bytes.period;
  Account& account = accounts_[identity];
  if (until <= account.blocked_until) return;
  account.blocked_until = until;
  account.overdrawn_tenant = tenant->first;
}

// ---- upkeep ----

void Quotas::sweep(Duration now) {
  const Handle locked = lock();
  std::erase_if(accounts_, [now](const auto& entry) {
    return entry.second.connections.empty() && std::ranges::max(entry.second.full_at) <= now &&
           entry.second.uploads_full_at <= now && entry.second.blocked_until <= now;
  });
  std::erase_if(tenant_accounts_,
                [now](const auto& entry) { return entry.second.uploads_full_at <= now; });
}

void Quotas::count_exceeded(Quota quota) {
  const Handle locked = lock();
  ++counters_.exceeded[quota];
}

QuotaCounters Quotas::counters() const {
  const Handle locked = lock();
  return {.exceeded = counters_.exceeded, .identities = accounts_.size()};
}

}  // namespace syncline::host

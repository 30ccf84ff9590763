// Quotas: how much of its limits each identity has used on this hub, and each tenant of its
// `written_bytes`. All threads share one.
//
// Each rate is a token bucket, stored as the time at which it is full again. A write passes while
// the bucket has one token, and then pays its whole cost, so that no write is too large to ever
// pass. See docs/internals/decisions/0070-quotas.md.
#pragma once

#include <array>
#include <atomic>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "host/quota_settings.hpp"
#include "stored/tenants/settings.hpp"

namespace syncline::host {

/// What a write counts for each rate.
using Cost = std::array<std::uint64_t, kRates>;

inline constexpr const char* kTenantRateReason = "quota_written_bytes";

struct QuotaExceeded {
  Quota quota;
  /// Until the same write may pass.
  Duration wait;
  /// kTooFast, with the reason "quota_NAME".
  Error error;
};

struct QuotaCounters {
  /// By Quota: rejected requests and connections, and the times that a connection began to wait.
  std::array<std::uint64_t, kWrittenBytes + 1> exceeded = {};
  /// Identities with a connection or a bucket that is not full.
  std::size_t identities = 0;
};

/// Identity. Thread: any, if it has a lock.
class Quotas {
 public:
  /// Excludes other threads until the handle ends.
  using Lock = std::function<Handle()>;

  /// `lock` may be null for one thread.
  explicit Quotas(Lock lock = {}) : lock_(std::move(lock)) {}

  /// Refills all buckets if the rates differ. Connections stay open.
  void configure(QuotaSettings settings, stored::TenantSettings tenants = {});
  /// Whether identities have limits, and whether tenants have. These take no lock.
  bool enabled() const { return enabled_.load(std::memory_order_relaxed); }
  bool limits_tenants() const { return limits_tenants_.load(std::memory_order_relaxed); }

  /// Counts a connection until the handle ends, which must be before this is destroyed. Calls with
  /// the same `connection` count once. Errors: as QuotaExceeded::error.
  Result<Handle> connect(const std::string& identity, const void* connection, Duration now);

  /// Pays `cost`, or pays nothing and returns the limit with the longest wait.
  std::optional<QuotaExceeded> spend(const std::string& identity, const Cost& cost, Duration now);
  /// The same for a part of an upload to `url`, whose tenant it checks too. Uploads get the bytes
  /// that other writes leave, and never make those wait.
  std::optional<QuotaExceeded> spend_upload(const std::string& identity, std::string_view url,
                                            std::uint64_t bytes, Duration now);
  /// Pays `cost` regardless of the limits. While the identity then owes more than a whole bucket,
  /// connect() fails.
  void overdraw(const std::string& identity, const Cost& cost, Duration now);
  void refund(const std::string& identity, const Cost& cost);

  // The sender of a write checks the tenant's bucket, but the bus pays (bus::Meter), when the
  // write's grant is known. Otherwise any user could use up another tenant's rate.

  /// Returns the wait of a write to `url`, or of a part of an upload, if it has to wait.
  std::optional<QuotaExceeded> check_tenant(const std::string& identity, std::string_view url,
                                            bool is_upload, Duration now) const;
  /// Pays regardless of the limit.
  void pay_tenant(const std::string& identity, std::string_view url, std::uint64_t bytes,
                  bool is_upload, Duration now);
  /// Call it after an identity has written without a check. While the tenant then owes more than a
  /// whole bucket, connect() fails for that identity.
  void note_tenant_overdraft(const std::string& identity, std::string_view url);

  /// Forgets the identities and tenants that have no connection and whose buckets are full.
  void sweep(Duration now);

  void count_exceeded(Quota quota);
  QuotaCounters counters() const;

 private:
  struct Account {
    std::array<Duration, kRates> full_at = {};
    /// A second bucket of bytes. All writes pay into it, but only uploads wait for it.
    Duration uploads_full_at{0};
    /// The number of handles for each connection.
    std::map<const void*, std::size_t> connections;
    bool overdrawn = false;
    /// The tenant that it has last overdrawn, and when that owes no more than a bucket.
    std::string overdrawn_tenant;
    Duration blocked_until{0};
  };
  /// The same two buckets of bytes.
  struct TenantAccount {
    Duration full_at{0};
    Duration uploads_full_at{0};
  };

  Handle lock() const { return lock_ ? lock_() : Handle(); }
  bool exempts(const std::string& identity) const;
  void charge(Account& account, const Cost& cost, Duration now) const;
  /// The rate whose debt keeps `account` from connecting, if any.
  std::optional<Quota> excess_debt(Account& account, Duration now) const;
  Error error_for(Quota quota, const std::string& identity) const;
  Error tenant_error(std::string_view name) const;
  void disconnect(const std::string& identity, const void* connection);

  const Lock lock_;
  std::atomic<bool> enabled_ = false;
  std::atomic<bool> limits_tenants_ = false;
  QuotaSettings settings_;
  stored::TenantSettings tenants_;
  std::map<std::string, TenantAccount, std::less<>> tenant_accounts_;
  std::map<std::string, Account> accounts_;
  QuotaCounters counters_;
};

}  // namespace syncline::host

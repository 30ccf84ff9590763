// Quotas: how much of its limits each identity has used on this hub. All threads share one.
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
#include <utility>

#include "host/quota_settings.hpp"

namespace syncline::host {

/// What a write counts for each rate.
using Cost = std::array<std::uint64_t, kRates>;

struct QuotaExceeded {
  Quota quota;
  /// Until the same write may pass.
  Duration wait;
  /// kTooFast, with the reason "quota_NAME".
  Error error;
};

struct QuotaCounters {
  /// By Quota: rejected requests and connections, and the times that a connection began to wait.
  std::array<std::uint64_t, kQuotaNames.size()> exceeded = {};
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
  void configure(QuotaSettings settings);
  /// Takes no lock.
  bool enabled() const { return enabled_.load(std::memory_order_relaxed); }

  /// Counts a connection until the handle ends, which must be before this is destroyed. Calls with
  /// the same `connection` count once. Errors: as QuotaExceeded::error.
  Result<Handle> connect(const std::string& identity, const void* connection, Duration now);

  /// Pays `cost`, or pays nothing and returns the limit with the longest wait.
  std::optional<QuotaExceeded> spend(const std::string& identity, const Cost& cost, Duration now);
  /// The same for a part of an upload. Uploads get the bytes that other writes leave, and never
  /// make those wait.
  std::optional<QuotaExceeded> spend_upload(const std::string& identity, std::uint64_t bytes,
                                            Duration now);
  /// Pays `cost` regardless of the limits. While the identity then owes more than a whole bucket,
  /// connect() fails.
  void overdraw(const std::string& identity, const Cost& cost, Duration now);
  void refund(const std::string& identity, const Cost& cost);

  /// Forgets the identities that have no connection and whose buckets are full.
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
  };

  Handle lock() const { return lock_ ? lock_() : Handle(); }
  bool exempts(const std::string& identity) const;
  void charge(Account& account, const Cost& cost, Duration now) const;
  /// The rate whose debt keeps `account` from connecting, if any.
  std::optional<Quota> excess_debt(Account& account, Duration now) const;
  Error error_for(Quota quota, const std::string& identity) const;
  void disconnect(const std::string& identity, const void* connection);

  const Lock lock_;
  std::atomic<bool> enabled_ = false;
  QuotaSettings settings_;
  std::map<std::string, Account> accounts_;
  QuotaCounters counters_;
};

}  // namespace syncline::host

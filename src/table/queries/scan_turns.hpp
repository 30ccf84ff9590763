// ScanTurns: lets each identity, and each tenant, run one slice of a scan at a time. So a caller
// with many queries takes no more of the hub than one with a single query, and the same holds for a
// tenant with many users.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "room/ports.hpp"

namespace syncline::table {

/// Identity. REQUIRES: outlives its handles. Thread: the executor of its ports.
class ScanTurns {
 public:
  /// `ports` must outlive it.
  explicit ScanTurns(const room::Ports& ports) : ports_(ports) {}

  /// Posts `run` once the earlier handles of `identity` and of `tenant` have ended. With
  /// `waits_for_time`, it first waits until the tenant has time left. `tenant` may be null.
  Handle take(const std::string& identity, const stored::Tenant* tenant, bool waits_for_time,
              std::function<void()> run);
  /// Counts a slice towards the limit `scan_ms`.
  void charge(const stored::Tenant& tenant, Duration time);
  /// Whether the tenant's scans have lately had to wait for that limit.
  bool is_out_of_time(const stored::Tenant& tenant) const;
  /// No slice begins until the handle ends.
  Handle hold();

 private:
  /// The first of each queue has the turn.
  using Queues = std::map<std::string, std::list<std::function<void()>>>;
  struct Turn;

  void wait_for_time(const std::shared_ptr<Turn>& turn);
  void line_up(const std::shared_ptr<Turn>& turn);
  Handle enqueue(Queues& queues, const std::string& name, std::function<void()> run);
  void begin(const std::weak_ptr<Turn>& turn);
  Rate rate_of(const std::string& tenant) const;
  /// The time until the tenant has some again; not above zero if it has.
  Duration wait_of(const std::string& tenant) const;

  const room::Ports& ports_;
  Queues identities_;
  Queues tenants_;
  /// The tenants' buckets, unless they are full.
  std::map<std::string, Duration> full_at_;
  int holds_ = 0;
  std::vector<std::weak_ptr<Turn>> held_;
};

}  // namespace syncline::table

// TenantCensus: counts the tenants' usage again and again, corrects the estimates that rooms check,
// and answers operators.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/log_throttle.hpp"
#include "room/ports.hpp"
#include "stored/tenants/tenants.hpp"
#include "table/tenants/tenant_count.hpp"

namespace syncline::table {

/// For the metrics.
struct TenantTotals {
  std::size_t tenants = 0;
  std::size_t full = 0;
  stored::Tenant::Amounts refusals = {};
};

/// One per hub. Identity. Thread: the executor of its ports.
class TenantCensus {
 public:
  explicit TenantCensus(room::Ports ports) : ports_(std::move(ports)) {}

  /// Call it at the start, and after the tenants were configured again.
  void restart();
  /// Answers the operations `tenants` and `begin_tenant_deletion`. REQUIRES: an operator sent it.
  void receive(const bus::Message& message);
  /// Nullopt if the hub has no tenants.
  std::optional<TenantTotals> totals();

 private:
  /// A tenant's estimates when a count began.
  struct Mark {
    std::int64_t bytes = 0;
    std::int64_t objects = 0;
  };

  bool has_tenants() const { return settings_ && !settings_->prefix.empty(); }
  void start_count();
  /// Starts the next count when it is due.
  void wait_for_count();
  /// Whether a limit may stop a tenant only because its estimate is too high.
  bool needs_early_count() const;
  void finish_count(Result<TenantUsages> usages);
  void correct_estimates();
  void collect_refusals();
  /// Whether the last count is as current as counting again would be worth.
  bool is_current() const;
  Result<Value> answer_to(const bus::Message& message) const;
  Value row_of(const std::string& name) const;
  void reply(const bus::Message& message, Result<Value> answer) const;

  const room::Ports ports_;
  log::Throttle log_{ports_.executor, "tenants"};
  std::shared_ptr<const stored::TenantSettings> settings_;

  // The running count, and the requests that it answers.
  std::unique_ptr<TenantCount> count_;
  Duration started_at_{};
  std::map<std::shared_ptr<stored::Tenant>, Mark> marks_;
  std::vector<bus::Message> answering_;
  /// The requests that came during it.
  std::vector<bus::Message> waiting_;
  Handle next_count_;

  // The last complete count.
  TenantUsages usages_;
  Duration took_{};
  Duration ended_at_{};
  std::set<std::string> full_;
  stored::Tenant::Amounts refusals_ = {};
};

}  // namespace syncline::table

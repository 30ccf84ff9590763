#include "table/tenants/tenant_census.hpp"

#include <algorithm>
#include <iterator>

#include "base/log.hpp"
#include "bus/address.hpp"
#include "bus/maintenance.hpp"
#include "table/tasks/maintenance.hpp"
#include "table/tuning.hpp"

namespace syncline::table {

using stored::Tenant;

// ---- counting ----

void TenantCensus::restart() {
  settings_ = ports_.tenants != nullptr ? ports_.tenants->settings() : nullptr;
  count_.reset();
  next_count_.reset();
  took_ = {};
  std::ranges::move(std::exchange(answering_, {}), std::back_inserter(waiting_));
  if (has_tenants()) return start_count();
  for (const bus::Message& message : std::exchange(waiting_, {})) receive(message);
}

void TenantCensus::start_count() {
  next_count_.reset();
  answering_ = std::exchange(waiting_, {});
  started_at_ = ports_.clock.now();
  marks_.clear();
  for (const std::shared_ptr<Tenant>& tenant : ports_.tenants->all())
    marks_[tenant] = {tenant->balance(Tenant::kTotalBytes), tenant->balance(Tenant::kObjects)};
  count_ = std::make_unique<TenantCount>(ports_.storage, settings_,
                                         std::bind_front(&TenantCensus::finish_count, this));
}

void TenantCensus::finish_count(Result<TenantUsages> usages) {
  count_.reset();
  ended_at_ = ports_.clock.now();
  took_ = usages.ok() ? ended_at_ - started_at_ : Duration();
  next_count_ = ports_.executor.after(
      std::clamp(kTenantPauseFactor * took_, kTenantPauseMin, kTenantPauseMax),
      [this] { start_count(); });
  Result<void> outcome;
  if (usages.ok()) {
    usages_ = *std::move(usages);
    correct_estimates();
  } else if (usages.error().reason() == storage::kClusterFault) {
    outcome = usages.error();
  } else {
    log_.warning("count", "the tenants cannot be counted: " + usages.error().message());
    outcome = Error(Code::kInternal, "storage", "the tenants cannot be counted: see the hub's log");
  }
  for (const bus::Message& message : std::exchange(answering_, {}))
    reply(message, outcome.ok() ? answer_to(message) : outcome.error());
  for (const bus::Message& message : std::exchange(waiting_, {})) receive(message);
}

void TenantCensus::correct_estimates() {
  for (const auto& [name, usage] : usages_)
    if (auto tenant = ports_.tenants->of(settings_->prefix_of(name))) marks_.try_emplace(tenant);
  std::set<std::string> full;
  for (const auto& [tenant, mark] : std::exchange(marks_, {})) {
    const auto found = usages_.find(tenant->name());
    const TenantUsage usage = found != usages_.end() ? found->second : TenantUsage();
    // What rooms have added during the count stays.
    tenant->add(Tenant::kTotalBytes, static_cast<std::int64_t>(usage.total_bytes()) - mark.bytes);
    tenant->add(Tenant::kObjects, static_cast<std::int64_t>(usage.objects) - mark.objects);
    const bool is_full = usage.objects > 0 && tenant->is_full();
    if (is_full) full.insert(tenant->name());
    if (is_full == full_.contains(tenant->name())) continue;
    is_full
        ? log::warning("tenants", "the tenant " + tenant->name() + " is full: it has " +
                                      std::to_string(tenant->used(Tenant::kTotalBytes)) + " of " +
                                      std::to_string(tenant->limit(Tenant::kTotalBytes)) + " bytes")
        : log::info("tenants", "the tenant " + tenant->name() + " has space again");
  }
  full_ = std::move(full);
  collect_refusals();
  ports_.tenants->sweep();
}

void TenantCensus::collect_refusals() {
  for (const std::shared_ptr<Tenant>& tenant : ports_.tenants->all()) {
    const Tenant::Amounts taken = tenant->take_refusals();
    for (std::size_t i = 0; i < taken.size(); ++i) {
      if (taken[i] == 0) continue;
      refusals_[i] += taken[i];
      const std::string line = "the limit " + std::string(Tenant::kLimitNames[i]) +
                               " has stopped a request of the tenant " + tenant->name();
      log_.warning(line, line);
    }
  }
}

std::optional<TenantTotals> TenantCensus::totals() {
  if (!has_tenants()) return std::nullopt;
  collect_refusals();
  return TenantTotals{usages_.size(), full_.size(), refusals_};
}

// ---- operators ----

bool TenantCensus::is_current() const {
  std::uint64_t objects = 0;
  for (const auto& [name, usage] : usages_) objects += usage.objects;
  return objects >= kLargeTenantCount &&
         ports_.clock.now() < ended_at_ + kTenantReuseFactor * took_;
}

void TenantCensus::receive(const bus::Message& message) {
  if (!has_tenants())
    return reply(message,
                 Error(Code::kConflict, "no_tenants",
                       "this hub has no tenants: add \"tenants\" to the hub's configuration"));
  if (is_current() || !bus::is_maintenance(message.body, bus::maintenance_op::kTenants))
    return reply(message, answer_to(message));
  waiting_.push_back(message);
  if (!count_) start_count();
}

Result<Value> TenantCensus::answer_to(const bus::Message& message) const {
  const bool lists = bus::is_maintenance(message.body, bus::maintenance_op::kTenants);
  if (lists && argument(message, "name").is_null()) {
    Value::Array rows;
    for (const auto& [name, usage] : usages_) rows.push_back(row_of(name, usage));
    return Value::object({{"tenants", std::move(rows)}});
  }
  SYNCLINE_TRY_ASSIGN(name, settings_->canonical_name(text_argument(message, "name")));
  if (!lists) return Value::object({{"name", name}, {"glob", settings_->prefix_of(name) + "**"}});
  const auto found = usages_.find(name);
  if (found == usages_.end())
    return Error(Code::kNotFound, "the tenant " + name + " has no stored object");
  return row_of(name, found->second);
}

Value TenantCensus::row_of(const std::string& name, const TenantUsage& usage) const {
  const std::shared_ptr<Tenant> tenant = ports_.tenants->of(settings_->prefix_of(name));
  return Value::object({{"name", name},
                        {"objects", usage.objects},
                        {"stored_bytes", usage.stored_bytes},
                        {"history_bytes", usage.history_bytes},
                        {"file_bytes", usage.file_bytes},
                        {"total_bytes", usage.total_bytes()},
                        {"unmeasured", usage.unmeasured},
                        {"memory_bytes", tenant ? tenant->used(Tenant::kMemoryBytes) : 0},
                        {"limits", settings_->limits_of(name).to_value()}});
}

void TenantCensus::reply(const bus::Message& message, Result<Value> answer) const {
  if (!answer.ok()) return ports_.bus.refuse(message, answer.error());
  ports_.bus.send({.from = bus::Address(bus::kRooms),
                   .to = message.from,
                   .body = bus::ValueReply{.request = bus::request_of(message.body),
                                           .value = *std::move(answer)}});
}

}  // namespace syncline::table

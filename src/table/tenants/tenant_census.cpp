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

namespace {

std::string full_line(const Tenant& tenant, const TenantUsage& usage) {
  const Tenant::Limit limit = tenant.is_full() ? Tenant::kTotalBytes : Tenant::kObjects;
  std::string line = tenant.title() + " is full: it has " + std::to_string(tenant.used(limit)) +
                     " of " + std::to_string(tenant.limit(limit)) +
                     (tenant.is_full() ? " bytes" : " objects");
  if (tenant.is_full() && usage.deleted_bytes > 0)
    line += "; `syncline purge` frees the " + std::to_string(usage.deleted_bytes) +
            " of deleted objects";
  if (tenant.is_outside())
    line += "; give it limits of its own with the override \"" + tenant.name() + '"';
  return line;
}

bool is_listed(const std::string& name, const TenantUsage& usage) {
  return usage.objects > 0 && name != stored::TenantSettings::kOutside;
}

}  // namespace

// ---- counting ----

void TenantCensus::restart() {
  const auto before =
      std::exchange(settings_, ports_.tenants != nullptr ? ports_.tenants->settings() : nullptr);
  took_ = {};
  // The estimates hold under new limits, and the next count is now due soon.
  if (before && has_tenants() && before->prefix == settings_->prefix) return;
  count_.reset();
  next_count_.reset();
  std::ranges::move(std::exchange(answering_, {}), std::back_inserter(waiting_));
  if (has_tenants()) return start_count();
  for (const bus::Message& message : std::exchange(waiting_, {})) receive(message);
}

void TenantCensus::start_count() {
  next_count_.reset();
  answering_ = std::exchange(waiting_, {});
  started_at_ = ports_.clock.now();
  marks_.clear();
  for (const std::shared_ptr<Tenant>& tenant : ports_.tenants->all()) {
    tenant->begin_count();
    marks_[tenant] = {tenant->balance(Tenant::kTotalBytes), tenant->balance(Tenant::kObjects)};
  }
  count_ = std::make_unique<TenantCount>(ports_.storage, settings_,
                                         std::bind_front(&TenantCensus::finish_count, this));
}

void TenantCensus::wait_for_count() {
  next_count_ = ports_.executor.after(kFreedPoll, [this] {
    const Duration pause = ports_.clock.now() - ended_at_;
    const bool is_due =
        pause >= std::clamp(kTenantPauseFactor * took_, kTenantPauseMin, kTenantPauseMax) ||
        (pause >= std::max(kFreedPauseFactor * took_, kTenantPauseMin) && needs_early_count());
    is_due ? start_count() : wait_for_count();
  });
}

bool TenantCensus::needs_early_count() const {
  const bool is_in_cluster = ports_.bus.gateway() != nullptr;
  return std::ranges::any_of(ports_.tenants->all(), [=](const std::shared_ptr<Tenant>& tenant) {
    // Another hub may have freed the space.
    return tenant->has_freed() ? tenant->has_lacked_space() || tenant->limit_on_creation()
                               : tenant->has_lacked_space() && is_in_cluster;
  });
}

void TenantCensus::finish_count(Result<TenantUsages> usages) {
  count_.reset();
  ended_at_ = ports_.clock.now();
  took_ = usages.ok() ? ended_at_ - started_at_ : Duration();
  wait_for_count();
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
    // The objects outside the pattern had no limits in 0.7.
    const bool has_too_many =
        tenant->is_outside() && tenant->used(Tenant::kObjects) >= tenant->limit(Tenant::kObjects);
    const bool is_full = usage.total_bytes() > 0 && (tenant->is_full() || has_too_many);
    if (is_full) full.insert(tenant->name());
    if (is_full == full_.contains(tenant->name())) continue;
    is_full ? log::warning("tenants", full_line(*tenant, usage))
            : log::info("tenants", tenant->title() + " has space again");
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
                               " has stopped a request of " + tenant->title();
      log_.warning(line, line);
    }
  }
}

std::optional<TenantTotals> TenantCensus::totals() {
  if (!has_tenants()) return std::nullopt;
  collect_refusals();
  TenantTotals totals{.refusals = refusals_};
  for (const auto& [name, usage] : usages_)
    if (is_listed(name, usage)) ++totals.tenants;
  totals.full = full_.size();
  return totals;
}

// ---- operators ----

bool TenantCensus::is_current() const {
  std::uint64_t objects = 0;
  for (const auto& [name, usage] : usages_) objects += usage.objects;
  return objects >= kLargeTenantCount &&
         ports_.clock.now() < ended_at_ + kTenantReuseFactor * took_ &&
         std::ranges::none_of(ports_.tenants->all(), &Tenant::has_freed);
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
  const std::string outside(stored::TenantSettings::kOutside);
  if (lists && argument(message, "name").is_null()) {
    Value::Array rows;
    for (const auto& [name, usage] : usages_)
      if (is_listed(name, usage)) rows.push_back(row_of(name));
    return Value::object({{"tenants", std::move(rows)}, {"outside", row_of(outside)}});
  }
  SYNCLINE_TRY_ASSIGN(name, settings_->canonical_name(text_argument(message, "name")));
  if (name == outside)
    return lists ? Result<Value>(row_of(name))
                 : Error(Code::kMalformed,
                         "the objects outside the pattern are no tenant: delete them one by one");
  if (!lists) return Value::object({{"name", name}, {"glob", settings_->prefix_of(name) + "**"}});
  const auto found = usages_.find(name);
  if (found == usages_.end() || !is_listed(name, found->second))
    return Error(Code::kNotFound, "the tenant " + name + " has no stored object");
  return row_of(name);
}

Value TenantCensus::row_of(const std::string& name) const {
  const auto found = usages_.find(name);
  const TenantUsage usage = found != usages_.end() ? found->second : TenantUsage();
  const std::shared_ptr<Tenant> tenant = ports_.tenants->of(settings_->prefix_of(name));
  return Value::object({{"name", name},
                        {"objects", usage.objects},
                        {"stored_bytes", usage.stored_bytes},
                        {"history_bytes", usage.history_bytes},
                        {"file_bytes", usage.file_bytes},
                        {"deleted_bytes", usage.deleted_bytes},
                        {"total_bytes", usage.total_bytes()},
                        {"unmeasured", usage.unmeasured},
                        {"memory_bytes", tenant ? tenant->used(Tenant::kMemoryBytes) : 0},
                        {"list_bytes", tenant ? tenant->list_bytes() : 0},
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

#include "table/queries/scan_turns.hpp"

#include <utility>

#include "base/bucket.hpp"
#include "table/tuning.hpp"

namespace syncline::table {

struct ScanTurns::Turn {
  std::string identity;
  /// Empty for none.
  std::string tenant;
  std::function<void()> run;
  Handle pause = {};
  Handle of_identity = {};
  Handle of_tenant = {};
};

Handle ScanTurns::take(const std::string& identity, const stored::Tenant* tenant,
                       bool waits_for_time, std::function<void()> run) {
  auto turn = std::make_shared<Turn>(
      Turn{identity, tenant != nullptr ? tenant->name() : "", std::move(run)});
  waits_for_time ? wait_for_time(turn) : line_up(turn);
  return Handle([turn]() mutable { turn.reset(); });
}

// It is in no queue meanwhile, so the identity's scans of other tenants go on.
void ScanTurns::wait_for_time(const std::shared_ptr<Turn>& turn) {
  const Duration wait = wait_of(turn->tenant);
  if (wait <= Duration()) return line_up(turn);
  turn->pause = ports_.executor.after(
      wait, [this, weak = std::weak_ptr(turn)] { wait_for_time(weak.lock()); });
}

void ScanTurns::line_up(const std::shared_ptr<Turn>& turn) {
  turn->of_identity = enqueue(identities_, turn->identity, [this, weak = std::weak_ptr(turn)] {
    if (const auto alive = weak.lock(); alive && !alive->tenant.empty())
      return void(alive->of_tenant =
                      enqueue(tenants_, alive->tenant, [this, weak] { begin(weak); }));
    begin(weak);
  });
}

Handle ScanTurns::enqueue(Queues& queues, const std::string& name, std::function<void()> run) {
  const auto entry = queues.try_emplace(name).first;
  const auto place = entry->second.insert(entry->second.end(), std::move(run));
  if (entry->second.size() == 1) ports_.executor.post(*place);
  return Handle([this, &queues, entry, place] {
    auto& queue = entry->second;
    const bool had_turn = place == queue.begin();
    queue.erase(place);
    if (queue.empty())
      queues.erase(entry);
    else if (had_turn)
      ports_.executor.post(queue.front());
  });
}

void ScanTurns::begin(const std::weak_ptr<Turn>& turn) {
  if (turn.expired()) return;
  if (holds_ > 0) return held_.push_back(turn);
  // A copy, because the call may end the turn.
  const std::function<void()> run = turn.lock()->run;
  run();
}

Handle ScanTurns::hold() {
  ++holds_;
  return Handle([this] {
    if (--holds_ > 0) return;
    for (const std::weak_ptr<Turn>& turn : std::exchange(held_, {}))
      ports_.executor.post([this, turn] { begin(turn); });
  });
}

Rate ScanTurns::rate_of(const std::string& tenant) const {
  return ports_.tenants->settings()->limits_of(tenant).scan_ms;
}

Duration ScanTurns::wait_of(const std::string& tenant) const {
  const auto found = full_at_.find(tenant);
  const Rate rate = found != full_at_.end() ? rate_of(tenant) : Rate();
  return rate.limit > 0 ? wait_for_bucket(found->second, rate, ports_.clock.now())
                        : Duration::min();
}

void ScanTurns::charge(const stored::Tenant& tenant, Duration time) {
  const Duration now = ports_.clock.now();
  if (!full_at_.contains(tenant.name()))
    std::erase_if(full_at_, [now](const auto& one) { return one.second <= now; });
  // In microseconds, since most slices take less than a millisecond.
  Rate rate = rate_of(tenant.name());
  rate.limit *= 1000;
  const auto used = std::chrono::duration_cast<std::chrono::microseconds>(time).count();
  take_from_bucket(full_at_[tenant.name()], rate, static_cast<std::uint64_t>(used), now);
}

bool ScanTurns::is_out_of_time(const stored::Tenant& tenant) const {
  return wait_of(tenant.name()) > -Duration(rate_of(tenant.name()).period) / kScanMarginShare;
}

}  // namespace syncline::table

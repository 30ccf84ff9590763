#include "webhook/schedule.hpp"

#include <algorithm>

namespace syncline::webhook {

void Schedule::set_debounce(Duration debounce, Duration max_wait) {
  debounce_ = debounce;
  max_wait_ = max_wait;
}

Duration Schedule::due(const Item& item) const {
  if (item.urgent || !item.changes) return item.retry_at;
  return std::min(item.changes->last + debounce_, item.changes->first + max_wait_);
}

void Schedule::enqueue(Entry& entry) {
  Item& item = entry.second;
  if (item.waits) waiting_.erase(*item.waits);
  item.waits = WaitKey{due(item), ++arrivals_};
  waiting_.emplace(*item.waits, &entry);
}

void Schedule::add_change(const std::string& url, Duration now) {
  const auto [entry, added] = items_.try_emplace(url);
  std::optional<Changes>& changes = entry->second.changes;
  changes = Changes{.first = changes ? changes->first : now, .last = now};
  if (added) enqueue(*entry);
}

void Schedule::add_sealed(const std::string& url) {
  const auto [entry, added] = items_.try_emplace(url);
  entry->second.urgent = true;
  entry->second.changes.reset();
  if (added || entry->second.waits) enqueue(*entry);
}

void Schedule::retry_now() {
  for (const auto& [key, entry] : std::exchange(waiting_, {})) {
    entry->second.retry_at = Duration{0};
    enqueue(*entry);
  }
}

bool Schedule::has_ready(Retries retries) const {
  return !ready_.empty() && (retries == Retries::kYes || ready_.begin()->first.first == 0);
}

std::optional<Duration> Schedule::next_due(Retries retries) const {
  if (has_ready(retries)) return Duration{0};
  if (waiting_.empty()) return std::nullopt;
  return waiting_.begin()->first.first;
}

std::optional<std::string> Schedule::take(Duration now, Retries retries) {
  while (!waiting_.empty() && waiting_.begin()->first.first <= now) {
    Entry& entry = *waiting_.extract(waiting_.begin()).mapped();
    entry.second.waits.reset();
    if (due(entry.second) > now)
      enqueue(entry);
    else
      ready_.emplace(std::pair(entry.second.failures, ++arrivals_), &entry);
  }
  if (!has_ready(retries)) return std::nullopt;
  return ready_.extract(ready_.begin()).mapped()->first;
}

void Schedule::set_next(const std::string& url, const stored::OutboxEvent* next) {
  Item& item = items_.at(url);
  if (next == nullptr) item.changes.reset();
  // An open event without known changes is from before a restart, and has waited long enough.
  item.urgent = next != nullptr && (!next->open() || !item.changes);
}

void Schedule::finish(const std::string& url) {
  const auto entry = items_.find(url);
  Item& item = entry->second;
  if (!item.urgent && !item.changes) return void(items_.erase(entry));
  item.failures = 0;
  item.retry_at = Duration{0};
  enqueue(*entry);
}

void Schedule::retry(const std::string& url, Duration at) {
  Entry& entry = *items_.find(url);
  entry.second.urgent = true;
  ++entry.second.failures;
  entry.second.retry_at = at;
  enqueue(entry);
}

}  // namespace syncline::webhook

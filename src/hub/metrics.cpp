#include "hub/metrics.hpp"

#include <concepts>
#include <functional>
#include <map>
#include <string_view>
#include <type_traits>

#include "encoding/json.hpp"

namespace syncline::hub {
namespace {

class MetricsPage {
 public:
  /// Begins a metric: `type` is gauge, counter or histogram.
  void begin(std::string_view name, std::string_view type, std::string_view help) {
    name_ = "syncline_" + std::string(name);
    text_ += "# HELP " + name_ + " " + std::string(help) + "\n# TYPE " + name_ + " " +
             std::string(type) + "\n";
  }
  /// A sample of it; `suffix` holds its labels, too.
  void add(double value, std::string_view suffix = {}) {
    text_ += name_ + std::string(suffix) + " " + encoding::write_number(value) + "\n";
  }
  void add(std::unsigned_integral auto value, std::string_view suffix = {}) {
    text_ += name_ + std::string(suffix) + " " + std::to_string(value) + "\n";
  }
  std::string take() { return std::move(text_); }

 private:
  std::string name_;
  std::string text_;
};

using Shards = std::vector<host::HostStatistics>;

template <typename Figure>
auto sum_over(const Shards& shards, Figure figure) {
  std::decay_t<decltype(std::invoke(figure, shards.front()))> sum = 0;
  for (const host::HostStatistics& shard : shards) sum += std::invoke(figure, shard);
  return sum;
}

/// `of` returns the room::Durations of one shard.
template <typename Of>
void add_durations(MetricsPage& page, const Shards& shards, Of of) {
  std::uint64_t count = 0;
  for (std::size_t i = 0; i <= room::Durations::kBounds.size(); ++i) {
    count += sum_over(shards, [&](const auto& shard) { return of(shard).counts()[i]; });
    const std::string bound = i < room::Durations::kBounds.size()
                                  ? encoding::write_number(room::Durations::kBounds[i])
                                  : "+Inf";
    page.add(count, "_bucket{le=\"" + bound + "\"}");
  }
  page.add(sum_over(shards, [&](const auto& shard) { return of(shard).sum(); }), "_sum");
  page.add(count, "_count");
}

void add_cluster_metrics(MetricsPage& page, const Shards& shards) {
  using host::ClusterCounters;
  const auto total = [&](auto counter) {
    return sum_over(shards, [counter](const auto& shard) { return *shard.cluster.*counter; });
  };
  page.begin("cluster_hubs", "gauge", "Live hubs, including this one; 0 if it is not a member.");
  page.add(shards.front().cluster->hubs);
  page.begin("cluster_objects_owned", "gauge", "Objects in use that this hub owns.");
  page.add(total(&ClusterCounters::objects_owned));
  page.begin("cluster_takeovers_total", "counter", "Objects claimed from stopped or dead hubs.");
  page.add(total(&ClusterCounters::takeovers));
  page.begin("cluster_moves_total", "counter", "Objects handed to a new hub.");
  page.add(total(&ClusterCounters::moves));
  page.begin("cluster_forwarded_messages_total", "counter", "Messages sent to other hubs.");
  page.add(total(&ClusterCounters::messages_forwarded));
  page.begin("cluster_frames_total", "counter", "NATS messages that carried or confirmed them.");
  page.add(total(&ClusterCounters::frames_sent));
  page.begin("cluster_append_seconds", "histogram", "Duration of JetStream appends, with retries.");
  add_durations(page, shards, [](const auto& shard) { return shard.cluster->appends; });
}

void add_webhook_metrics(MetricsPage& page, const Shards& shards) {
  const auto add_each = [&](std::uint64_t webhook::Counters::* counter) {
    std::map<std::string, std::uint64_t> totals;
    for (const host::HostStatistics& shard : shards)
      for (const webhook::Counters& one : shard.webhooks) totals[one.name] += one.*counter;
    for (const auto& [name, total] : totals) page.add(total, "{webhook=\"" + name + "\"}");
  };
  page.begin("webhook_deliveries_total", "counter", "Events that the receiver accepted.");
  add_each(&webhook::Counters::deliveries);
  page.begin("webhook_failures_total", "counter", "Attempts that failed, and will be repeated.");
  add_each(&webhook::Counters::failures);
  page.begin("webhook_backlog", "gauge", "Objects with undelivered events.");
  add_each(&webhook::Counters::backlog);
}

void add_quota_metrics(MetricsPage& page, const host::QuotaCounters& counters) {
  page.begin("quota_exceeded_total", "counter", "Times that a quota rejected or delayed a client.");
  for (std::size_t i = 0; i < host::kQuotaNames.size(); ++i)
    page.add(counters.exceeded[i], "{quota=\"" + std::string(host::kQuotaNames[i]) + "\"}");
  page.begin("quota_identities", "gauge", "Identities whose use of the quotas is in memory.");
  page.add(counters.identities);
}

void add_tenant_metrics(MetricsPage& page, const host::HostStatistics& first) {
  page.begin("tenants", "gauge",
             "Tenants with a stored object. Each hub of a cluster reports all.");
  page.add(first.tenants->tenants);
  page.begin("tenants_full", "gauge", "Those that have reached total_bytes. The log names them.");
  page.add(first.tenants->full);
  page.begin("tenant_refusals_total", "counter",
             "Times that a tenant's limit rejected or delayed a client.");
  for (std::size_t i = 0; i < stored::Tenant::kLimitNames.size(); ++i)
    page.add(first.tenants->refusals[i],
             "{limit=\"" + std::string(stored::Tenant::kLimitNames[i]) + "\"}");
  page.add(first.tenant_rate_refusals, "{limit=\"written_bytes\"}");
}

void add_list_metrics(MetricsPage& page, const Shards& shards) {
  const host::HostStatistics& first = shards.front();
  page.begin("list_bytes", "gauge", "The memory of open lists: entries, sort keys and counts.");
  page.add(first.list_bytes);
  page.begin("query_cache_bytes", "gauge", "The memory of the values that queries have cached.");
  page.add(first.query_cache_bytes);
  page.begin("query_seconds", "histogram", "From a query's request to its first answer or error.");
  add_durations(page, shards, [](const auto& shard) { return shard.counters.queries; });
  page.begin("query_objects_total", "counter",
             "Objects that queries have tested, by where they found the values.");
  page.add(first.counters.tested_cached, "{source=\"cache\"}");
  page.add(first.counters.tested_stored, "{source=\"stored_row\"}");
  page.add(first.counters.tested_read, "{source=\"object\"}");
}

void add_file_metrics(MetricsPage& page, const table::FileTotals& totals) {
  page.begin("files", "gauge", "Stored files. Each hub of a cluster reports all of them.");
  page.add(totals.files);
  page.begin("file_bytes", "gauge", "Bytes of these files.");
  page.add(totals.bytes);
}

void add_memory_metrics(MetricsPage& page, const Shards& shards) {
  page.begin("memory_bytes", "gauge", "The memory of the process that counts towards its limit.");
  page.add(shards.front().memory->used_bytes);
  page.begin("memory_limit_bytes", "gauge", "That limit.");
  page.add(shards.front().memory->limit_bytes);
  page.begin("memory_refusals_total", "counter",
             "Requests, updates and messages that were refused for lack of memory.");
  page.add(shards.front().memory->refused_buffers +
           sum_over(shards, [](const auto& shard) { return shard.counters.memory_refusals; }));
}

void add_port_metrics(MetricsPage& page, const Shards& shards, const PortStatistics& port) {
  page.begin("logins_rejected_total", "counter", "Requests and connections without a valid token.");
  page.add(sum_over(shards, &host::HostStatistics::logins_rejected));
  page.begin("http_errors_total", "counter", "HTTP responses with a status of 400 or more.");
  for (const auto& [status, count] : port.http_errors)
    page.add(count, "{status=\"" + std::to_string(status) + "\"}");
  if (!port.certificate_end_ms) return;
  page.begin("tls_certificate_expiry_timestamp_seconds", "gauge", "When the certificate expires.");
  page.add(static_cast<double>(*port.certificate_end_ms) / 1000);
}

}  // namespace

std::string metrics_text(const Shards& shards, const PortStatistics& port) {
  const auto total = [&](std::uint64_t room::Counters::* counter) {
    return sum_over(shards, [counter](const auto& shard) { return shard.counters.*counter; });
  };
  MetricsPage page;
  page.begin("connections", "gauge", "Open WebSockets.");
  page.add(port.connections);
  page.begin("connections_limit", "gauge", "The most that the hub accepts.");
  page.add(port.connections_limit);
  page.begin("sessions", "gauge", "Programs and documents that these connections are for.");
  page.add(sum_over(shards, &host::HostStatistics::sessions));
  page.begin("objects_loaded", "gauge", "Objects in memory.");
  page.add(sum_over(shards, &host::HostStatistics::objects_loaded));
  page.begin("objects_nearly_full", "gauge",
             "Objects in memory at 80 % of the size limit or more. The log names them; run "
             "`syncline compact` on each.");
  page.add(total(&room::Counters::objects_nearly_full));
  page.begin("compactions_total", "counter", "Compactions, requested or automatic.");
  page.add(total(&room::Counters::compactions));
  page.begin("updates_total", "counter", "Changes of objects that were taken.");
  page.add(total(&room::Counters::updates));
  page.begin("update_bytes_total", "counter", "Bytes of these changes.");
  page.add(total(&room::Counters::update_bytes));
  page.begin("updates_refused_total", "counter",
             "Changes that rules or schemas forbade, in whole or in part, and whose author was "
             "told.");
  page.add(total(&room::Counters::updates_refused));
  page.begin("updates_left_out_total", "counter",
             "Changes that plain Yjs clients brought from before and may not make: left out "
             "without a word.");
  page.add(total(&room::Counters::updates_left_out));
  page.begin("store_seconds", "histogram", "From a decision to its being stored for good.");
  add_durations(page, shards, [](const auto& shard) { return shard.counters.stored; });
  page.begin("store_failures_total", "counter",
             "Decisions that could not be stored, and do not hold: the log says why.");
  page.add(total(&room::Counters::not_stored));
  const auto thread_label = [](std::size_t i) { return "{thread=\"" + std::to_string(i) + "\"}"; };
  page.begin("thread_sessions", "gauge", "Sessions on each thread.");
  for (std::size_t i = 0; i < shards.size(); ++i) page.add(shards[i].sessions, thread_label(i));
  page.begin("thread_updates_total", "counter", "Updates that the rooms of each thread accepted.");
  for (std::size_t i = 0; i < shards.size(); ++i)
    page.add(shards[i].counters.updates, thread_label(i));
  page.begin("list_objects_examined_total", "counter", "Stored objects that lists have examined.");
  page.add(total(&room::Counters::list_examined));
  add_list_metrics(page, shards);
  page.begin("damaged_loads_total", "counter",
             "Loads that met a damaged object. The log names it.");
  page.add(total(&room::Counters::damaged_loads));
  if (const std::optional<std::uint64_t> bytes = shards.front().database_bytes) {
    page.begin("database_bytes", "gauge", "The size of the database, with its write-ahead log.");
    page.add(*bytes);
  }
  if (shards.front().memory) add_memory_metrics(page, shards);
  if (shards.front().files) add_file_metrics(page, *shards.front().files);
  add_port_metrics(page, shards, port);
  if (shards.front().cluster) add_cluster_metrics(page, shards);
  if (!shards.front().webhooks.empty()) add_webhook_metrics(page, shards);
  if (shards.front().quotas) add_quota_metrics(page, *shards.front().quotas);
  if (shards.front().tenants) add_tenant_metrics(page, shards.front());
  return page.take();
}

}  // namespace syncline::hub

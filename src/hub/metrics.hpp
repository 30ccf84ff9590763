// Metrics: the hub's figures as Prometheus reads them (text exposition format 0.0.4). They name no
// object and nobody, so whoever reaches the hub may read them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "host/host.hpp"

namespace syncline::hub {

inline constexpr const char* kMetricsType = "text/plain; version=0.0.4; charset=utf-8";

struct PortStatistics {
  /// Open WebSockets.
  std::size_t connections = 0;
  std::size_t connections_limit = 0;
  /// By status.
  std::map<int, std::uint64_t> http_errors = {};
  std::optional<std::int64_t> certificate_end_ms = {};
};

/// `shards`: one for each thread.
std::string metrics_text(const std::vector<host::HostStatistics>& shards,
                         const PortStatistics& port);

}  // namespace syncline::hub

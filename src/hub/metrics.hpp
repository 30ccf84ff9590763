// Metrics: the hub's figures as Prometheus reads them (text exposition format 0.0.4). They name no
// object and nobody, so whoever reaches the hub may read them.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "host/host.hpp"

namespace syncline::hub {

inline constexpr const char* kMetricsType = "text/plain; version=0.0.4; charset=utf-8";

/// `shards`: one for each thread. `connections`: open WebSockets.
std::string metrics_text(const std::vector<host::HostStatistics>& shards, std::size_t connections);

}  // namespace syncline::hub

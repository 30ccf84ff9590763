// QuotaSettings: "quotas" in a hub's configuration, the limits for each identity.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/executor.hpp"
#include "base/rate.hpp"
#include "base/result.hpp"
#include "syncline/value.hpp"

namespace syncline::host {

/// Indexes the arrays below. The last is a tenant's limit, and has no key here.
enum Quota : std::uint8_t { kCreates, kUpdates, kBytes, kConnections, kWrittenBytes };
/// The quotas before kConnections are rates.
inline constexpr std::size_t kRates = 3;
/// The keys in the configuration.
inline constexpr std::array<std::string_view, 4> kQuotaNames = {"creates", "updates", "bytes",
                                                                "connections"};

/// Value type.
struct QuotaSettings {
  /// Open WebSockets; 0: no limit.
  std::uint64_t connections = 0;
  std::array<Rate, kRates> rates = {};
  /// Canonical globs of the identities without limits.
  std::vector<std::string> exempt = {};

  bool any() const { return connections > 0 || rates != std::array<Rate, kRates>{}; }

  /// kMalformed names the key and the cause.
  static Result<QuotaSettings> parse(const Value& section);
};

}  // namespace syncline::host

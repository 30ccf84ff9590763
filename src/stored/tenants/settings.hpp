// TenantSettings: "tenants" in a hub's configuration (docs/reference/tenants.md).
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <string>
#include <string_view>

#include "base/rate.hpp"
#include "base/result.hpp"
#include "syncline/value.hpp"

namespace syncline::stored {

/// Value type.
struct TenantLimits {
  static constexpr std::uint64_t kNone = std::numeric_limits<std::uint64_t>::max();

  std::uint64_t total_bytes = kNone;
  std::uint64_t objects = kNone;
  std::uint64_t memory_bytes = kNone;
  Rate written_bytes = {};
  /// Half of one thread, after a burst that covers the first query of a million objects.
  Rate scan_ms = {30'000, std::chrono::seconds(60)};

  /// As in the configuration, with null for no limit.
  Value to_value() const;

  friend bool operator==(const TenantLimits&, const TenantLimits&) = default;
};

/// Value type. A tenant's name is a segment of canonical URLs, and is percent-encoded like them.
struct TenantSettings {
  /// The name under which the objects outside the pattern share the limits of one tenant.
  static constexpr std::string_view kOutside = "(outside)";

  /// What precedes the name in a URL. Empty: the hub has no tenants.
  std::string prefix = {};
  TenantLimits limits = {};
  std::map<std::string, TenantLimits, std::less<>> overrides = {};

  /// Returns a part of the canonical `url`, or kOutside. Empty if the hub has no tenants.
  std::string_view name_in(std::string_view url) const { return name_in(prefix, url); }
  static std::string_view name_in(std::string_view prefix, std::string_view url);
  /// Returns the name that a user has typed, encoded or not. Error: kMalformed.
  Result<std::string> canonical_name(std::string_view text) const;
  /// The start of all of a tenant's URLs.
  std::string prefix_of(std::string_view name) const { return prefix + std::string(name) + '/'; }
  const TenantLimits& limits_of(std::string_view name) const;
  bool has_rates() const;

  /// kMalformed names the key and the cause.
  static Result<TenantSettings> parse(const Value& section);

  friend bool operator==(const TenantSettings&, const TenantSettings&) = default;
};

}  // namespace syncline::stored

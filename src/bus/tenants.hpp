// The errors of a tenant's limits (docs/reference/tenants.md).
#pragma once

#include "base/result.hpp"

namespace syncline::bus {

/// The reason for a write that its tenant has no space for.
inline constexpr const char* kTenantFull = "tenant_full";
/// The reason for a query of a tenant that is over its limit `scan_ms`.
inline constexpr const char* kTenantScanTime = "quota_scan_ms";

/// Turns such an error into 503, after which every client keeps its work and sends it again.
inline Error as_delay(const Error& error) {
  return error.reason() == kTenantFull ? Error(Code::kUnavailable, kTenantFull, error.message())
                                       : error;
}

}  // namespace syncline::bus

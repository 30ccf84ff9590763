// Reads the header Retry-After (RFC 9110, section 10.2.3).
#pragma once

#include <optional>

#include "base/executor.hpp"
#include "transport/http.hpp"

namespace syncline::webhook {

/// Returns the wait that the header asks for, up to kRetryAfterMost; nullopt if it is missing or
/// invalid.
std::optional<Duration> retry_after(const transport::Headers& headers);

/// The pause that a 429 or a 503 asks for. Without the header, only a 429 asks for one.
std::optional<Duration> requested_pause(const transport::Response& response);

}  // namespace syncline::webhook

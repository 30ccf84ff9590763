// The limits and intervals of webhooks.
#pragma once

#include <chrono>
#include <cstddef>

#include "base/executor.hpp"

namespace syncline::webhook {

/// The defaults of `debounce_ms` and `max_wait_ms`: a pause in typing, and the longest that a
/// backend lags behind an object that never pauses.
inline constexpr Duration kDebounce = std::chrono::seconds(1);
inline constexpr Duration kMaxWait = std::chrono::seconds(10);

/// Within the 15 to 30 s that Standard Webhooks recommends. Past it: the attempt has failed.
inline constexpr Duration kAttemptTimeout = std::chrono::seconds(15);
/// Concurrent deliveries from a hub to one receiver. They are divided among the threads, but each
/// thread gets kDeliveriesPerThread. Past it: events wait.
inline constexpr std::size_t kDeliveriesPerHub = 16;
inline constexpr std::size_t kDeliveriesPerThread = 2;

/// The wait after a failure doubles from the first to the most, less up to half of it as jitter.
inline constexpr Duration kRetryFirst = std::chrono::seconds(1);
inline constexpr Duration kRetryMost = std::chrono::seconds(60);
/// So many objects that fail in a row mean that the receiver is down. Past it: one retry at a
/// time, with pauses of up to kPauseMost, however large the backlog is. First attempts go on.
inline constexpr unsigned kFailuresBeforePause = 5;
inline constexpr Duration kPauseMost = std::chrono::seconds(30);
/// The longest Retry-After that is obeyed. Past it: this value.
inline constexpr Duration kRetryAfterMost = std::chrono::minutes(10);

/// Each receiver adds to the metadata of every changed object. Past it: a configuration error.
inline constexpr std::size_t kReceiversMax = 32;
/// The shortest secret that Standard Webhooks allows. Below it: a warning.
inline constexpr std::size_t kSecretBytesMin = 24;

}  // namespace syncline::webhook

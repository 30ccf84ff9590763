// Finds out how much storage the NATS servers have left.
//
// Only the system account may ask for that. But a server rejects a new stream whose `max_bytes`
// does not fit, and says so. A request for five replicas fails anyway on fewer servers, so a binary
// search with such requests changes nothing. With more servers, each new stream is deleted again.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "adapters/nats/jetstream_api.hpp"

namespace syncline::adapters {

/// Sends `$JS.API.STREAM.OPERATION` for the stream that the search may create.
using ProbeCall = std::function<void(const std::string& operation, const Value& body,
                                     std::function<void(const jetstream::Reply&)> done)>;

/// As cluster::Broker::measure_free_space(). `name` is that of the stream that `call` addresses.
void search_free_space(ProbeCall call, std::string name, const jetstream::AccountLimits& account,
                       cluster::Done<std::optional<std::uint64_t>> done);

}  // namespace syncline::adapters
